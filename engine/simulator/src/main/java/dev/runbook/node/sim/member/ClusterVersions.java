package dev.runbook.node.sim.member;

import dev.runbook.etcd.config.start.EtcdRelease;
import dev.runbook.model.ActionResult;
import dev.runbook.model.Failure;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The release that each member runs, and the version of each cluster: it rises at once when every voter runs a later MINOR, and
 * falls only by a downgrade. A member of an earlier MINOR then ends at its start.
 */
public final class ClusterVersions {
    private final Map<String, EtcdRelease> running = new HashMap<>();
    private final Map<String, Integer> minors = new HashMap<>();
    private final Set<String> downgrading = new HashSet<>();

    /** Whether a release starts on data of this cluster. */
    public boolean accepts(String clusterId, Optional<EtcdRelease> release) {
        return release.filter(known -> known.minor() < minors.getOrDefault(clusterId, 0))
                .isEmpty();
    }

    /** What a host's member runs from now on. */
    public void starts(String host, Optional<EtcdRelease> release) {
        running.remove(host);
        release.ifPresent(known -> running.put(host, known));
    }

    /** Every voter of a cluster runs, on these hosts. */
    public void complete(String clusterId, Collection<String> hosts) {
        if (running.values().stream().allMatch(release -> release.minor() == minors.getOrDefault(clusterId, 0))) {
            downgrading.remove(clusterId);
        }
        if (running.keySet().containsAll(hosts) && !downgrading.contains(clusterId)) {
            hosts.stream()
                    .map(running::get)
                    .mapToInt(EtcdRelease::minor)
                    .min()
                    .ifPresent(minor -> minors.merge(clusterId, minor, Math::max));
        }
    }

    /** Empty where not every voter's release is known. */
    public Optional<String> of(String clusterId) {
        return Optional.ofNullable(minors.get(clusterId)).map(minor -> "3." + minor);
    }

    /** By one MINOR, from 3.6 on. */
    public ActionResult enableDowngrade(String clusterId, String version) {
        if (downgrading.contains(clusterId)) {
            return new ActionResult.AlreadyDone(Duration.ZERO);
        }
        int present = minors.getOrDefault(clusterId, 0);
        if (present < 6 || !version.equals("3." + (present - 1))) {
            return new ActionResult.Failed(Failure.of("etcdserver: invalid downgrade target version"), Duration.ZERO);
        }
        downgrading.add(clusterId);
        minors.put(clusterId, present - 1);
        return new ActionResult.Done(Duration.ZERO);
    }

    /** The version follows the members on these hosts again. */
    public ActionResult cancelDowngrade(String clusterId, Collection<String> hosts) {
        if (!downgrading.remove(clusterId)) {
            return new ActionResult.AlreadyDone(Duration.ZERO);
        }
        complete(clusterId, hosts);
        return new ActionResult.Done(Duration.ZERO);
    }
}
