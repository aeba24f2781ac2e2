package dev.runbook.facts;

import dev.runbook.model.Probe;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Facts that are gathered only for steps that change the version of etcd or Kubernetes.
 *
 * @param failedProbes probes that steps asked for and that did not hold
 * @param kubelets kubelet versions such as {@code v1.34.3}, by host or node name
 * @param nodesListed whether the kubelets include all Node objects, and not only the hosts of the run
 */
public record VersionFacts(List<FailedProbe> failedProbes, SortedMap<String, String> kubelets, boolean nodesListed) {
    public static final VersionFacts NONE = new VersionFacts(List.of(), new TreeMap<>(Map.of()), false);

    /** Code of the warning about kubelets that are newer than the API servers. A successful run repeats it at its end. */
    public static final String KUBELET_SKEW = "kubelet-skew";

    /** A probe that did not hold on a host, and what it found instead. */
    public record FailedProbe(String host, Probe probe, String found) {}

    public VersionFacts {
        failedProbes = List.copyOf(failedProbes);
        kubelets = Collections.unmodifiableSortedMap(new TreeMap<>(kubelets));
    }

    /** Returns what a probe found on a host; empty if the probe held or was not run. */
    public Optional<String> failure(String host, Probe probe) {
        return failedProbes.stream()
                .filter(failed -> failed.host().equals(host) && failed.probe().equals(probe))
                .map(FailedProbe::found)
                .findFirst();
    }
}
