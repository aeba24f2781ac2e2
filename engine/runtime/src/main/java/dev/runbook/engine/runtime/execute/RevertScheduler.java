package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.SystemdUnitAction.DesiredState;
import dev.runbook.api.action.SystemdUnitAction.SetUnitState;
import dev.runbook.api.action.UnitImpact;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.execute.UndoWork.Phase;
import dev.runbook.engine.runtime.execute.UndoWork.Position;
import dev.runbook.engine.runtime.journal.CleanupUndoFilter;
import dev.runbook.engine.runtime.journal.RevertPathAction;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.journal.WithheldAction;
import dev.runbook.engine.transport.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Turns the rollback of a finished run on one host into the forward actions of a new run. The order is that of a rollback
 * that ignores checkpoints and the commit. Each restart gets a step of its own, which has the hosts of the original restart.
 */
public final class RevertScheduler {
    private final String run;
    private final RunState state;
    private final String host;
    private final Map<Integer, Map<String, StepVerdict>> verdicts;
    private final NavigableMap<Position, UndoWork> parts = new TreeMap<>(Position.ORDER);
    private final List<String> remainingChanges = new ArrayList<>();

    /** Whether each unit is running at the current position of the revert. */
    private final Map<String, Boolean> runningUnits = new HashMap<>();

    RevertScheduler(String run, RunState state, String host) {
        this.run = run;
        this.state = state;
        this.host = host;
        verdicts = state.collectVerdicts();
        int lastKept = state.cause().isPresent() && !state.isStopped()
                ? state.findLastCheckpoint().orElse(-1)
                : Integer.MAX_VALUE;
        // A restart that was rolled back still counts, because the service has read the files of the steps that stayed.
        var steps = new TreeMap<>(state.steps());
        steps.replaceAll((_, step) -> step.withoutRestarts());
        CleanupUndoFilter.apply(steps);
        steps.replaceAll((number, step) -> number <= lastKept ? leaveOutChangesWithoutUndo(number, step) : step);
        for (var work : RollbackOrder.listWork(steps, host)) {
            if (work.position().step() <= lastKept) {
                parts.put(work.position(), work);
            }
        }
    }

    /** Returns why the engine cannot revert a finished run, or empty if it can. */
    public static Optional<String> findObstacle(String run, RunState state) {
        var hosts = state.steps().values().stream()
                .flatMap(step -> step.actions().keySet().stream())
                .distinct()
                .map(host -> new RevertScheduler(run, state, host))
                .toList();
        var unsupported =
                hosts.stream().flatMap(RevertScheduler::streamUnsupportedSteps).findFirst();
        if (unsupported.isPresent()) {
            return Optional.of(unsupported.get() + " can be undone only while its run is unfinished");
        }
        if (hosts.stream().noneMatch(RevertScheduler::hasChanges)) {
            return Optional.of("it left no change that can be undone");
        }
        return Optional.empty();
    }

    /** Describes the changes that have no undo. */
    List<String> listRemainingChanges() {
        return remainingChanges;
    }

    private StepState leaveOutChangesWithoutUndo(int number, StepState recorded) {
        var step = recorded;
        var actions = step.actionsOn(host);
        for (int index = 0; index < actions.size(); index++) {
            var action = actions.get(index);
            if (step.status(host, index).hasBegun()
                    && (action.rollbackStrategy() instanceof RollbackStrategy.UnsupportedRollback
                            || action.rollbackStrategy() instanceof RollbackStrategy.PermanentChange)) {
                if (!action.hasEffect(Effect.HasNoUndo.class)
                        || RollbackObstacle.hasChangeWithoutUndo(
                                step,
                                host,
                                verdicts.getOrDefault(number, Map.of()).get(host))) {
                    remainingChanges.add(
                            state.describeStep(number) + " cannot be undone, and stays in place: " + action.describe());
                }
                step = step.withStatus(host, index, RunState.ActionStatus.NOT_STARTED);
            }
        }
        return step;
    }

    private Stream<String> streamUnsupportedSteps() {
        return parts.entrySet().stream()
                .filter(entry -> entry.getValue().actions().undos().stream()
                        .anyMatch(undo -> !isSupported(entry.getKey().source(), undo.action())))
                .map(entry -> state.describeStep(entry.getKey().source()));
    }

    private boolean isSupported(int source, Action undo) {
        return switch (undo) {
            // The record of a change with a work path ends with its run.
            case FileAction.RestorePath _ ->
                streamActions(source, PathAction.class)
                        .allMatch(change -> change.options().workPath().isEmpty());
            case FileAction.RemoveUploadedFile(var path) -> PathAction.isStaged(path);
            case RunCommandAction command -> command.options().isPresent();
            case PluginAction plugin ->
                WithheldAction.isWithheld(plugin) || plugin.toRevert(run, "").isPresent();
            case Action _ -> undo instanceof SystemdUnitAction || undo instanceof WaitForProbeAction;
        };
    }

    /** Returns whether the run has done more on the host than restart services. */
    boolean hasChanges() {
        return parts.entrySet().stream()
                .anyMatch(entry -> entry.getValue().actions().undos().stream().anyMatch(undo -> switch (undo.action()) {
                    case FileAction.RestorePath _, PluginAction _, RunCommandAction _ -> true;
                    case Action _ ->
                        hasUnitChange(entry.getKey().source(), DesiredState.STARTED)
                                || hasUnitChange(entry.getKey().source(), DesiredState.STOPPED);
                }));
    }

    /** Returns the actions of the revert. Reads the earlier and the current state of units from the host. */
    NavigableMap<Position, List<Action>> schedule(Node node) throws NodeUnreachableException {
        var scheduled = new TreeMap<Position, List<Action>>(Position.ORDER);
        for (var entry : parts.entrySet()) {
            int source = entry.getKey().source();
            var actions = new ArrayList<Action>();
            for (var undo : entry.getValue().actions().undos()) {
                var record = ActionSequenceNumbers.nameRecord(source, undo.index());
                actions.addAll(
                        switch (undo.action()) {
                            case FileAction.RestorePath restore ->
                                List.of(new RevertPathAction(restore.path(), run, record, Optional.empty()));
                            case FileAction.RemoveUploadedFile _ -> List.<Action>of();
                            case PluginAction plugin ->
                                List.of(plugin.toRevert(run, record).orElseThrow());
                            case RunCommandAction command -> revertCommand(source, command);
                            case SystemdUnitAction.RestoreUnitState restore ->
                                revertUnit(node, entry.getKey(), restore);
                            case Action other -> List.of(other);
                        });
            }
            if (actions.stream().anyMatch(Action::changesHostState)) {
                scheduled.put(entry.getKey(), addRollbackChecks(source, actions));
            }
        }
        return scheduled;
    }

    /** Returns whether a step repeats a command that may be unable to succeed after the earlier steps of the revert. */
    boolean mayHaveLostDependency(Position position, boolean removesPaths) {
        return Objects.requireNonNull(parts.get(position)).mayHaveLostDependency(_ -> removesPaths);
    }

    /** Swaps a command and its undo. */
    private List<Action> revertCommand(int source, RunCommandAction undo) {
        var original = streamActions(source, RunCommandAction.class).findFirst().orElseThrow();
        var units = original.streamEffects(Effect.RestartsService.class)
                .map(Effect.RestartsService::unit)
                .toList();
        var effect = new RunCommandAction.CommandSideEffect.ReversibleSideEffect(original.argv(), units);
        return undo.argv().equals(RunCommandAction.NO_UNDO_COMMAND)
                ? List.of()
                : List.of(new RunCommandAction(
                        undo.argv(),
                        undo.workingDirectory(),
                        undo.deadline(),
                        effect,
                        Optional.empty(),
                        undo.options()));
    }

    /** Decides from the unit's record, as {@code rb_apply_unit_record} does, so that the plan can name the result. */
    private List<Action> revertUnit(Node node, Position position, SystemdUnitAction.RestoreUnitState restore)
            throws NodeUnreachableException {
        var unit = restore.unit();
        var record = chooseUnitRecord(node, position, restore);
        var original =
                streamActions(position.source(), SetUnitState.class).findFirst().orElseThrow();
        var wanted = switch (restore.activation().kind()) {
            case NONE -> null;
            case START -> DesiredState.STARTED;
            case RESTART -> restore.activation().required() ? DesiredState.RESTARTED : null;
            case RELOAD -> restore.activation().required() ? DesiredState.RELOADED : null;
        };
        boolean isRunning = isRunning(node, unit);
        // A unit is also down because of this run if its step failed and the rollback kept the unit's files.
        boolean isStoppedByRun = original.state() == DesiredState.STOPPED
                || (state.isStopped() && !state.finished().contains(position.source()));
        if (wasStopped(record)) {
            wanted = isRunning ? DesiredState.STOPPED : null;
        } else if (record.contains("busy") || (isRunning ? wanted == DesiredState.STARTED : !isStoppedByRun)) {
            // A unit that somebody else has stopped stays stopped.
            wanted = null;
        }
        if (wanted == null) {
            return List.of();
        }
        runningUnits.put(unit, wanted != DesiredState.STOPPED);
        var impact = wanted == original.state()
                ? original.impact()
                : new UnitImpact(List.of(), List.of(), original.impact().mustKeepRunning());
        // A deferred stop follows the undo of the step that may have installed the unit, so the unit may be gone.
        var actions = new ArrayList<Action>(List.of(
                wanted == DesiredState.STOPPED && position.phase() != Phase.UNDO
                        ? new SystemdUnitAction.StopUnit(unit)
                        : new SetUnitState(unit, wanted, impact, restore.timeout(), original.isManaged())));
        for (var line : record) {
            var other = line.replaceFirst("^running ", "");
            if (!other.equals(line) && !isRunning(node, other) && (!isRunning || wanted == DesiredState.STOPPED)) {
                actions.add(new SystemdUnitAction.StartUnit(other));
            }
        }
        return List.copyOf(actions);
    }

    /**
     * A rollback stops a unit last if a step such as a package installation has started it. The revert stops that unit first, unless a command or a check may need it. The undo of the revert then starts the unit after its files are back.
     */
    private List<String> chooseUnitRecord(Node node, Position position, SystemdUnitAction.RestoreUnitState first)
            throws NodeUnreachableException {
        var own = readUnitRecord(node, position.source(), first);
        for (var later : parts.tailMap(position, false).entrySet()) {
            for (var undo : later.getValue().actions().undos()) {
                if (wasStopped(own)
                        || undo.action() instanceof RunCommandAction
                        || undo.action() instanceof WaitForProbeAction) {
                    return own;
                }
                if (undo.action() instanceof SystemdUnitAction.RestoreUnitState restore
                        && restore.unit().equals(first.unit())) {
                    var record = readUnitRecord(node, later.getKey().source(), restore);
                    if (wasStopped(record)) {
                        return later.getKey().phase() != Phase.UNDO ? record : own;
                    }
                }
            }
        }
        return own;
    }

    /** Reads the record of a unit, and corrects it as {@code rb_apply_baseline} does. */
    private List<String> readUnitRecord(Node node, int source, SystemdUnitAction.RestoreUnitState restore)
            throws NodeUnreachableException {
        var record = new ArrayList<>(node.readRunFile(run, "unit-" + source + "-" + restore.unit())
                .orElse("busy")
                .lines()
                .toList());
        if (restore.baseline().isEmpty() || record.contains("busy")) {
            return record;
        }
        for (int step = restore.baseline().get().step(); step <= source; step++) {
            if (listActions(step).stream().allMatch(Action::changesOnlyPaths)) {
                continue;
            }
            var text = node.readRunFile(run, "running-units-" + step);
            if (text.isPresent()) {
                var running = text.get().lines().toList();
                record.removeIf(line -> line.startsWith("running ") && !running.contains(line));
                if (!running.contains("changing " + restore.unit())) {
                    record.set(0, running.contains("running " + restore.unit()) ? "running" : "stopped");
                }
                break;
            }
        }
        return record;
    }

    private static boolean wasStopped(List<String> record) {
        return record.contains("stopped") || record.contains("failed");
    }

    private boolean isRunning(Node node, String unit) throws NodeUnreachableException {
        var query = new HostQuery.SystemdUnitPropertiesQuery(unit, List.of("ActiveState"));
        if (!runningUnits.containsKey(unit)) {
            if (!(node.query(List.of(query), Duration.ofMinutes(1)).getFirst()
                    instanceof HostQueryResult.PropertyMap(var properties))) {
                throw new NodeUnreachableException(
                        "systemd did not report the state of " + unit, "check `systemctl status` on the host");
            }
            runningUnits.put(
                    unit, !List.of("inactive", "failed").contains(properties.getOrDefault("ActiveState", "inactive")));
        }
        return runningUnits.getOrDefault(unit, false);
    }

    /** A rollback of the revert repeats the original step, so it needs the health checks that followed that step. */
    private List<Action> addRollbackChecks(int source, List<Action> actions) {
        var original = listActions(source).reversed().stream()
                .filter(action -> action.direction().appliesToNormalRun())
                .takeWhile(action -> !action.changesHostState());
        var after = actions.stream()
                .filter(action -> action instanceof WaitForProbeAction wait
                        && wait.probe().isRollbackPrecondition());
        return Stream.of(
                        original.flatMap(RevertScheduler::restrictToRollback),
                        actions.stream(),
                        after.flatMap(RevertScheduler::restrictToRollback))
                .flatMap(part -> part)
                .toList();
    }

    private static Stream<Action> restrictToRollback(Action action) {
        return action instanceof WaitForProbeAction wait
                ? Stream.of(new WaitForProbeAction(wait.probe(), wait.deadline(), ActionExecutionPhase.BACKWARD))
                : Stream.empty();
    }

    private boolean hasUnitChange(int step, DesiredState wanted) {
        return streamActions(step, SetUnitState.class).anyMatch(change -> change.state() == wanted);
    }

    private <A extends Action> Stream<A> streamActions(int step, Class<A> type) {
        return listActions(step).stream().filter(type::isInstance).map(type::cast);
    }

    private List<Action> listActions(int step) {
        return state.plan().orElseThrow().steps().get(step).actionsOn(host);
    }
}
