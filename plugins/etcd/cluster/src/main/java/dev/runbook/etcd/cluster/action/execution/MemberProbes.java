package dev.runbook.etcd.cluster.action.execution;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.metrics.PrometheusMetrics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Implements the etcd member probes for both real and simulated hosts. A failed probe describes the observed state. */
public record MemberProbes(MemberConnector members) {

    /** Checks that a member has the expected identity and state, and describes any mismatch. */
    public ProbeResult checkMemberState(EtcdConnectionConfig access, ExpectedMemberState expected)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = members.open(access)) {
            var status = member.readStatus();
            var found = new ArrayList<String>();
            var mismatches = new TreeMap<String, String>();
            expected.memberId().filter(id -> !id.equals(status.memberId())).ifPresent(id -> {
                found.add("the member ID is " + status.memberId());
                mismatches.put(ExpectedMemberState.MEMBER_ID, status.memberId());
            });
            expected.clusterId().filter(id -> !id.equals(status.clusterId())).ifPresent(id -> {
                found.add("the cluster ID is " + status.clusterId());
                mismatches.put(ExpectedMemberState.CLUSTER_ID, status.clusterId());
            });
            if (expected.minimumRevision().isPresent()
                    && status.revision() < expected.minimumRevision().getAsLong()) {
                found.add("the member is at revision " + status.revision());
                mismatches.put(ExpectedMemberState.REVISION, String.valueOf(status.revision()));
            }
            if (found.isEmpty() && expected.settled()) {
                found.addAll(
                        findHealthProblems(member, status, expected.tolerated().orElse(List.of())));
            }
            if (found.isEmpty() && expected.hash().isPresent()) {
                var want = expected.hash().get();
                var have = member.computeHashAt(want.revision());
                if (have.hash() != want.hash()) {
                    found.add("the KV hash at revision " + want.revision() + " is " + have.hash());
                    mismatches.put(ExpectedMemberState.HASH, String.valueOf(have.hash()));
                }
            }
            return found.isEmpty()
                    ? new ProbeResult.ProbeSuccess()
                    : new ProbeResult.ProbeFailure(String.join(", ", found), false, mismatches);
        }
    }

    private static List<String> findHealthProblems(
            EtcdMemberClient member, EtcdMemberClient.MemberStatusReport status, List<String> tolerated)
            throws MemberUnreachableException {
        var found = new ArrayList<String>();
        if (status.leaderId().isEmpty()) {
            found.add("the member has no leader");
            return found;
        }
        if (status.learner() || member.listMembers().stream().anyMatch(EtcdMemberClient.MemberListEntry::learner)) {
            found.add("a member is still a learner");
        }
        var alarms = EtcdAlarms.findUnexpected(member.listAlarms(), tolerated);
        if (!alarms.isEmpty()) {
            found.add("active alarms: " + String.join(", ", alarms));
        }
        return found;
    }

    /**
     * Checks the etcd alarms and then tests a write. An unexpected alarm is a permanent failure, because alarms never
     * clear by themselves.
     */
    public ProbeResult checkAcceptsWrites(ControlPlaneProbe.MemberWritableProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = members.open(probe.access())) {
            var alarms = member.listAlarms();
            if (alarms.isEmpty()) {
                // A database at its quota rejects this write and raises NOSPACE, which the next attempt reports.
                member.probeWrite();
                return new ProbeResult.ProbeSuccess();
            }
            var cause = " because " + EtcdAlarms.describe(alarms) + "; " + EtcdAlarms.suggestRemedy(alarms);
            return EtcdAlarms.findUnexpected(alarms, probe.accepted()).isEmpty()
                    ? new ProbeResult.ProbeSuccess(Optional.of("etcd still rejects writes" + cause))
                    : new ProbeResult.ProbeFailure("etcd rejects writes" + cause, true);
        }
    }

    /** Checks that all members report the same cluster ID and leader, and have the same data. */
    public ProbeResult checkMemberConsistency(List<EtcdConnectionConfig> endpoints)
            throws NodeUnreachableException, MemberUnreachableException {
        return checkMemberConsistency(endpoints, true, false);
    }

    private ProbeResult checkMemberConsistency(List<EtcdConnectionConfig> endpoints, boolean hashes, boolean isFinal)
            throws NodeUnreachableException, MemberUnreachableException {
        var clusters = new ArrayList<String>();
        var leaders = new ArrayList<String>();
        for (var access : endpoints) {
            try (var reader = members.open(access)) {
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
                ? MemberComparison.compare(urls, url -> members.open(endpoints.get(urls.indexOf(url))))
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

    /** Compares the members once. A member that does not respond causes only a warning. */
    public ProbeResult compareMembers(ControlPlaneProbe.BestEffortConsistencyProbe probe)
            throws NodeUnreachableException {
        try {
            return checkMemberConsistency(probe.members(), probe.comparesHashes(), true);
        } catch (MemberUnreachableException e) {
            return new ProbeResult.ProbeSuccess(Optional.of("the members were not compared: " + e.getMessage()
                    + "; compare them later with `etcdctl endpoint hashkv --cluster --command-timeout=10m`"));
        }
    }

    public Optional<String> checkKeyPresence(EtcdConnectionConfig access, String key, boolean present)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = members.open(access)) {
            if (member.readValue(key).isPresent() == present) {
                return Optional.empty();
            }
            return Optional.of(present ? "the etcd key does not exist" : "the etcd key exists");
        }
    }

    public Optional<String> checkKeyCount(ControlPlaneProbe.KeyCountProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = members.open(probe.access())) {
            long found = member.countKeys(probe.revision());
            return found == probe.keys()
                    ? Optional.empty()
                    : Optional.of("the member has " + CountFormatter.format(found, "key"));
        }
    }

    /** Checks that a member runs the expected etcd version and, if specified, reports the expected cluster version. */
    public Optional<String> checkMemberVersion(ControlPlaneProbe.MemberVersionProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = members.open(probe.access())) {
            var running = member.readStatus().version();
            if (!running.equals(probe.version())) {
                return Optional.of("the member runs etcd " + running);
            }
            if (probe.cluster().isEmpty()) {
                return Optional.empty();
            }
            var cluster = readClusterVersion(member);
            return cluster.equals(probe.cluster())
                    ? Optional.empty()
                    : Optional.of("the cluster version is " + cluster.orElse("unknown"));
        }
    }

    /**
     * Checks whether a member can be restarted with its earlier version. etcd refuses to start when the cluster version
     * is higher than its own, so the check fails permanently if any member reports a higher cluster version.
     */
    public ProbeResult checkMemberCanRollBack(ControlPlaneProbe.MemberRollbackSafetyProbe probe)
            throws NodeUnreachableException {
        var endpoints = new ArrayList<>(probe.others());
        endpoints.add(probe.member());
        var unavailable = new LinkedHashMap<EtcdConnectionConfig, String>();
        var higherCluster = Optional.<String>empty();
        var listed = List.<EtcdMemberClient.MemberListEntry>of();
        var healthy = new HashSet<String>();
        int responding = 0;
        int upgraded = 0;
        for (var access : endpoints) {
            try (var member = members.open(access)) {
                var status = member.readStatus();
                responding++;
                if (status.leaderId().isEmpty()) {
                    unavailable.put(access, access.url() + " has no leader");
                } else {
                    healthy.add(status.memberId());
                }
                if (isLaterMinorVersion(status.version(), probe.version())) {
                    upgraded++;
                    var reported =
                            readClusterVersion(member).filter(cluster -> isLaterMinorVersion(cluster, probe.version()));
                    if (reported.isPresent()) {
                        higherCluster = reported;
                        listed = member.listMembers();
                    }
                }
            } catch (MemberUnreachableException e) {
                unavailable.put(access, String.valueOf(e.getMessage()));
            }
        }
        var cannotStart = "etcd " + probe.version() + " can no longer start with the existing data";
        if (higherCluster.isPresent()) {
            // The unhealthy members can be listed only if the probe has queried every member.
            var down = listed.size() > endpoints.size()
                    ? List.<String>of()
                    : listed.stream()
                            .filter(member -> !healthy.contains(member.id()))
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
        int others = probe.others().size();
        if (responding == 0 && others > 0) {
            return new ProbeResult.ProbeFailure(
                    "no member is responding, so the cluster version is unknown. Start the members, then roll back or"
                            + " resume",
                    true);
        }
        // Do not require a response from the member that is being rolled back, because rollbacks often happen when that
        // member is down.
        unavailable.remove(probe.member());
        return unavailable.isEmpty() || 2 * (others - unavailable.size()) > others + 1
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("the cluster has no quorum without this member ("
                        + String.join("; ", unavailable.values()) + ")");
    }

    /** Checks that the cluster keeps its quorum if the member stops now. */
    public ProbeResult checkMemberCanStop(ControlPlaneProbe.QuorumSafetyProbe probe) throws NodeUnreachableException {
        var failures = new ArrayList<String>();
        int serving = 0;
        for (var other : probe.others()) {
            if (serving < probe.required()) {
                var failure = findUnhealthyReason(other);
                failure.ifPresent(failures::add);
                serving += failure.isEmpty() ? 1 : 0;
            }
        }
        return serving >= probe.required()
                        || findUnhealthyReason(probe.member()).isPresent()
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure(
                        "the cluster would lose quorum without this member (" + String.join("; ", failures) + ")");
    }

    private Optional<String> findUnhealthyReason(EtcdConnectionConfig access) throws NodeUnreachableException {
        try (var member = members.open(access)) {
            return member.readStatus().leaderId().isPresent()
                    ? Optional.empty()
                    : Optional.of(access.url() + " has no leader");
        } catch (MemberUnreachableException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isLaterMinorVersion(String version, String other) {
        int minor = EtcdVersion.findEtcd3Version(other).orElseThrow().minor();
        return EtcdVersion.findEtcd3Version(version)
                .filter(found -> found.minor() <= minor)
                .isEmpty();
    }

    private static Optional<String> readClusterVersion(EtcdMemberClient member) throws MemberUnreachableException {
        return PrometheusMetrics.parse(member.fetchMetrics()).findInfoLabel("etcd_cluster_version", "cluster_version");
    }

    public ProbeResult checkMetricThresholds(ControlPlaneProbe.MetricThresholdProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        return new MetricThresholdCheck(members).checkThresholds(probe);
    }

    /** Checks that the Kubernetes components have renewed their leases. */
    public ProbeResult checkLeasesRenewed(ControlPlaneProbe.LeaseRenewalProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = members.open(probe.access())) {
            return LeaseRenewalCheck.checkLeaseRenewals(
                    member,
                    probe.prefix().orElse("/registry/"),
                    probe.since(),
                    probe.leaders().orElse(List.of()));
        }
    }

    public ProbeResult checkKubeletsConnected(ControlPlaneProbe.KubeletHeartbeatProbe probe)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = members.open(probe.access())) {
            return LeaseRenewalCheck.checkKubelets(
                    member, probe.prefix().orElse("/registry/"), probe.since(), probe.nodes());
        }
    }

    private static Optional<String> describeMismatch(String label, List<String> values) {
        return values.stream().distinct().count() > 1
                ? Optional.of(label + " differ: " + String.join(", ", values))
                : Optional.empty();
    }
}
