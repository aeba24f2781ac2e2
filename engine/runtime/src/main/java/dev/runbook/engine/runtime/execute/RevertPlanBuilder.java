package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.execute.UndoWork.Position;
import dev.runbook.engine.runtime.journal.MarkRevertedAction;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the plan of a new run that takes back a finished run on the given hosts. Changes nothing.
 *
 * @param run the ID of the finished run
 */
public record RevertPlanBuilder(NodeSet fleet, String run, RunState state) {

    /** Marks a step that takes back a concealed change, so that the revert of the revert has no diff either. */
    private static final StepExecutionRole CONCEALED = new StepExecutionRole("CONCEALED");

    /** Marks the first step of a revert that leaves the changes of a command in place. */
    private static final StepExecutionRole PARTIAL_REVERT = new StepExecutionRole("PARTIAL_REVERT");

    private record HostRevert(Map<Position, HostPlan> steps, Set<Position> mayFail, List<Problem> problems) {}

    /** Returns whether a run is a revert that cannot take back the changes of a command. */
    public static boolean isPartialRevert(List<RunEvent> events) {
        return events.stream()
                .anyMatch(event -> event instanceof RunEvent.StepIntended step
                        && step.roles().contains(PARTIAL_REVERT));
    }

    public Planner.PlanningResult build(RunIdentity identity, Facts facts) {
        var problems = new ArrayList<Problem>();
        var merged = new TreeMap<Position, SequencedMap<String, HostPlan>>(Position.ORDER);
        var marks = new LinkedHashMap<String, HostPlan>();
        var mayFail = new HashSet<Position>();
        NodeSet.runInParallel(fleet.nodes().keySet(), host -> planHost(host, identity))
                .forEach((host, revert) -> {
                    if (!revert.steps().isEmpty()) {
                        marks.put(host, new HostPlan(List.of(createMark(host, identity)), List.of(), List.of()));
                    }
                    problems.addAll(revert.problems());
                    mayFail.addAll(revert.mayFail());
                    revert.steps()
                            .forEach((position, plan) -> merged.computeIfAbsent(position, _ -> new LinkedHashMap<>())
                                    .put(host, plan));
                });
        if (problems.stream().anyMatch(Problem::isError)) {
            return new Planner.PlanningResult.RejectedPlan(problems);
        }
        boolean isPartial =
                fleet.nodes().keySet().stream().anyMatch(host -> RollbackObstacle.hasChangeWithoutUndo(state, host));
        if (isPartial && marks.isEmpty()) {
            problems.add(Problem.onCommandLine(
                    "not-reverted",
                    "only the changes of commands without an undo remain of run " + run + " on these hosts",
                    "take those changes back by hand"));
            return new Planner.PlanningResult.RejectedPlan(problems);
        }
        var steps = new ArrayList<PlannedStep>();
        if (!marks.isEmpty()) {
            steps.add(createMarkStep(marks, isPartial));
        }
        merged.forEach((position, hosts) -> {
            var source = state.plan().orElseThrow().steps().get(position.source());
            var name = (position.phase() == UndoWork.Phase.RESTART ? "After the revert: " : "Revert: ") + source.name();
            boolean isConcealed =
                    source.roles().contains(CONCEALED) || source.streamActions().anyMatch(Action::isConcealed);
            hosts.replaceAll((_, plan) -> plan.withoutDiffsOf(_ -> isConcealed));
            var roles = new HashSet<StepExecutionRole>(isConcealed ? Set.of(CONCEALED) : Set.of());
            if (mayFail.contains(position)) {
                roles.add(StepExecutionRole.CONTINUES_AFTER_FAILURE);
            }
            var task = source.location().map(location -> new TaskOrigin(name, location));
            steps.add(new PlannedStep(
                    steps.size(),
                    name,
                    source.type(),
                    roles,
                    hosts,
                    false,
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    task));
        });
        return new Planner.PlanningResult.SuccessfulPlan(
                new Plan(identity, "Revert of run " + run, steps, facts, problems));
    }

    private static PlannedStep createMarkStep(SequencedMap<String, HostPlan> hosts, boolean isPartial) {
        return new PlannedStep(
                0, "Record the revert", "revert", isPartial ? Set.of(PARTIAL_REVERT) : Set.of(), hosts, false, true);
    }

    private Action createMark(String host, RunIdentity identity) {
        return new MarkRevertedAction(
                fleet.node(host).hasPersistentLockAndJournal()
                        ? run
                        : identity.artifacts().resolveSibling(run).toString(),
                identity.id(),
                true);
    }

    private HostRevert planHost(String host, RunIdentity identity) {
        var node = fleet.node(host);
        var later = new LaterRunGuard(fleet, run, state);
        var steps = new HashMap<Position, HostPlan>();
        var mayFail = new HashSet<Position>();
        var problems = new ArrayList<Problem>();
        try {
            var recorded = node.hasPersistentLockAndJournal()
                    ? NodeJournalReconciler.adoptRecordedResults(state, host, node.readJournal(run))
                    : state;
            var scheduler = new RevertScheduler(run, recorded, host);
            scheduler
                    .listRemainingChanges()
                    .forEach(change -> problems.add(
                            Problem.onHost(host, "not-reverted", change, "").asWarning()));
            var mark = RevertCheck.run(node, Stream.of(createMark(host, identity))).conflicts().stream()
                    .findFirst()
                    .orElse(null);
            if (mark != null) {
                problems.add(
                        mark.key().equals("unfinished")
                                ? Problem.onHost(
                                        host, "not-reverted", mark.message(), "resume that run, or roll it back")
                                : Problem.onHost(
                                                host, "not-reverted", mark.message() + ", so this host is left out", "")
                                        .asWarning());
            } else if (scheduler.hasChanges()) {
                if (state.plan().orElseThrow().isWithheldFor(host)
                        || !node.listRuns().contains(run)) {
                    throw new IOException("the files of the run are no longer on this host");
                }
                var scheduled = scheduler.schedule(node);
                if (recorded.hasRunCommand()) {
                    scheduled.replaceAll((_, actions) ->
                            actions.stream().map(Action::retainingData).toList());
                }
                for (var command : BackgroundCommand.listIn(recorded)) {
                    if (command.host().equals(host) && command.mayStillRun(node, run)) {
                        var hint = "end the command or wait for it, because it can write to the restored files";
                        problems.add(Problem.onHost(host, "not-reverted", command.describe(), hint)
                                .asWarning());
                    }
                }
                var check = RevertCheck.run(node, scheduled.values().stream().flatMap(List::stream));
                scheduled.forEach((position, actions) -> {
                    steps.put(position, check.describe(actions));
                    if (scheduler.mayHaveLostDependency(position, check.removesPaths())) {
                        mayFail.add(position);
                    }
                });
                for (var conflict : check.conflicts()) {
                    var paths = Stream.concat(
                            Stream.of(conflict.key()), conflict.action().streamAffectedPaths());
                    var other = later.findLastRunThatChanged(paths.toList(), host);
                    problems.add(Problem.onHost(
                            host,
                            "changed-since-run",
                            conflict.message() + " after run " + run
                                    + other.map(", by run %s"::formatted).orElse(""),
                            other.map(laterRun -> "run "
                                                    + SuggestedCommand.of("revert", laterRun)
                                                            .inBackticks() + " first")
                                            .orElse(
                                                    "take that change back by hand, for example by moving a new file elsewhere or removing a new package")
                                    + ", or leave out the host with --limit"));
                }
            }
        } catch (NodeUnreachableException e) {
            problems.add(Problem.onHost(host, "unreachable", e.formatMessageWithoutHost(host), e.advice()));
        } catch (IOException e) {
            problems.add(Problem.onHost(
                    host,
                    "not-reverted",
                    "cannot revert run " + run + ": " + e.getMessage(),
                    "leave out the host with --limit, or apply a runbook that describes the earlier state"));
        }
        return new HostRevert(steps, mayFail, problems);
    }
}
