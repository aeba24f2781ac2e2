package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that all etcd members report the same cluster ID, leader and HashKV at a common revision. This probe is
 * used when the plan cannot predict these values. All members are queried from the same host.
 */
@StoredName("probe.member-consistency")
public record MemberConsistencyProbe(List<EtcdConnectionConfig> members) implements MemberProbe {
    public MemberConsistencyProbe {
        members = List.copyOf(members);
    }

    @Override
    public String describe() {
        return CountFormatter.format(members.size(), "member agrees", "members agree")
                + " on the cluster ID, leader and KV hash";
    }

    @Override
    public String describeProgress() {
        return "waiting for " + CountFormatter.format(members.size(), "member") + " to be consistent";
    }

    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException, MemberUnreachableException {
        return checkMemberConsistency(connector, members, /* hashes= */ true, /* isFinal= */ false);
    }

    /**
     * Checks that all members report the same cluster ID and leader.
     *
     * @param hashes whether to compare the KV hashes too
     * @param isFinal whether different hashes are a permanent failure
     */
    static ProbeResult checkMemberConsistency(
            MemberConnector connector, List<EtcdConnectionConfig> endpoints, boolean hashes, boolean isFinal)
            throws NodeUnreachableException, MemberUnreachableException {
        var clusters = new ArrayList<String>();
        var leaders = new ArrayList<String>();
        for (var access : endpoints) {
            try (var reader = connector.open(access)) {
                var status = reader.readStatus();
                clusters.add(status.clusterId());
                leaders.add(status.leaderId().orElse("none"));
            }
        }
        var found = new ArrayList<String>();
        describeMismatch("cluster IDs", clusters).ifPresent(found::add);
        describeMismatch("leaders", leaders).ifPresent(found::add);
        if (leaders.contains("none")) {
            found.add("at least one member has no leader");
        }
        if (!found.isEmpty()) {
            return new ProbeResult.ProbeFailure(String.join(", ", found));
        }
        var urls = endpoints.stream().map(EtcdConnectionConfig::url).toList();
        var compared = hashes
                ? MemberComparison.compare(urls, url -> connector.open(endpoints.get(urls.indexOf(url))))
                : MemberComparison.NONE;
        if (compared.hasDiverged()) {
            return new ProbeResult.ProbeFailure(
                    "the members' KV hashes differ: " + String.join("; ", compared.describe()) + ". Run "
                            + SuggestedCommand.of("doctor").withInventory().inBackticks(),
                    isFinal);
        }
        if (!compared.failures().isEmpty()) {
            throw new MemberUnreachableException(String.join("; ", compared.failures()));
        }
        return new ProbeResult.ProbeSuccess();
    }

    private static Optional<String> describeMismatch(String label, List<String> values) {
        return values.stream().distinct().count() > 1
                ? Optional.of(label + " differ: " + String.join(", ", values))
                : Optional.empty();
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return host.cluster().getLastMemberStartTime();
    }

    /** Returns a probe that checks that the members agree with each other. Large databases are not hashed. */
    public static Probe createConsistencyProbe(List<EtcdConnectionConfig> members, long databaseBytes) {
        return databaseBytes > BestEffortConsistencyProbe.MAX_HASHED_BYTES
                ? new BestEffortConsistencyProbe(members, Optional.empty())
                : new MemberConsistencyProbe(members);
    }
}
