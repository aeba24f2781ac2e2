package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Compares etcd members on a best-effort basis, after a backup or after each member has been verified. A member
 * that does not respond in time is reported but does not fail the probe. Any difference between members fails the
 * probe.
 *
 * @param hashes true to compare the KV hashes too. A member applies no writes while it computes its hash.
 */
@StoredName("probe.best-effort-consistency")
public record BestEffortConsistencyProbe(List<EtcdConnectionConfig> members, Optional<Boolean> hashes)
        implements MemberProbe {
    /**
     * The largest database size in bytes that is hashed even if no data is copied. A member reads that much in
     * 0.1 s from memory and in 1 s from a slow disk.
     */
    public static final int MAX_HASHED_BYTES = 100_000_000;

    public BestEffortConsistencyProbe {
        members = List.copyOf(members);
    }

    @Override
    public String describe() {
        return CountFormatter.format(members.size(), "member agrees", "members agree")
                + (comparesHashes() ? " on the cluster ID, leader and KV hash" : " on the cluster ID and leader")
                + " (unresponsive members are skipped)";
    }

    @Override
    public String describeProgress() {
        return "comparing " + CountFormatter.format(members.size(), "member");
    }

    public boolean comparesHashes() {
        return hashes.orElse(false);
    }

    /** Compares the members once. A member that does not respond causes only a warning. */
    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException {
        try {
            return MemberConsistencyProbe.checkMemberConsistency(
                    connector, members, comparesHashes(), /* isFinal= */ true);
        } catch (MemberUnreachableException e) {
            return new ProbeResult.ProbeSuccess(Optional.of("the members were not compared: " + e.getMessage()
                    + "; compare them later with `etcdctl endpoint hashkv --cluster --command-timeout=10m`"));
        }
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return host.cluster().getLastMemberStartTime();
    }
}
