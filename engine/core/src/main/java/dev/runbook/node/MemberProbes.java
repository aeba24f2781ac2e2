package dev.runbook.node;

import dev.runbook.etcd.config.start.EtcdRelease;
import dev.runbook.etcd.metrics.MetricsPage;
import dev.runbook.model.Alarms;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.ExpectedMember;
import dev.runbook.model.Probe;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
        var alarms = Alarms.unexpected(member.alarms(), tolerated);
        if (!alarms.isEmpty()) {
            found.add("alarms are raised: " + String.join(", ", alarms));
        }
        return found;
    }

    /** Checks the alarms, then writes. An alarm never clears by itself, so an unexpected alarm ends the wait at once. */
    public ProbeResult acceptsWrites(Probe.AcceptsWrites probe) throws NodeUnreachable, MemberUnreachable {
        try (var member = members.open(probe.access())) {
            var alarms = member.alarms();
            if (alarms.isEmpty()) {
                // A database at its quota rejects this write and raises NOSPACE, which the next attempt reports.
                member.probeWrite();
                return new ProbeResult.Holds();
            }
            var cause = " because " + Alarms.describe(alarms) + "; " + Alarms.remedy(alarms);
            return Alarms.unexpected(alarms, probe.accepted()).isEmpty()
                    ? new ProbeResult.Holds(Optional.of("etcd still rejects writes" + cause))
                    : new ProbeResult.DoesNotHold("etcd rejects writes" + cause, true);
        }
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

    /**
     * Checks whether a member can be restarted with its earlier version. etcd refuses to start when the cluster version is
     * higher than its own, so one member that reports a higher cluster version is enough to refuse for good.
     */
    public ProbeResult canRollBack(Probe.CanRollBack probe) throws NodeUnreachable {
        var all = new ArrayList<>(probe.others());
        all.add(probe.member());
        var unavailable = new LinkedHashMap<EtcdAccess, String>();
        var higherCluster = Optional.<String>empty();
        var listed = List.<MemberReader.Member>of();
        var healthy = new HashSet<String>();
        int responding = 0;
        int upgraded = 0;
        for (var access : all) {
            try (var member = members.open(access)) {
                var status = member.status();
                responding++;
                if (status.leaderId().isEmpty()) {
                    unavailable.put(access, access.url() + " has no leader");
                } else {
                    healthy.add(status.memberId());
                }
                if (isLaterMinor(status.version(), probe.version())) {
                    upgraded++;
                    var reported = clusterVersion(member).filter(cluster -> isLaterMinor(cluster, probe.version()));
                    if (reported.isPresent()) {
                        higherCluster = reported;
                        listed = member.members();
                    }
                }
            } catch (MemberUnreachable e) {
                unavailable.put(access, String.valueOf(e.getMessage()));
            }
        }
        var cannotStart = ", so etcd " + probe.version() + " can no longer start on this data";
        if (higherCluster.isPresent()) {
            // Only a probe that queried every member can tell which of them are down.
            var down = listed.size() > all.size()
                    ? List.<String>of()
                    : listed.stream()
                            .filter(member -> !healthy.contains(member.id()))
                            .map(MemberReader.Member::name)
                            .toList();
            return new ProbeResult.DoesNotHold(
                    "the cluster version is already " + higherCluster.get() + cannotStart
                            + (down.isEmpty()
                                    ? ""
                                    : ". These members must be healthy before you resume: " + String.join(", ", down)),
                    true);
        }
        // The leader raises the cluster version within seconds.
        if (upgraded == all.size() && unavailable.isEmpty()) {
            return new ProbeResult.DoesNotHold("every member runs the new version" + cannotStart, true);
        }
        int others = probe.others().size();
        if (responding == 0 && others > 0) {
            return new ProbeResult.DoesNotHold(
                    "no member responds, so the cluster version is unknown. Start the members, then roll back or"
                            + " resume",
                    true);
        }
        // The member itself may be down: that is what a rollback is for.
        unavailable.remove(probe.member());
        return unavailable.isEmpty() || 2 * (others - unavailable.size()) > others + 1
                ? new ProbeResult.Holds()
                : new ProbeResult.DoesNotHold(
                        "without this member the cluster has no quorum: " + String.join("; ", unavailable.values()));
    }

    /** Checks that the cluster keeps its quorum if the member stops now. */
    public ProbeResult memberCanStop(Probe.MemberCanStop probe) throws NodeUnreachable {
        var faults = new ArrayList<String>();
        int serving = 0;
        for (var other : probe.others()) {
            if (serving < probe.required()) {
                var fault = whyNotServing(other);
                fault.ifPresent(faults::add);
                serving += fault.isEmpty() ? 1 : 0;
            }
        }
        return serving >= probe.required() || whyNotServing(probe.member()).isPresent()
                ? new ProbeResult.Holds()
                : new ProbeResult.DoesNotHold(
                        "the cluster would lose its quorum without this member: " + String.join("; ", faults));
    }

    private Optional<String> whyNotServing(EtcdAccess access) throws NodeUnreachable {
        try (var member = members.open(access)) {
            return member.status().leaderId().isPresent()
                    ? Optional.empty()
                    : Optional.of(access.url() + " has no leader");
        } catch (MemberUnreachable e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isLaterMinor(String version, String other) {
        int minor = EtcdRelease.find(other).orElseThrow().minor();
        return EtcdRelease.find(version).filter(found -> found.minor() <= minor).isEmpty();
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
