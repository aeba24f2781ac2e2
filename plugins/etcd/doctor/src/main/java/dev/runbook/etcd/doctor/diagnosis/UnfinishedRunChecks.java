package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.doctor.evidence.HostEvidence;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;

/** Names the runs that are unfinished although they hold no lock, and the components that any run keeps stopped. */
record UnfinishedRunChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** Returns the committed runs. {@link RunLockChecks} reports those that still hold a lock. */
    List<Cause> findCauses() {
        var runs = new TreeMap<String, HostEvidence.UnfinishedRun>();
        var lockHolders = new HashSet<String>();
        for (var host : cluster.reachableHosts()) {
            var evidence = cluster.evidenceOf(host);
            evidence.unfinishedRuns().stream()
                    .filter(HostEvidence.UnfinishedRun::committed)
                    .forEach(run -> runs.put(run.id(), run));
            evidence.lock().ifPresent(lock -> lockHolders.add(lock.holder().run()));
        }
        runs.keySet().removeAll(lockHolders);
        return runs.values().stream().map(this::describe).toList();
    }

    /** Returns whether a cause only says that a held component is missing or stopped. Its advice would not work. */
    boolean isExplainedByHold(Cause cause) {
        return (cause.kind() == CauseKind.NOT_CONFIGURED || cause.kind() == CauseKind.COMPONENT_STOPPED)
                && cluster.reachableHosts().stream()
                        .filter(host -> cause.hosts().contains(host.host()))
                        .flatMap(host -> cluster.evidenceOf(host).unfinishedRuns().stream())
                        .anyMatch(run -> run.committed() && run.heldComponents().contains(cause.component()));
    }

    /** Returns one sentence for each component that a run keeps stopped. */
    List<String> describeHeldComponents(String id) {
        var hostsByComponent = new TreeMap<String, List<String>>();
        for (var host : cluster.reachableHosts()) {
            for (var run : cluster.evidenceOf(host).unfinishedRuns()) {
                for (var component : run.id().equals(id) ? run.heldComponents() : List.<String>of()) {
                    hostsByComponent
                            .computeIfAbsent(component, _ -> new ArrayList<>())
                            .add(host.host());
                }
            }
        }
        var lines = new ArrayList<String>();
        hostsByComponent.forEach((component, hosts) ->
                lines.add("The run keeps " + component + " stopped on " + String.join(", ", hosts) + "."));
        return lines;
    }

    private Cause describe(HostEvidence.UnfinishedRun run) {
        var hosts = ClusterView.toNames(cluster.reachableHosts().stream()
                .filter(host -> cluster.evidenceOf(host).unfinishedRuns().stream()
                        .anyMatch(other -> other.id().equals(run.id())))
                .toList());
        var options = run.hasLocalJournal() ? List.<String>of() : List.of("--from-node", hosts.getFirst());
        var held = describeHeldComponents(run.id());
        var cause = Cause.onHosts(
                CauseKind.UNFINISHED_RUN,
                hosts,
                "run " + run.id() + " passed its commit step, but did not finish",
                held,
                new NextStep(
                        "Fix the other causes, if there are any, and then finish the run.",
                        List.of(commands.formatSubcommand(List.of("resume", run.id()), options)),
                        "the remaining steps of the run's plan"),
                new NextStep(
                        "If the API servers cannot work with the result of the run, revert the run. The revert shows its plan first.",
                        List.of(commands.formatSubcommand(List.of("revert", run.id()), options)),
                        "the revert of a restore stops the control plane, and loses every write since that restore"));
        return held.isEmpty() ? cause.asWarning() : cause;
    }
}
