package dev.runbook.cli.history;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The objects of {@code accidents/application.yml} in their own namespace. A Queue has a finalizer and no operator. */
record SampleApplication(AgedCluster cluster, String namespace, Tool tool) {
    /** Helm really runs. Argo CD and Flux are represented by the metadata that they add. */
    enum Tool {
        KUBECTL(""),
        HELM(""),
        ARGO_CD("annotations: {argocd.argoproj.io/tracking-id: 'NS:/Kind:NS/name'}"),
        FLUX("labels: {kustomize.toolkit.fluxcd.io/name: NS, kustomize.toolkit.fluxcd.io/namespace: flux-system}");

        private final String metadata;

        Tool(String metadata) {
            this.metadata = metadata;
        }
    }

    /** Installs the application together with further manifests, which can use the same placeholders. */
    SampleApplication install(String reclaimPolicy, String extraObjects) throws IOException {
        var surroundings = AgedCluster.readResource("namespace.yml")
                .replace("POLICY", reclaimPolicy)
                .replace("NS", namespace);
        var objects = (AgedCluster.readResource("application.yml") + "---\n" + extraObjects)
                .replace("TRACKING", tool.metadata)
                .replace("NS", namespace);
        if (tool == Tool.HELM) {
            cluster.create(surroundings);
            cluster.write(namespace + "/Chart.yaml", "{apiVersion: v2, name: app, version: 1.0.0}");
            cluster.write(namespace + "/templates/objects.yaml", objects);
            run("helm -n $ns install app ./$ns --disable-openapi-validation");
        } else {
            cluster.create(surroundings + "---\n" + objects);
        }
        return this;
    }

    /** Runs a script in which {@code $ns} is the namespace, and {@code k} is kubectl in it. */
    String run(String script) throws IOException {
        return cluster.run("ns=" + namespace + "; k() { kubectl -n $ns \"$@\"; }\n" + script);
    }

    void awaitHeldDeletion() throws IOException {
        run("k wait queue/web --for jsonpath=.metadata.deletionTimestamp --timeout 4m");
    }

    void releaseFinalizers() throws IOException {
        run("k get queues -o json | k patch -f - --type merge -p '{\"metadata\": {\"finalizers\": null}}'");
    }

    void beginDeletionOfNamespace() throws IOException {
        run(
                "k delete namespace $ns --wait=false; k wait namespace/$ns --for condition=NamespaceFinalizersRemaining --timeout 4m");
    }

    void finishDeletionOfNamespace() throws IOException {
        releaseFinalizers();
        run("k wait namespace/$ns --for delete --timeout 4m");
    }

    /** Uninstalls the release. The Queue's finalizer is released after the given number of seconds. */
    void uninstall(String options, int seconds) throws IOException {
        run("rm -f helm.status; (set +e; helm -n $ns uninstall app " + options
                + "; echo $? >helm.status) >helm.log 2>&1 &");
        awaitHeldDeletion();
        cluster.pause(seconds);
        releaseFinalizers();
        run("until [ -s helm.status ]; do sleep 0.1; done; cat helm.log >&2; exit $(cat helm.status)");
    }

    /** Reads the objects by {@code RESOURCE/NAMESPACE/NAME}, without the fields that differ in any recreated object. */
    Map<String, JsonNode> readState() throws IOException {
        var list = run("k get configmaps,secrets,services,deployments,statefulsets,queues.example.com,pvc -o json");
        var state = new TreeMap<String, JsonNode>();
        for (var item : JsonMapper.shared().readTree(list).path("items")) {
            var metadata = ((ObjectNode) item).without("status").withObjectProperty("metadata");
            metadata.remove(List.of("uid", "resourceVersion", "generation", "creationTimestamp"));
            metadata.withObjectProperty("annotations")
                    .remove(List.of("deployment.kubernetes.io/revision", "pv.kubernetes.io/bind-completed"));
            state.put(
                    item.path("kind").asString().toLowerCase(Locale.ROOT) + "s/" + namespace + "/"
                            + metadata.path("name").asString(),
                    item);
        }
        state.remove("configmaps/" + namespace + "/kube-root-ca.crt");
        return state;
    }
}
