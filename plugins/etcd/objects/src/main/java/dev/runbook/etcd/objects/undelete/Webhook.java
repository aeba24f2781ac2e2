package dev.runbook.etcd.objects.undelete;

import dev.runbook.api.model.CommandText;
import dev.runbook.etcd.core.objects.RestoreStage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.JsonNodeFactory;

/** An admission webhook of the live cluster that makes requests fail while it is unreachable. */
record Webhook(ApiObject configuration, String name, String serviceNamespace, String serviceName) {
    /** Lists the webhooks whose failure policy is Fail. The Service is empty for a webhook that has a URL. */
    static List<Webhook> listFailClosed(ApiClient client) throws ApiException {
        var webhooks = new ArrayList<Webhook>();
        for (var kind : List.of("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")) {
            for (var configuration : client.list("admissionregistration.k8s.io/v1", kind, "")) {
                for (var webhook : configuration.fields().path("webhooks")) {
                    var service = webhook.at("/clientConfig/service");
                    if (webhook.path("failurePolicy").asString("").equals("Fail")) {
                        webhooks.add(new Webhook(
                                configuration,
                                webhook.path("name").asString(""),
                                service.path("namespace").asString(""),
                                service.path("name").asString("")));
                    }
                }
            }
        }
        return webhooks;
    }

    /** The API server reports the webhook only in its message (k8s.io/apiserver: ErrCallingWebhook). */
    boolean isUnreachableIn(ApiException refusal) {
        return refusal.describe().contains("failed calling webhook \"" + name + "\"");
    }

    boolean isServedBy(ApiObject object) {
        return object.isType("Service")
                && object.namespace().equals(serviceNamespace)
                && object.name().equals(serviceName);
    }

    /** Returns whether the webhook's server may be unable to start without the object. */
    boolean mayNeed(ApiObject object) {
        var namespace = object.isType("Namespace") ? object.name() : object.namespace();
        return !namespace.isEmpty() && namespace.equals(serviceNamespace) && object.stage() != RestoreStage.OTHER;
    }

    String describeWayOut() {
        return "let all requests pass unchecked with " + formatPatch("Ignore")
                + ", and run this command again. When the webhook's server is ready, enforce it again with "
                + formatPatch("Fail");
    }

    private String formatPatch(String policy) {
        var patch = JsonNodeFactory.instance.objectNode();
        patch.putArray("webhooks").addObject().put("name", name).put("failurePolicy", policy);
        var resource = configuration.kind().toLowerCase(Locale.ROOT) + "/" + configuration.name();
        return "`kubectl patch " + CommandText.formatCommandLine(List.of(resource, "-p", patch.toString())) + "`";
    }

    @Override
    public String toString() {
        return "the webhook " + name + " of " + configuration.kind() + " " + configuration.name();
    }
}
