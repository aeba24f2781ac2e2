package dev.runbook.cli.doctor;

import static dev.runbook.cli.doctor.BreakableCluster.quote;

import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An operator's mistake in the objects of a cluster. The scripts run on a host whose API server works.
 *
 * @param check a script that fails while the mistake has an effect
 * @param setting a regular expression that a diagnosis contains if it names the mistake
 */
record ObjectMutation(String description, String script, String check, String undo, String setting) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SERVICE = "{\"namespace\": \"default\", \"name\": \"backend\"}";

    /** Returns the mutations, with the kinds in turn. */
    static List<ObjectMutation> listAll(TestClusterNode host) {
        return List.of(
                deleteBinding(),
                addApiService(),
                addConversionWebhook(),
                deleteNode(host),
                breakRbac("job-controller", "create pods", "clusterrole", "patch %s -p '{\"rules\": []}'"),
                addWebhook("validating", "configmaps", "create configmap probe"),
                breakRbac(
                        "namespace-controller",
                        "delete pods",
                        "clusterrolebinding",
                        "patch %s -p '{\"subjects\": []}'"),
                addServiceWithoutPods(addApiService(), 443),
                breakRbac("endpointslice-controller", "list services", "clusterrole", "delete --wait=false %s"),
                addServiceWithoutPods(addConversionWebhook(), 8443),
                addServiceWithoutPods(addWebhook("mutating", "pods", "run probe --image pause"), 443));
    }

    /** See kubernetes/kubernetes#97876. */
    static ObjectMutation deleteBinding() {
        return breakRbac("deployment-controller", "create replicasets", "clusterrolebinding", "delete --wait=false %s");
    }

    private static ObjectMutation breakRbac(String controller, String request, String type, String command) {
        var object = type + "/system:controller:" + controller;
        return new ObjectMutation(
                command.replace("%s", object),
                "kube get " + object + " -o yaml | grep -Ev '^  (uid|resourceVersion):' >$saved/rbac.yaml\nkube "
                        + command.replace("%s", object),
                "kube auth can-i " + request + " --as system:serviceaccount:kube-system:" + controller,
                "kube auth reconcile -f $saved/rbac.yaml",
                controller);
    }

    /** See kubernetes/kubernetes#75788. */
    static ObjectMutation addApiService() {
        return new ObjectMutation(
                "add an APIService",
                create("""
                    {"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1.metrics.example.com"},
                     "spec": {"group": "metrics.example.com", "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 100,
                       "insecureSkipTLSVerify": true, "service": SERVICE}}
                    """),
                "kube get --raw /apis/metrics.example.com/v1",
                "kube delete --ignore-not-found --wait=false apiservice v1.metrics.example.com",
                "v1.metrics.example.com");
    }

    /** See kubernetes/kubernetes#110720. */
    static ObjectMutation addConversionWebhook() {
        var definition = create("""
            {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "gears.example.com"},
             "spec": {"group": "example.com", "scope": "Cluster", "names": {"plural": "gears", "kind": "Gear"}, "versions": [
               {"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}},
               {"name": "v2", "served": true, "storage": false, "schema": {"openAPIV3Schema": {"type": "object"}}}],
               "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": {"service": SERVICE}}}}}
            """);
        var object = "{\"apiVersion\": \"example.com/v2\", \"kind\": \"Gear\", \"metadata\": {\"name\": \"probe\"}}";
        return new ObjectMutation(
                "add a conversion webhook",
                definition,
                "echo " + quote(object) + " | kube create --raw /apis/example.com/v2/gears -f -",
                "kube delete --ignore-not-found --wait=false crd gears.example.com",
                "gears.example.com");
    }

    private static ObjectMutation addWebhook(String type, String resource, String request) {
        var kind = Character.toUpperCase(type.charAt(0)) + type.substring(1) + "WebhookConfiguration";
        return new ObjectMutation(
                "add a " + type + " webhook for " + resource,
                create("""
                    {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "%s", "metadata": {"name": "policy"},
                     "webhooks": [{"name": "check.policy.example", "sideEffects": "None", "admissionReviewVersions": ["v1"],
                       "clientConfig": {"service": SERVICE},
                       "rules": [{"apiGroups": [""], "apiVersions": ["*"], "resources": ["%s"], "operations": ["CREATE"]}]}]}
                    """.formatted(kind, resource)),
                "kube " + request + " --dry-run=server",
                "kube delete --ignore-not-found --wait=false " + kind + " policy",
                "check.policy.example");
    }

    private static ObjectMutation addServiceWithoutPods(ObjectMutation user, int port) {
        return new ObjectMutation(
                user.description() + " whose Service has no pods and the port " + port,
                "kube create service clusterip backend --tcp " + port + "\n" + user.script(),
                user.check(),
                user.undo() + "\nkube delete --ignore-not-found --wait=false service backend",
                user.setting());
    }

    static ObjectMutation deleteNode(TestClusterNode host) {
        return new ObjectMutation(
                "delete the node " + host.name(),
                "kube delete --wait=false node " + host.name(),
                "kube get node " + host.name(),
                """
                kube get node NODE || systemctl restart kubelet
                until kube label --overwrite node NODE node-role.kubernetes.io/control-plane=; do sleep 1; done
                kube taint --overwrite node NODE node-role.kubernetes.io/control-plane:NoSchedule
                """.replace("NODE", host.name()),
                "node " + host.name() + " does not exist");
    }

    private static String create(String object) {
        return "echo " + quote(object.replace("SERVICE", SERVICE)) + " | kube create --validate=false -f -";
    }

    /** Makes the mistake, and waits until the caches of the API server have noticed it. */
    void apply(TestClusterNode host) {
        BreakableCluster.run(host, script);
        Poller.pollUntil(description, TIMEOUT, () -> hasEffect(host) ? "" : "the mistake has no effect");
    }

    void revert(TestClusterNode host) {
        Poller.pollUntil("the undo of: " + description, TIMEOUT, () -> {
            var result = BreakableCluster.execute(host, undo);
            return result.succeeded() ? "" : result.toString();
        });
    }

    boolean hasEffect(TestClusterNode host) {
        return !BreakableCluster.execute(host, check).succeeded();
    }

    boolean isNamedIn(String text) {
        return Pattern.compile(setting).matcher(text).find();
    }
}
