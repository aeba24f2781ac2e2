package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.datadir.DataConflict;
import dev.runbook.etcd.cluster.facts.AutoCompaction;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.DatabaseSize;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.core.config.startup.BackendQuota;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the alarms and the size of the database. */
record DatabaseChecks(ClusterView cluster, ShellCommandBuilder commands) {
    private static final double NEARLY_FULL_RATIO = 0.8;

    /** The default of --max-request-bytes. etcd raises NOSPACE if a request would not fit in the quota. */
    private static final long MAX_REQUEST_BYTES = 1_572_864;

    /** The ratio of used pages below which the maintain runbook defragments a member. */
    private static final double FRAGMENTED_RATIO = 0.6;

    private static final String DEFRAGMENTATION_COST =
            "each member pauses while it is defragmented; old revisions are discarded, but no key is lost";

    List<Cause> findCauses() {
        if (!cluster.alarms().isEmpty() && cluster.alarms().stream().allMatch(this::isStale)) {
            return List.of(describeStaleAlarms());
        }
        var causes = new ArrayList<Cause>();
        var corruptions = cluster.alarms().stream()
                .filter(alarm -> !EtcdAlarms.isNoSpace(alarm))
                .toList();
        var members = cluster.evidence().members();
        if (!corruptions.isEmpty() || (members.hasDiverged() && cluster.hasQuorum())) {
            causes.add(describeCorruption(corruptions, members));
        } else if (!members.failures().isEmpty()) {
            causes.add(Cause.inCluster(
                            CauseKind.MEMBER_DATA_DIFFERS,
                            "the members' data could not be compared",
                            members.failures(),
                            NextStep.createManualStep("Run doctor again when the load is lower."))
                    .asWarning());
        }
        findFullestMember().flatMap(this::checkSize).map(this::addCompactionGap).ifPresent(causes::add);
        return List.copyOf(causes);
    }

    /** Returns whether a second observation contradicts an alarm. etcd never clears an alarm by itself. */
    private boolean isStale(String alarm) {
        if (EtcdAlarms.isNoSpace(alarm)) {
            return cluster.healthyHosts().stream()
                    .allMatch(host -> databaseSizeOf(host).size() + MAX_REQUEST_BYTES
                            < NEARLY_FULL_RATIO * (double) backendQuotaOf(host));
        }
        return namesNoMember(alarm)
                && cluster.listAgreeingMajority().size() == cluster.members().size();
    }

    private boolean namesNoMember(String alarm) {
        return cluster.members().stream().noneMatch(entry -> entry.id().equals(EtcdAlarms.parseMemberId(alarm)));
    }

    private Cause describeStaleAlarms() {
        var evidence = new ArrayList<String>();
        for (var alarm : cluster.alarms()) {
            evidence.add("The alarm " + alarm
                    + (namesNoMember(alarm) ? " names a member that is no longer in the cluster" : " is active")
                    + (EtcdAlarms.isNoSpace(alarm)
                            ? ", and no responding member is close to its quota."
                            : ", and all members have the same hash."));
        }
        var fullest = findFullestMember().orElseThrow();
        evidence.add(describeSize(fullest));
        return Cause.inCluster(
                CauseKind.STALE_ALARM,
                "a stale alarm blocks writes",
                evidence,
                NextStep.createHarmlessStep(
                        "Disarm the alarm. A member whose database is full raises the alarm again.",
                        commands.formatEtcdctl(fullest, "alarm", "disarm")));
    }

    private Optional<HostFacts> findFullestMember() {
        return cluster.healthyHosts().stream()
                .max(Comparator.comparingDouble(
                        host -> (double) databaseSizeOf(host).size() / backendQuotaOf(host)));
    }

    private static String describeSize(HostFacts host) {
        var size = databaseSizeOf(host);
        return "The database on " + host.host() + " has " + ByteSizeFormatter.format(size.size())
                + ", of which " + ByteSizeFormatter.format(size.inUse()) + " is in use. The quota is "
                + ByteSizeFormatter.format(backendQuotaOf(host)) + ".";
    }

    private static DatabaseSize databaseSizeOf(HostFacts host) {
        return host.memberStatus()
                .flatMap(MemberStatusResult.ReachableMemberStatus::database)
                .orElse(new DatabaseSize(0, 0));
    }

    private static long backendQuotaOf(HostFacts host) {
        return BackendQuota.parseQuotaBytes(
                        host.member().map(member -> member.flags().get("quota-backend-bytes")))
                .orElse(Long.MAX_VALUE);
    }

    private Optional<Cause> checkSize(HostFacts fullest) {
        var size = databaseSizeOf(fullest);
        long quota = backendQuotaOf(fullest);
        long largest = cluster.facts().largestQuotaBytes();
        var figures = describeSize(fullest)
                + (quota < largest
                        ? " Another member has a quota of " + ByteSizeFormatter.format(largest)
                                + ", but the smallest quota limits the whole cluster."
                        : "");
        if (cluster.alarms().stream().anyMatch(alarm -> EtcdAlarms.isNoSpace(alarm) && !isStale(alarm))) {
            return Optional.of(describeFullDatabase(figures, size, quota));
        }
        if (size.size() <= NEARLY_FULL_RATIO * (double) quota) {
            return Optional.empty();
        }
        var summary = "the database is close to its quota";
        var cause = size.inUse() < FRAGMENTED_RATIO * (double) size.size()
                ? Cause.inCluster(
                        CauseKind.DATABASE_FULL,
                        summary,
                        List.of(figures),
                        new NextStep(
                                "Defragment the members.",
                                List.of(commands.formatApply("maintain")),
                                DEFRAGMENTATION_COST))
                : Cause.inCluster(CauseKind.DATABASE_FULL, summary, List.of(figures), buildCompactionStep())
                        .withAlternative(
                                buildQuotaStep("If the current keys need the space, raise the quota.", size, quota));
        return Optional.of(cause.asWarning());
    }

    /** Names the setting without which the database fills again after the repair. */
    private Cause addCompactionGap(Cause cause) {
        var gap = AutoCompaction.of(cluster.facts()).describeGap();
        if (gap.isEmpty()) {
            return cause;
        }
        var evidence = new ArrayList<>(cause.evidence());
        evidence.add(Character.toUpperCase(gap.get().charAt(0)) + gap.get().substring(1) + ".");
        return cause.withExplanation(cause.kind(), cause.summary(), evidence);
    }

    private Cause describeFullDatabase(String figures, DatabaseSize size, long quota) {
        var live = cluster.evidence().liveData();
        if (live.isEmpty()) {
            return Cause.inCluster(
                    CauseKind.DATABASE_FULL,
                    "the database has reached its quota (alarm NOSPACE)",
                    List.of(figures, "The size of the current keys could not be measured."),
                    buildCompactionStep());
        }
        var evidence = List.of(
                figures,
                "The current keys use about "
                        + ByteSizeFormatter.format(live.get().bytes())
                        + (live.get().largestPrefix().isEmpty()
                                ? ""
                                : ", of which "
                                        + ByteSizeFormatter.format(live.get().largestPrefixBytes()) + " is under "
                                        + live.get().largestPrefix())
                        + ".");
        // In the worst case, a value occupies twice its size in database pages.
        return 2 * live.get().bytes() < quota
                ? Cause.inCluster(
                        CauseKind.DATABASE_FULL,
                        "old revisions have filled the database (alarm NOSPACE)",
                        Stream.concat(evidence.stream(), describeLongRetention().stream())
                                .toList(),
                        buildCompactionStep())
                : Cause.inCluster(
                        CauseKind.DATABASE_FULL,
                        "the current keys have filled the database (alarm NOSPACE)",
                        evidence,
                        buildQuotaStep("Raise the quota, compact the history, and clear the alarm.", size, quota));
    }

    private Optional<String> describeLongRetention() {
        return AutoCompaction.of(cluster.facts()) == AutoCompaction.BY_MEMBERS
                ? Optional.of("Auto-compaction keeps more history than fits into the quota. To keep the database from"
                        + " filling again, lower --auto-compaction-retention, or raise the quota.")
                : Optional.empty();
    }

    private NextStep buildCompactionStep() {
        var command = cluster.hostsThatMayBeDown().isEmpty()
                ? commands.formatApply("make-room")
                : commands.formatApply("make-room", "allow=member-unavailable");
        return new NextStep("Compact the history and defragment the members.", List.of(command), DEFRAGMENTATION_COST);
    }

    private NextStep buildQuotaStep(String description, DatabaseSize size, long quota) {
        // make-room sets one quota on all members, and refuses to lower any of them.
        long larger = Math.max(
                Math.min(2 * Math.max(quota, size.inUse()), BackendQuota.RECOMMENDED_MAXIMUM),
                cluster.facts().largestQuotaBytes());
        if (larger <= quota) {
            return new NextStep(
                    "The quota is already at the recommended maximum. The plan of make-room shows which objects use"
                            + " the most space, and how to delete them.",
                    List.of(commands.formatApply("make-room")),
                    DEFRAGMENTATION_COST);
        }
        return new NextStep(
                description,
                List.of(commands.formatApply("make-room", "quota_mib=" + Math.ceilDiv(larger, 1 << 20))),
                "the members restart one at a time; old revisions are discarded, but no key is lost");
    }

    /** Blames a member by its hash if possible, because a corrupt leader can name a healthy member in the alarm. */
    private Cause describeCorruption(List<String> alarms, MemberComparison members) {
        var kind = alarms.isEmpty() ? CauseKind.MEMBER_DATA_DIFFERS : CauseKind.CORRUPT_ALARM;
        var evidence = new ArrayList<>(members.describe());
        if (!alarms.isEmpty()) {
            evidence.add("The " + EtcdAlarms.describe(alarms) + ".");
        }
        var majority = cluster.listAgreeingMajority();
        var blamed = cluster.etcdHosts().stream()
                .filter(host -> members.hasDiverged()
                        ? members.members().containsKey(host.host()) && !majority.contains(host.host())
                        : cluster.findEntry(host)
                                .filter(entry -> alarms.equals(List.of("CORRUPT " + entry.id())))
                                .isPresent())
                .findFirst();
        var others = majority.stream()
                .filter(host -> !blamed.map(HostFacts::host).equals(Optional.of(host)))
                .toList();
        if (blamed.isEmpty() || others.size() < cluster.quorumSize()) {
            return Cause.inCluster(
                    kind,
                    "the members have different data, and it is unknown which member is right",
                    evidence,
                    NextStep.createInspectionStep(
                            "Compare the members. Replace each member whose data is wrong, then disarm any alarm.",
                            commands.formatEtcdctl(
                                    cluster.healthyHosts().getFirst(), "endpoint", "hashkv", "--cluster")));
        }
        var member = "member=" + blamed.get().host();
        var sequence = new ArrayList<>(List.of(
                commands.formatApply("remove-member", member),
                commands.formatApply("rejoin", member, "allow=" + DataConflict.CODE)));
        if (!alarms.isEmpty()) {
            sequence.add(1, commands.formatEtcdctl(cluster.facts().of(others.getFirst()), "alarm", "disarm"));
        }
        var premises = List.of(PremiseBuilder.buildDifferentData(blamed.get(), members.hasDiverged()));
        var steps = new ArrayList<>(List.of(new NextStep(
                        "To keep the data of the other members, remove this member and rejoin it.",
                        sequence,
                        "keys that only this member has are lost, but its old files are kept")
                .withDataLoss(premises)));
        // Members that restarted without data also agree with each other, so the minority may have the right data.
        if (members.isAhead(blamed.get().host(), others.getFirst())) {
            steps.addFirst(new MemberStateChecks(cluster, commands, blamed.get())
                    .buildKeepDataStep()
                    .withDataLoss(premises));
        }
        var summary = "the member's data differs from the data of the other members";
        return Cause.onHost(kind, blamed.get(), summary, evidence, steps.toArray(NextStep[]::new));
    }
}
