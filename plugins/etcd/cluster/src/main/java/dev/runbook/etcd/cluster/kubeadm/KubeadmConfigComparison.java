package dev.runbook.etcd.cluster.kubeadm;

import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.core.config.KubernetesYaml;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Finds the fields of kubeadm's ClusterConfiguration that a restore sets back, and that the run does not record. */
public final class KubeadmConfigComparison {
    public static final String KEY = "/registry/configmaps/kube-system/kubeadm-config";

    private KubeadmConfigComparison() {}

    /** Returns the ClusterConfiguration in a stored ConfigMap, or empty if the value is encrypted or has none. */
    public static Optional<String> readConfiguration(byte[] storedValue) {
        return UnstructuredObject.tryDecodeFields(storedValue)
                .map(configMap -> configMap.at("/data/ClusterConfiguration").asString(""))
                .filter(text -> !text.isEmpty());
    }

    /** Returns the sorted paths of the fields, such as {@code etcd.local.imageTag}. Values may be secret. */
    public static List<String> listLostFields(Plan plan, String inSnapshot, String inCluster) {
        var afterRun = inSnapshot;
        for (var step : plan.steps()) {
            for (var action : step.streamForwardActions().toList()) {
                if (action instanceof ReplaceKubeadmConfigAction replace) {
                    afterRun = replace.after();
                }
            }
        }
        var lost = findDifferences(inSnapshot, inCluster);
        lost.removeAll(findDifferences(inSnapshot, afterRun));
        return List.copyOf(lost);
    }

    private static Set<String> findDifferences(String first, String second) {
        var left = new HashMap<String, JsonNode>();
        var right = new HashMap<String, JsonNode>();
        collectFields("", KubernetesYaml.readTreeOrMissing(first), left);
        collectFields("", KubernetesYaml.readTreeOrMissing(second), right);
        var paths = new TreeSet<>(left.keySet());
        paths.addAll(right.keySet());
        paths.removeIf(path -> Objects.equals(left.get(path), right.get(path)));
        return paths;
    }

    /** The entries of a list such as extraArgs are fields of their own, because a run records single entries. */
    private static void collectFields(String path, JsonNode value, Map<String, JsonNode> fields) {
        var prefix = path.isEmpty() ? "" : path + ".";
        if (value.isObject()) {
            value.forEachEntry((name, child) -> collectFields(prefix + name, child, fields));
        } else if (value.isArray() && value.valueStream().allMatch(entry -> entry.has("name"))) {
            value.forEach(entry -> fields.put(prefix + entry.path("name").asString(""), entry));
        } else if (!value.isMissingNode()) {
            fields.put(path, value);
        }
    }
}
