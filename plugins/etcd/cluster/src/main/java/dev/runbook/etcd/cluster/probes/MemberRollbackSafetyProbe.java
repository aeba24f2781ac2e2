package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a member can be rolled back to its previous etcd version. The other members must have quorum without
 * it, and the cluster version must still be the previous one. Rollback is unsafe as soon as the last member is
 * upgraded, because etcd raises the cluster version a few seconds later.
 *
 * @param others the other members, or an empty list in a single-member cluster
 * @param version the previous minor version, such as 3.5
 */
@StoredName("probe.member-rollback-safety")
public record MemberRollbackSafetyProbe(EtcdConnectionConfig member, List<EtcdConnectionConfig> others, String version)
        implements MemberProbe {
    public MemberRollbackSafetyProbe {
        others = List.copyOf(others);
    }

    @Override
    public String describe() {
        return "the member can be rolled back to etcd " + version + " and the other members are healthy";
    }

    @Override
    public String describeProgress() {
        return "waiting for the other members to be healthy";
    }

    @Override
    public boolean isRollbackPrecondition() {
        return true;
    }

    /**
     * Checks whether a member can be restarted with its earlier version. etcd refuses to start when the cluster version
     * is higher than its own, so the check fails permanently if any member reports a higher cluster version.
     */
    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException {
        var endpoints = new ArrayList<>(others);
        endpoints.add(member);
        var unavailable = new LinkedHashMap<EtcdConnectionConfig, String>();
        var higherCluster = Optional.<String>empty();
        var listed = List.<EtcdMemberClient.MemberListEntry>of();
        var healthy = new HashSet<String>();
        int responding = 0;
        int upgraded = 0;
        for (var access : endpoints) {
            try (var client = connector.open(access)) {
                var status = client.readStatus();
                responding++;
                if (status.leaderId().isEmpty()) {
                    unavailable.put(access, access.url() + " has no leader");
                } else {
                    healthy.add(status.memberId());
                }
                if (isLaterMinorVersion(status.version(), version)) {
                    upgraded++;
                    var reported = MemberVersionProbe.readClusterVersion(client)
                            .filter(cluster -> isLaterMinorVersion(cluster, version));
                    if (reported.isPresent()) {
                        higherCluster = reported;
                        listed = client.listMembers();
                    }
                }
            } catch (MemberUnreachableException e) {
                unavailable.put(access, String.valueOf(e.getMessage()));
            }
        }
        var cannotStart = "etcd " + version + " can no longer start with the existing data";
        if (higherCluster.isPresent()) {
            // The unhealthy members can be listed only if the probe has queried every member.
            var down = listed.size() > endpoints.size()
                    ? List.<String>of()
                    : listed.stream()
                            .filter(entry -> !healthy.contains(entry.id()))
                            .map(EtcdMemberClient.MemberListEntry::name)
                            .toList();
            return new ProbeResult.ProbeFailure(
                    "the cluster version is already " + higherCluster.get() + ", so " + cannotStart
                            + (down.isEmpty()
                                    ? ""
                                    : ". These members must be healthy before you resume: " + String.join(", ", down)),
                    true);
        }
        // Once all members run the new version, the leader raises the cluster version within seconds, so a rollback is
        // no longer safe.
        if (upgraded == endpoints.size() && unavailable.isEmpty()) {
            return new ProbeResult.ProbeFailure("all members are running the new version, so " + cannotStart, true);
        }
        int otherCount = others.size();
        if (responding == 0 && otherCount > 0) {
            return new ProbeResult.ProbeFailure(
                    "no member is responding, so the cluster version is unknown. Start the members, then roll back or"
                            + " resume",
                    true);
        }
        // Do not require a response from the member that is being rolled back, because rollbacks often happen when that
        // member is down.
        unavailable.remove(member);
        return unavailable.isEmpty() || 2 * (otherCount - unavailable.size()) > otherCount + 1
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("the cluster has no quorum without this member ("
                        + String.join("; ", unavailable.values()) + ")");
    }

    private static boolean isLaterMinorVersion(String version, String other) {
        int minor = EtcdVersion.findEtcd3Version(other).orElseThrow().minor();
        return EtcdVersion.findEtcd3Version(version)
                .filter(found -> found.minor() <= minor)
                .isEmpty();
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return host.cluster().getLastMemberStartTime();
    }
}
