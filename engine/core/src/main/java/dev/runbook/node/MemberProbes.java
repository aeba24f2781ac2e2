package dev.runbook.node;

import dev.runbook.etcd.config.start.EtcdRelease;
import dev.runbook.etcd.metrics.MetricsPage;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.ExpectedMember;
import dev.runbook.model.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Probes of etcd members, the same for every node; each tells what was found instead, and nothing when it holds. */
public final class MemberProbes {
    /** A way to members from one node. */
    @FunctionalInterface
    public interface Opener {
        MemberReader open(EtcdAccess access) throws NodeUnreachable, MemberUnreachable;
    }

    private final Opener members;

    public MemberProbes(Opener members) {
        this.members = members;
    }

    /** A member is who and what it should be. */
    public Optional<String> memberIs(EtcdAccess access, ExpectedMember expected)
            throws NodeUnreachable, MemberUnreachable {
        try (var member = members.open(access)) {
            var status = member.status();
            var found = new ArrayList<String>();
            expected.memberId()
                    .filter(id -> !id.equals(status.memberId()))
                    .ifPresent(id -> found.add("it is member " + status.memberId()));
            expected.clusterId()
                    .filter(id -> !id.equals(status.clusterId()))
                    .ifPresent(id -> found.add("it is in cluster " + status.clusterId()));
            if (expected.minimumRevision().isPresent()
                    && status.revision() < expected.minimumRevision().getAsLong()) {
                found.add("it is at revision " + status.revision());
            }
            if (found.isEmpty() && expected.settled()) {
                found.addAll(unsettled(member, status, expected.tolerated().orElse(List.of())));
            }
            if (found.isEmpty() && expected.hash().isPresent()) {
                var want = expected.hash().get();
                var have = member.hashAt(want.revision());
                if (have.hash() != want.hash()) {
                    found.add("its HashKV at " + want.revision() + " is " + have.hash());
                }
            }
            return joined(found);
        }
    }

    private static List<String> unsettled(MemberReader member, MemberReader.Status status, List<String> tolerated)
            throws MemberUnreachable {
        var found = new ArrayList<String>();
        if (status.leaderId().isEmpty()) {
            found.add("it knows no leader");
            return found;
        }
        if (status.learner() || member.members().stream().anyMatch(MemberReader.Member::learner)) {
            found.add("a member is a learner");
        }
        var alarms = member.alarms().stream()
                .filter(alarm -> !tolerated.contains(alarm))
                .toList();
        if (!alarms.isEmpty()) {
            found.add("alarms are raised: " + String.join(", ", alarms));
        }
        return found;
    }

    /** Cluster ID, leader and HashKV are the same on all of them, HashKV as far as it can be compared. */
    public ProbeResult membersAgree(List<EtcdAccess> all) throws NodeUnreachable, MemberUnreachable {
        return membersAgree(all, Long.MAX_VALUE);
    }

    /** @param hashed bytes of the largest database for which a member is asked for its hash */
    private ProbeResult membersAgree(List<EtcdAccess> all, long hashed) throws NodeUnreachable, MemberUnreachable {
        var readers = new ArrayList<MemberReader>();
        try {
            var clusters = new ArrayList<String>();
            var leaders = new ArrayList<String>();
            long largest = 0;
            for (var access : all) {
                var reader = members.open(access);
                readers.add(reader);
                var status = reader.status();
                clusters.add(status.clusterId());
                largest = Math.max(largest, status.databaseSize());
                leaders.add(status.leaderId().orElse("none"));
            }
            var found = new ArrayList<String>();
            differing("cluster IDs", clusters).ifPresent(found::add);
            differing("leaders", leaders).ifPresent(found::add);
            if (leaders.contains("none")) {
                found.add("no leader is known");
            }
            if (!found.isEmpty()) {
                return new ProbeResult.DoesNotHold(String.join(", ", found));
            }
            return largest > hashed ? new ProbeResult.Holds() : HashComparison.of(readers);
        } finally {
            readers.forEach(MemberReader::close);
        }
    }

    /**
     * The same beside a backup, without HashKV of large databases. No answer is no reason to fail, nor to ask again: a member hashes on
     * for whoever has given up.
     */
    public ProbeResult membersCompared(List<EtcdAccess> all) throws NodeUnreachable {
        try {
            return membersAgree(all, Probe.MembersCompared.HASHED);
        } catch (MemberUnreachable e) {
            return new ProbeResult.Holds(Optional.of("the members are not compared: " + e.getMessage()
                    + "; `etcdctl endpoint hashkv --cluster --command-timeout=10m` does it later"));
        }
    }

    /** A key is there, or is not. */
    public Optional<String> keyPresence(EtcdAccess access, String key, boolean present)
            throws NodeUnreachable, MemberUnreachable {
        try (var member = members.open(access)) {
            if (member.value(key).isPresent() == present) {
                return Optional.empty();
            }
            return Optional.of(present ? "it is absent" : "it is present");
        }
    }

    /** As many keys are there. */
    public Optional<String> keyCount(Probe.KeyCount wanted) throws NodeUnreachable, MemberUnreachable {
        try (var member = members.open(wanted.access())) {
            long found = member.countKeys(wanted.revision());
            return found == wanted.keys() ? Optional.empty() : Optional.of("it has " + found + " keys");
        }
    }

    /** A member runs a release, and its cluster follows. */
    public Optional<String> memberRuns(Probe.MemberRuns probe) throws NodeUnreachable, MemberUnreachable {
        try (var member = members.open(probe.access())) {
            var running = member.status().version();
            if (!running.equals(probe.version())) {
                return Optional.of("it runs " + running);
            }
            if (probe.cluster().isEmpty()) {
                return Optional.empty();
            }
            var cluster = clusterVersion(member);
            return cluster.equals(probe.cluster())
                    ? Optional.empty()
                    : Optional.of("the cluster's version is " + cluster.orElse("not told"));
        }
    }

    /** A member can return to its earlier release. */
    public ProbeResult canRollBack(Probe.CanRollBack probe) throws NodeUnreachable {
        var silent = new ArrayList<String>();
        boolean allNew = true;
        for (var access : probe.others()) {
            try {
                allNew &= runsLater(access, probe.version());
            } catch (MemberUnreachable e) {
                silent.add(String.valueOf(e.getMessage()));
            }
        }
        try {
            allNew &= silent.isEmpty() && runsLater(probe.member(), probe.version());
        } catch (MemberUnreachable e) {
            // The new release does not start here, which is what a rollback is for.
            allNew = false;
        }
        if (allNew) {
            return new ProbeResult.DoesNotHold(
                    "every member runs the new release, and etcd " + probe.version()
                            + " does not start on this data any more",
                    true);
        }
        int others = probe.others().size();
        // Of two members none can be spared.
        return silent.isEmpty() || 2 * (others - silent.size()) > others + 1
                ? new ProbeResult.Holds()
                : new ProbeResult.DoesNotHold(
                        "without this member the cluster has no quorum: " + String.join("; ", silent));
    }

    /** Whether a member, or its whole cluster, is beyond a version. */
    private boolean runsLater(EtcdAccess access, String version) throws NodeUnreachable, MemberUnreachable {
        try (var member = members.open(access)) {
            var status = member.status();
            if (status.leaderId().isEmpty()) {
                throw new MemberUnreachable(access.url() + " knows no leader");
            }
            int minor = EtcdRelease.find(version).orElseThrow().minor();
            return EtcdRelease.find(status.version())
                    .filter(running -> running.minor() <= minor)
                    .isEmpty();
        }
    }

    private static Optional<String> clusterVersion(MemberReader member) throws MemberUnreachable {
        return MetricsPage.parse(member.metrics()).labelOfOne("etcd_cluster_version", "cluster_version");
    }

    /** A member's metrics are within limits. */
    public ProbeResult withinLimits(Probe.WithinLimits probe) throws NodeUnreachable, MemberUnreachable {
        return new LimitCheck(members).check(probe);
    }

    /** What runs in Kubernetes renews its leases. */
    public ProbeResult leasesRenewed(EtcdAccess access, long since) throws NodeUnreachable, MemberUnreachable {
        try (var member = members.open(access)) {
            return LeaseCheck.look(member, since);
        }
    }

    public ProbeResult kubeletsConnected(Probe.KubeletsConnected probe) throws NodeUnreachable, MemberUnreachable {
        try (var member = members.open(probe.access())) {
            return LeaseCheck.checkKubelets(member, probe.since(), probe.nodes());
        }
    }

    private static Optional<String> differing(String what, List<String> values) {
        return values.stream().distinct().count() > 1
                ? Optional.of(what + " differ: " + String.join(", ", values))
                : Optional.empty();
    }

    private static Optional<String> joined(List<String> found) {
        return found.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", found));
    }
}
