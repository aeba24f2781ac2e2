package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.action.Probe;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Facts that are gathered only for steps that change the version of etcd or Kubernetes.
 *
 * @param failedProbes the probes that steps requested and that failed
 * @param kubelets the kubelet versions, such as {@code v1.34.3}, by host or node name
 * @param nodesListed whether the kubelet versions cover all Node objects rather than only the hosts of the run
 */
public record VersionFacts(List<FailedProbe> failedProbes, SortedMap<String, String> kubelets, boolean nodesListed) {
    public static final VersionFacts NONE = new VersionFacts(List.of(), new TreeMap<>(Map.of()), false);

    /**
     * The warning code for kubelets that are newer than the API servers. The warning is printed again at the end of a
     * successful run.
     */
    public static final String KUBELET_SKEW = "kubelet-skew";

    /** A probe that failed on a host, with a description of the state that the probe observed. */
    public record FailedProbe(String host, Probe probe, String found) {}

    public VersionFacts {
        failedProbes = List.copyOf(failedProbes);
        kubelets = Collections.unmodifiableSortedMap(new TreeMap<>(kubelets));
    }

    /** Returns the state that a failed probe observed on a host, or empty if the probe passed or was not run. */
    public Optional<String> findProbeFailure(String host, Probe probe) {
        return failedProbes.stream()
                .filter(failed -> failed.host().equals(host) && failed.probe().equals(probe))
                .map(FailedProbe::found)
                .findFirst();
    }
}
