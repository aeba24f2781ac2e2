package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.doctor.evidence.HostEvidence.HeldLock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the locks that runs hold on the hosts. */
record RunLockChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** The rollback itself finds out whether a member has run on restored data, and asks before it continues. */
    private static final String ROLLBACK_COST = "the hosts get their original data back; if etcd has run on restored"
            + " data, the writes since the restore leave the cluster, and the rollback retains and names that data";

    private Map<String, List<HostFacts>> groupLockedHostsByRun() {
        return cluster.reachableHosts().stream()
                .filter(host -> cluster.evidenceOf(host).lock().isPresent())
                .collect(Collectors.groupingBy(
                        host -> lockOnHost(host).holder().run(), TreeMap::new, Collectors.toList()));
    }

    private HeldLock lockOnHost(HostFacts host) {
        return cluster.evidenceOf(host).lock().orElseThrow();
    }

    private boolean isActive(List<HostFacts> locked) {
        return locked.stream().anyMatch(host -> lockOnHost(host).connected());
    }

    /**
     * Returns whether a host affected by the given cause is locked by a run that may have made changes, or was left by one. A run may have
     * made changes once it has stored its plan.
     */
    boolean mayHaveCaused(Cause cause) {
        return Stream.concat(
                        groupLockedHostsByRun().values().stream()
                                .flatMap(List::stream)
                                .filter(host -> lockOnHost(host).runbook().isPresent()),
                        groupHostsByAbandonedRun().values().stream().flatMap(List::stream))
                .anyMatch(host -> cause.hosts().isEmpty() || cause.hosts().contains(host.host()));
    }

    /**
     * Reports the unfinished runs as root causes. An active run, such as a scheduled backup, is reported only if
     * services are down.
     */
    List<Cause> findCauses(boolean servicesAreDown) {
        var causes = new ArrayList<Cause>();
        groupLockedHostsByRun().values().stream()
                .filter(locked -> servicesAreDown || !isActive(locked))
                .forEach(locked ->
                        causes.add(isActive(locked) ? describeActiveRun(locked) : describeUnfinishedRun(locked)));
        groupHostsByAbandonedRun().forEach((run, hosts) -> causes.add(describeAbandonedRun(run, hosts)));
        return causes;
    }

    private Map<String, List<HostFacts>> groupHostsByAbandonedRun() {
        var hosts = new TreeMap<String, List<HostFacts>>();
        for (var host : cluster.reachableHosts()) {
            RecoverySource.findDataOfAbandonedRun(host)
                    .flatMap(MemberDataOnDisk.DataCopy::abandonedRun)
                    .ifPresent(run ->
                            hosts.computeIfAbsent(run, _ -> new ArrayList<>()).add(host));
        }
        return hosts;
    }

    private Cause describeAbandonedRun(String run, List<HostFacts> hosts) {
        var first = hosts.getFirst();
        var data = RecoverySource.findDataOfAbandonedRun(first).orElseThrow();
        var summary = "run " + run + " replaced the data and did not finish, and its locks were released";
        var evidence = List.of("The data from before the run is in " + data.folder() + ".");
        var command = commands.formatSubcommand(List.of("rollback", run), List.of("--from-node", first.host()));
        var step = new NextStep("Roll the run back.", List.of(command), ROLLBACK_COST);
        return Cause.onHosts(CauseKind.UNFINISHED_RUN, ClusterView.toNames(hosts), summary, evidence, step);
    }

    List<String> listNotes() {
        return groupLockedHostsByRun().entrySet().stream()
                .filter(run -> isActive(run.getValue()))
                .map(run -> "Run " + run.getKey() + " of "
                        + lockOnHost(run.getValue().getFirst()).holder().owner() + " is in progress.")
                .toList();
    }

    private static List<String> describeLock(HeldLock lock) {
        return List.of(lock.holder().owner() + " locked the hosts at "
                + lock.holder().since().truncatedTo(ChronoUnit.SECONDS)
                + lock.runbook().map(name -> " for \"" + name + "\"").orElse("") + ".");
    }

    private Cause describeActiveRun(List<HostFacts> locked) {
        var lock = lockOnHost(locked.getFirst());
        var recovery = describeUnfinishedRun(locked).steps().getFirst();
        return Cause.onHosts(
                CauseKind.RUN_IN_PROGRESS,
                ClusterView.toNames(locked),
                "run " + lock.holder().run() + " is in progress, and may have stopped services on purpose",
                describeLock(lock),
                NextStep.createManualStep("Wait until the run has finished, then run doctor again."),
                recovery.withPrefix("Do this only if that process no longer exists."));
    }

    private Cause describeUnfinishedRun(List<HostFacts> locked) {
        var withPlan = locked.stream()
                .filter(host -> lockOnHost(host).runbook().isPresent())
                .findFirst();
        var lock = lockOnHost(withPlan.orElse(locked.getFirst()));
        var run = lock.holder().run();
        var options = lock.hasLocalJournal() || withPlan.isEmpty()
                ? List.<String>of()
                : List.of("--from-node", withPlan.get().host());
        var resume = List.of(commands.formatSubcommand(List.of("resume", run), options));
        var hosts = ClusterView.toNames(locked);
        var summary = "run " + run + " did not finish, and still holds the locks";
        var evidence = new ArrayList<>(describeLock(lock));
        evidence.addAll(new UnfinishedRunChecks(cluster, commands).describeHeldComponents(run));
        var cause = Cause.onHosts(CauseKind.UNFINISHED_RUN, hosts, summary, evidence);
        if (withPlan.isEmpty()) {
            return cause.withAlternative(NextStep.createHarmlessStep(
                    "Release the locks. The run stopped before it changed anything.",
                    commands.formatSubcommand(List.of("unlock"), hosts)));
        }
        var cost = "the remaining steps of the run's plan";
        if (locked.stream().anyMatch(host -> lockOnHost(host).committed())) {
            return cause.withAlternative(
                    new NextStep("Finish the run, which has passed its commit step.", resume, cost));
        }
        var rollback = new NextStep(
                "Roll the run back.",
                List.of(commands.formatSubcommand(List.of("rollback", run), options)),
                "services that the run has changed may restart; " + ROLLBACK_COST);
        var recoverable = cause.withAlternative(rollback)
                .withAlternative(new NextStep(
                        "If the run should still take effect, or if clients already use its restored data, finish it.",
                        resume,
                        cost));
        var changed = locked.stream()
                .filter(host -> cluster.etcdHosts().contains(host) && cluster.hasLostData(host))
                .toList();
        return changed.isEmpty() ? recoverable : recoverable.withAlternative(buildGiveUpStep(changed));
    }

    /**
     * A rollback waits for the original members. If somebody has replaced the data of a member by hand, that wait never
     * ends, and the locks block every runbook that could repair the member.
     */
    private NextStep buildGiveUpStep(List<HostFacts> changed) {
        return new NextStep(
                "Only if the rollback has failed on " + String.join(", ", ClusterView.toNames(changed))
                        + ", where the member's data is missing or has been replaced: give up the run, and run doctor"
                        + " again.",
                List.of(commands.formatSubcommand(List.of("unlock"), List.of("--force"))),
                "the changes that the rollback has not undone stay on the hosts");
    }
}
