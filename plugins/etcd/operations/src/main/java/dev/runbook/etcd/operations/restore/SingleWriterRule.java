package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.UnfulfilledRequestException;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.lifecycle.StopApiServerStep;
import dev.runbook.etcd.cluster.model.AcceptedProblem;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader.SnapshotReadResult.ValidSnapshot;
import dev.runbook.etcd.cluster.snapshot.SnapshotValueReader;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.operations.restore.SingleWriterProbe.Compared;
import dev.runbook.etcd.operations.restore.SingleWriterProbe.Finding;
import dev.runbook.etcd.operations.restore.SingleWriterProbe.NotCompared;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Refuses a restore that lets a pod run twice on a volume for one writer, and repeats that check directly before the
 * API servers stop. As a rule of the plan, it also covers the runbooks that users have written.
 */
public final class SingleWriterRule implements PlanRule {
    private static final Duration DEADLINE = Duration.ofMinutes(5);

    record Comparison(RestoredVolumes snapshot, Finding finding) {}

    /** Has an entry for each snapshot of the run and each {@code --etcd-prefix} with volume claims. */
    record Comparisons(List<Comparison> all) implements PluginFacts {}

    static Facts gather(Facts facts, Set<Path> snapshots, FactSources sources) throws UnfulfilledRequestException {
        if (sources.simulated() || snapshots.isEmpty()) {
            return facts;
        }
        var cluster = ClusterFacts.from(facts);
        var prefixes = new TreeSet<String>();
        cluster.hosts()
                .values()
                .forEach(host -> ApiServerFacts.of(host).ifPresent(server -> prefixes.add(server.keyPrefix())));
        if (prefixes.isEmpty()) {
            prefixes.add("/registry/");
        }
        var all = new ArrayList<Comparison>();
        try {
            for (var path : snapshots) {
                for (var prefix : prefixes) {
                    var volumes = readSnapshot(path, prefix, sources).filter(found -> !found.hasNoClaims());
                    if (volumes.isPresent()) {
                        all.add(new Comparison(volumes.get(), observe(cluster, volumes.get(), sources.fleet())));
                    }
                }
            }
        } catch (NodeUnreachableException e) {
            throw new UnfulfilledRequestException(
                    Problem.onCommandLine(
                            "unreadable",
                            "cannot compare the pods of the snapshot with the cluster: " + e.getMessage(),
                            "check the connections to the hosts, and repeat the command"),
                    e);
        }
        return facts.with(new Comparisons(all));
    }

    /** Returns empty if the snapshot is invalid, which the restore step reports, or if it has all writes of the members. */
    private static Optional<RestoredVolumes> readSnapshot(Path path, String prefix, FactSources sources)
            throws NodeUnreachableException {
        var reader = CachingSnapshotReader.of(sources.files());
        if (!(reader.read(path) instanceof ValidSnapshot(var snapshot))) {
            return Optional.empty();
        }
        var onHost = reader.findOnHost(path).filter(file -> file.contents().isPresent());
        // If a member is ahead or has a leader, the restore downloads such a snapshot and is planned again.
        if (onHost.isPresent()
                && (onHost.get().findOutline().isEmpty()
                        || !sources.fleet().nodes().containsKey(onHost.get().host()))) {
            return Optional.empty();
        }
        try {
            var values = onHost.isPresent()
                    ? onHost.get().openValues(sources.fleet().node(onHost.get().host()))
                    : SnapshotValueReader.LOCAL;
            return Optional.of(RestoredVolumes.read(reader.readKeyNames(path), values, prefix));
        } catch (InvalidSnapshotException | CorruptPageException unread) {
            // With --no-download, only the manifest is known.
            return Optional.of(RestoredVolumes.ofUnreadSnapshot(prefix, snapshot.revision()));
        }
    }

    /** Prefers a host whose API server accepts writes, and otherwise reads the newest member. */
    private static Finding observe(ClusterFacts cluster, RestoredVolumes snapshot, NodeSet fleet)
            throws NodeUnreachableException {
        var newest = cluster.hosts().values().stream()
                .filter(host -> host.memberStatus().isPresent()
                        && !cluster.findCurrent().isObsolete(host.host()))
                .max(Comparator.comparing((HostFacts host) ->
                                host.findMemberStatusIfLeaderKnown().isPresent())
                        .thenComparingLong(
                                host -> host.memberStatus().orElseThrow().revision()));
        if (newest.isEmpty()) {
            return new NotCompared("no etcd member responds", false);
        }
        var found = SingleWriterProbe.compare(
                fleet.node(newest.get().host()),
                newest.get().member().orElseThrow().access(),
                snapshot);
        // The probe before the stop reports a failed read, if the API still answers then.
        if (!(found instanceof Compared(var pods, var acceptsWrites)) || pods.isEmpty() || !acceptsWrites) {
            return found;
        }
        boolean hasServer = false;
        for (var host : cluster.hosts().values()) {
            var probe = SingleWriterProbe.of(host, snapshot);
            hasServer |= probe.isPresent();
            if (probe.isPresent() && probe.get().answers(fleet.node(host.host()))) {
                return found;
            }
        }
        // An API server outside the inventory shows that it writes by renewing its lease.
        return new Compared(
                pods,
                !hasServer
                        && !newest.get()
                                .memberStatus()
                                .orElseThrow()
                                .apiServers()
                                .isEmpty());
    }

    @Override
    public StepPlan adjustActions(
            StepType<?> type, Record parameters, StepPlan.PlannedActions planned, StepContext general) {
        var comparisons =
                general.facts().find(Comparisons.class).map(Comparisons::all).orElse(List.of());
        boolean isAccepted = general.isStateFlagSetByEarlierStep(new AcceptedProblem(SingleWriterProbe.CODE));
        if (type instanceof StopApiServerStep && !isAccepted && !comparisons.isEmpty()) {
            var host = ControlPlaneContext.of(general).facts();
            var actions = new ArrayList<Action>();
            for (var each : comparisons) {
                SingleWriterProbe.of(host, each.snapshot())
                        .ifPresent(probe ->
                                actions.add(new WaitForProbeAction(probe, DEADLINE, ActionExecutionPhase.FORWARD)));
            }
            actions.addAll(planned.actions());
            return planned.withActions(actions);
        }
        if (!type.hasRole(ControlPlaneRoles.RESTORES_DATA) || !general.isFirstHost()) {
            return planned;
        }
        var problems = new ArrayList<>(planned.warnings());
        comparisons.forEach(each -> describe(each, isAccepted).ifPresent(problems::add));
        return problems.stream().anyMatch(Problem::isError)
                ? new StepPlan.PlanningFailure(
                        problems.stream().filter(Problem::isError).toList())
                : new StepPlan.PlannedActions(
                        planned.actions(),
                        planned.outputs(),
                        planned.notes(),
                        planned.diffs(),
                        problems,
                        planned.commits(),
                        planned.question(),
                        planned.routineNote());
    }

    private static Optional<Problem> describe(Comparison comparison, boolean isAccepted) {
        var code = SingleWriterProbe.CODE;
        var advice = "if you can, stop those containers on their nodes before the API is available again. Check their"
                + " data after the restore";
        return switch (comparison.finding()) {
            case Compared(var pods, var _) when pods.isEmpty() -> Optional.empty();
            case Compared(var pods, var acceptsWrites)
            when acceptsWrites && !isAccepted ->
                Optional.of(Problem.onCommandLine(
                        code, SingleWriterProbe.describeDanger(pods), SingleWriterProbe.advise(pods)));
            case Compared(var pods, var _) ->
                Optional.of(Problem.onCommandLine(code, SingleWriterProbe.describeDanger(pods), advice)
                        .asWarning());
            case NotCompared(var reason, var _) ->
                Optional.of(Problem.onCommandLine(
                                code,
                                "the current pods are unknown, because " + reason + ". "
                                        + comparison.snapshot().describeWriters(),
                                advice)
                        .asWarning());
        };
    }
}
