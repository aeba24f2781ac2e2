package dev.runbook.etcd.operations.restore;

import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Finds the admission webhooks in a snapshot that will reject requests until their pods are running again. */
final class BlockingWebhookFinder {
    private static final Set<String> CONFIGURATIONS =
            Set.of("validatingwebhookconfigurations", "mutatingwebhookconfigurations");

    private static final Set<String> BACKEND_RESOURCES = Set.of("services", "pods");

    private record Webhook(String configuration, String namespace, String service) {}

    private record Pod(RegistryKey object, JsonNode labels) {}

    /**
     * The pods that exist in the snapshot but not in the live cluster. Only namespaces that run admission webhooks are
     * tracked, because other namespaces may contain a very large number of pods.
     */
    private final Set<RegistryKey> missingPods = new HashSet<>();

    private final List<Webhook> webhooks = new ArrayList<>();
    private final Map<String, JsonNode> selectors = new HashMap<>();
    private final List<Pod> pods = new ArrayList<>();

    /** Records a pod that exists in the snapshot but not in the live cluster. */
    void recordMissingPod(RegistryKey pod) {
        if (isPossibleWebhookBackend(pod)) {
            missingPods.add(pod);
        }
    }

    static boolean isWebhookConfiguration(RegistryKey object) {
        return CONFIGURATIONS.contains(object.plural());
    }

    void addWebhookConfiguration(RegistryKey object, JsonNode fields) {
        for (var webhook : fields.path("webhooks")) {
            var service = webhook.path("clientConfig").path("service");
            // The default failurePolicy in admissionregistration.k8s.io/v1 is Fail.
            if (service.isObject()
                    && !webhook.path("failurePolicy").asString("").equals("Ignore")) {
                webhooks.add(new Webhook(
                        object.plural().replaceFirst("s$", "") + "/" + object.name(),
                        service.path("namespace").asString(""),
                        service.path("name").asString("")));
            }
        }
    }

    boolean hasWebhooks() {
        return !webhooks.isEmpty();
    }

    /** Returns whether the object is a Service or Pod in a namespace that runs a webhook. */
    boolean isPossibleWebhookBackend(RegistryKey object) {
        return BACKEND_RESOURCES.contains(object.resource())
                && webhooks.stream().anyMatch(webhook -> webhook.namespace().equals(object.namespace()));
    }

    void addWebhookBackend(RegistryKey object, JsonNode fields) {
        if (object.resource().equals("services")) {
            selectors.put(
                    object.namespace() + "/" + object.name(),
                    fields.path("spec").path("selector"));
        } else {
            pods.add(new Pod(object, fields.path("metadata").path("labels")));
        }
    }

    /** Returns the webhook configurations that will block requests, in kubectl's {@code kind/name} form. */
    List<String> findBlockingWebhooks() {
        var blocking = new TreeSet<String>();
        webhooks.stream()
                .filter(webhook -> !hasRunningBackend(webhook))
                .forEach(webhook -> blocking.add(webhook.configuration()));
        return List.copyOf(blocking);
    }

    private boolean hasRunningBackend(Webhook webhook) {
        var selector = selectors.get(webhook.namespace() + "/" + webhook.service());
        if (selector == null) {
            return false;
        }
        // A Service without a selector has manually managed endpoints, so it does not depend on any pod.
        return selector.isEmpty()
                || pods.stream()
                        .filter(pod -> pod.object().namespace().equals(webhook.namespace())
                                && matchesSelector(selector, pod.labels()))
                        .anyMatch(pod -> !missingPods.contains(pod.object()));
    }

    private static boolean matchesSelector(JsonNode selector, JsonNode labels) {
        return selector.properties().stream()
                .allMatch(wanted -> labels.path(wanted.getKey()).equals(wanted.getValue()));
    }
}
