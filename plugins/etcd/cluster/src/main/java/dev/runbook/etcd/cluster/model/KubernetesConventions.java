package dev.runbook.etcd.cluster.model;

import dev.runbook.api.model.ConfigurationConventions;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The configuration files of Kubernetes and etcd. */
public final class KubernetesConventions implements ConfigurationConventions {
    private static final Pattern SECRET_MANIFEST = Pattern.compile("\\bkind\"?: ?[\"']?Secret\\b");

    @Override
    public List<String> findSecretMappings(String text) {
        return text.contains("Secret") && SECRET_MANIFEST.matcher(text).find()
                ? List.of("data", "stringData")
                : List.of();
    }

    @Override
    public Optional<String> describeDocument(Function<String, Optional<String>> fields) {
        return fields.apply("apiVersion")
                .flatMap(_ -> fields.apply("kind"))
                .map(kind -> kind.equals("Config") ? "a kubeconfig" : "a Kubernetes object of kind " + kind);
    }

    @Override
    public List<String> configurationPaths() {
        return List.of("/var/lib/kubelet/config.yaml", "/var/lib/rancher/*/agent/pod-manifests");
    }

    @Override
    public List<String> serviceNames() {
        return List.of("etcd", "kubelet");
    }
}
