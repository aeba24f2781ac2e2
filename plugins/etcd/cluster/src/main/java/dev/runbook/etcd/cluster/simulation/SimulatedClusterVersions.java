package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the etcd version of each member and the version of each cluster. The cluster version increases as soon as
 * every voting member runs a later minor version, and decreases only through a downgrade. A member whose minor version
 * is below the cluster version exits at startup.
 */
public final class SimulatedClusterVersions {
    private final Map<String, EtcdVersion> running = new HashMap<>();
    private final Map<String, Integer> minors = new HashMap<>();
    private final Set<String> downgrading = new HashSet<>();

    /** Returns whether the given etcd version can start on the data of the cluster. */
    boolean canStartVersion(String clusterId, Optional<EtcdVersion> release) {
        return release.filter(known -> known.minor() < minors.getOrDefault(clusterId, 0))
                .isEmpty();
    }

    /** Records the etcd version that the member on a host now runs. */
    void recordStart(String host, Optional<EtcdVersion> release) {
        running.remove(host);
        release.ifPresent(known -> running.put(host, known));
    }

    /** Updates the cluster version when all voting members are running on the given hosts. */
    void updateClusterVersion(String clusterId, Collection<String> hosts) {
        if (running.values().stream().allMatch(release -> release.minor() == minors.getOrDefault(clusterId, 0))) {
            downgrading.remove(clusterId);
        }
        if (running.keySet().containsAll(hosts) && !downgrading.contains(clusterId)) {
            hosts.stream()
                    .map(running::get)
                    .mapToInt(EtcdVersion::minor)
                    .min()
                    .ifPresent(minor -> minors.merge(clusterId, minor, Math::max));
        }
    }

    /** Returns the cluster version, or empty if the etcd version of some voting member is unknown. */
    Optional<String> findClusterVersion(String clusterId) {
        return Optional.ofNullable(minors.get(clusterId)).map(minor -> "3." + minor);
    }

    /** Enables a downgrade to the previous minor version, which requires cluster version 3.6 or later. */
    public ActionResult enableDowngrade(String clusterId, String version) {
        if (downgrading.contains(clusterId)) {
            return createUnchangedResult();
        }
        int currentMinor = minors.getOrDefault(clusterId, 0);
        if (currentMinor < 6 || !version.equals("3." + (currentMinor - 1))) {
            return createFailedResult("etcdserver: invalid downgrade target version");
        }
        downgrading.add(clusterId);
        minors.put(clusterId, currentMinor - 1);
        return createSuccessResult();
    }

    /** Cancels a downgrade, and recomputes the cluster version from the members on the given hosts. */
    public ActionResult cancelDowngrade(String clusterId, Collection<String> hosts) {
        if (!downgrading.remove(clusterId)) {
            return createUnchangedResult();
        }
        updateClusterVersion(clusterId, hosts);
        return createSuccessResult();
    }
}
