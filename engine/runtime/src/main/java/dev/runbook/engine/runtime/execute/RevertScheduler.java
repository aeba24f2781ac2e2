package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.CommandOptions;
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
import dev.runbook.api.action.UnitActivation;
import dev.runbook.api.action.UnitImpact;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.DeferredRestartSelector.StepUndo;
import dev.runbook.engine.runtime.execute.StepRollbackActions.UndoAction;
import dev.runbook.engine.runtime.journal.FailureLog;
import dev.runbook.engine.runtime.journal.RestartDuty;
import dev.runbook.engine.runtime.journal.RevertPathAction;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.journal.WithheldAction;
import dev.runbook.engine.runtime.plan.RollbackRestartScheduler;
import dev.runbook.engine.transport.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Turns the rollback of a finished run on one host into the forward actions of a new run. The order is that of a rollback
 * that ignores checkpoints and the commit. Each restart gets a step of its own, which has the hosts of the original restart.
 */
public final class RevertScheduler {
    /**
     * The position of a step of the revert, which is the same for all hosts.
     *
     * @param step the index of the step that is undone
     * @param rank 0 for the undo itself, and higher for the restarts that follow
     * @param source the index of the step that the actions take back or repeat
     */
    record Position(int step, int rank, int source) {
        static final Comparator<Position> ORDER =
                Comparator.comparingInt(Position::step).reversed().thenComparingInt(Position::rank);
    }

    /** The undo actions at one position. The host has their records under the index {@code recordStep}. */
    private record Part(int recordStep, List<UndoAction> undos, boolean isRepeated) {}

    private final String run;
    private final RunState state;
    private final String host;
    private final NavigableMap<Position, Part> parts = new TreeMap<>(Position.ORDER);
    private final List<String> remainingChanges = new ArrayList<>();

    /** Whether each unit is running at the current position of the revert. */
    private final Map<String, Boolean> runningUnits = new HashMap<>();

    RevertScheduler(String run, RunState state, String host) {
        this.run = run;
        this.state = state;
        this.host = host;
        int lastKept = state.cause().isPresent() && !state.isStopped()
                ? state.findLastCheckpoint().orElse(-1)
                : Integer.MAX_VALUE;
        // A restart that was rolled back still counts, because the service has read the files of the steps that stayed.
        var steps = new TreeMap<>(state.steps());
        steps.values().removeIf(step -> step.roles().contains(StepExecutionRole.CHECKPOINT));
        steps.replaceAll(RevertScheduler::reopenDuties);
        DeferredRestartSelector.listUndos(new RunState(
                        state.phase(), steps, Set.of(), state.plan(), Optional.empty(), 1, FailureLog.EMPTY))
                .reversed()
                .stream()
                .filter(undo -> undo.position() <= lastKept)
                .forEach(this::addStep);
        repeatRestartsAcrossCheckpoints();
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

    /** A rollback that has stopped early has performed the duties with the files that it kept. */
    private static StepState reopenDuties(int number, StepState recorded) {
        var step = recorded;
        for (var duty : RestartDuty.listIn(number, recorded)) {
            step = duty.withStatus(step, RunState.ActionStatus.DONE);
        }
        return step;
    }

    private void addStep(StepUndo selected) {
        int number = selected.number();
        var step = selected.step();
        var actions = step.actionsOn(host);
        for (int index = 0; index < actions.size(); index++) {
            var action = actions.get(index);
            if (step.status(host, index).hasBegun()
                    && (action.rollbackStrategy() instanceof RollbackStrategy.UnsupportedRollback
                            || action.rollbackStrategy() instanceof RollbackStrategy.PermanentChange)) {
                remainingChanges.add(
                        describeStep(number) + " cannot be undone, and stays in place: " + action.describe());
                step = step.withStatus(host, index, RunState.ActionStatus.NOT_STARTED);
            }
        }
        for (var undo : StepRollbackActions.of(step, host).undos()) {
            var position = actions.get(undo.index())
                    .streamEffects(Effect.RepeatsRestart.class)
                    .findFirst()
                    .map(restart -> positionRestart(selected.position(), restart.step()))
                    .orElse(new Position(number, 0, number));
            parts.computeIfAbsent(position, _ -> new Part(number, new ArrayList<>(), false))
                    .undos()
                    .add(undo);
        }
    }

    /** A rollback repeats restarts in the order of the runbook, and then starts stopped units in reverse order. */
    private Position positionRestart(int step, int restart) {
        return new Position(
                step,
                hasUnitChange(restart, DesiredState.STOPPED) ? Integer.MAX_VALUE - restart : 1 + restart,
                restart);
    }

    /** The plan defers a restart only as far as a rollback goes, but a revert also restores the files before that. */
    private void repeatRestartsAcrossCheckpoints() {
        int firstChange = parts.keySet().stream().mapToInt(Position::step).min().orElse(Integer.MAX_VALUE);
        var steps = state.plan().orElseThrow().steps();
        for (var entry : List.copyOf(parts.entrySet()).reversed()) {
            int source = entry.getKey().source();
            boolean isRestart = RollbackRestartScheduler.hasOnlyRestartChanges(listActions(source))
                    && (hasUnitChange(source, DesiredState.RESTARTED)
                            || hasUnitChange(source, DesiredState.RELOADED)
                            || streamActions(source, RunCommandAction.class).anyMatch(Action::changesHostState));
            if (isRestart
                    && steps.subList(0, source).stream()
                            .anyMatch(step -> (step.commits() && firstChange < source)
                                    || (step.isCheckpoint() && firstChange < step.index()))) {
                var part = entry.getValue();
                parts.putIfAbsent(
                        positionRestart(firstChange, source), new Part(part.recordStep(), part.undos(), true));
            }
        }
    }

    private Stream<String> streamUnsupportedSteps() {
        return parts.entrySet().stream()
                .filter(entry -> entry.getValue().undos().stream()
                        .anyMatch(undo -> !isSupported(entry.getKey().source(), undo.action())))
                .map(entry -> describeStep(entry.getKey().source()));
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
                .anyMatch(entry -> entry.getValue().undos().stream().anyMatch(undo -> switch (undo.action()) {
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
            for (var undo : entry.getValue().undos()) {
                var record = ActionSequenceNumbers.nameRecord(entry.getValue().recordStep(), undo.index());
                actions.addAll(
                        switch (undo.action()) {
                            case FileAction.RestorePath(var path, var _) ->
                                List.of(new RevertPathAction(path, run, record));
                            case FileAction.RemoveUploadedFile _ -> List.<Action>of();
                            case PluginAction plugin ->
                                List.of(plugin.toRevert(run, record).orElseThrow());
                            case RunCommandAction command -> revertCommand(source, command);
                            case SystemdUnitAction.RestoreUnitState restore ->
                                revertUnit(node, entry.getKey(), entry.getValue(), restore);
                            case Action other -> List.of(other);
                        });
            }
            if (actions.stream().anyMatch(Action::changesHostState)) {
                scheduled.put(entry.getKey(), addRollbackChecks(source, actions));
            }
        }
        return scheduled;
    }

    /** Swaps a command and its undo. */
    private List<Action> revertCommand(int source, RunCommandAction undo) {
        var original = streamActions(source, RunCommandAction.class).findFirst().orElseThrow();
        var effect = new RunCommandAction.CommandSideEffect.ReversibleSideEffect(original.argv());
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
    private List<Action> revertUnit(Node node, Position position, Part part, SystemdUnitAction.RestoreUnitState restore)
            throws NodeUnreachableException {
        var unit = restore.unit();
        var record = chooseUnitRecord(node, position, part, unit);
        var original =
                streamActions(position.source(), SetUnitState.class).findFirst().orElseThrow();
        var wanted = switch (restore.activation().kind()) {
            case NONE -> part.isRepeated() ? original.state() : null;
            case START -> part.isRepeated() ? original.state() : DesiredState.STARTED;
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
        if (wanted != DesiredState.STOPPED && part.undos().getLast().isDuty() && mayRemoveUnitBefore(position)) {
            return List.of(activateIfStillPresent(restore, isRunning ? wanted : DesiredState.STARTED));
        }
        var impact = wanted == original.state()
                ? original.impact()
                : new UnitImpact(List.of(), List.of(), original.impact().mustKeepRunning());
        // A deferred stop follows the undo of the step that may have installed the unit, so the unit may be gone.
        var actions = new ArrayList<Action>(List.of(
                wanted == DesiredState.STOPPED && position.rank() > 0
                        ? new SystemdUnitAction.StopUnit(unit)
                        : new SetUnitState(unit, wanted, impact, restore.timeout(), UnitActivation.START)));
        for (var line : record) {
            var other = line.replaceFirst("^running ", "");
            if (!other.equals(line) && !isRunning(node, other) && (!isRunning || wanted == DesiredState.STOPPED)) {
                actions.add(new SystemdUnitAction.StartUnit(other));
            }
        }
        return actions;
    }

    /**
     * A rollback stops a unit last if a step such as a package installation has started it. The revert stops that unit first, unless a command or a check may need it. The undo of the revert then starts the unit after its files are back.
     */
    private List<String> chooseUnitRecord(Node node, Position position, Part part, String unit)
            throws NodeUnreachableException {
        var own = readUnitRecord(node, part, unit);
        for (var later : parts.tailMap(position, false).entrySet()) {
            for (var undo : later.getValue().undos()) {
                if (wasStopped(own)
                        || undo.action() instanceof RunCommandAction
                        || undo.action() instanceof WaitForProbeAction) {
                    return own;
                }
                if (undo.action() instanceof SystemdUnitAction.RestoreUnitState restore
                        && restore.unit().equals(unit)) {
                    var record = readUnitRecord(node, later.getValue(), unit);
                    if (wasStopped(record)) {
                        return later.getKey().rank() > 0 ? record : own;
                    }
                }
            }
        }
        return own;
    }

    /** A duty has no record of the unit from before a package or a command of an earlier stage, which may have installed the unit. */
    private boolean mayRemoveUnitBefore(Position position) {
        return parts.headMap(position).values().stream()
                .flatMap(part -> part.undos().stream())
                .anyMatch(undo -> undo.action() instanceof PluginAction || undo.action() instanceof RunCommandAction);
    }

    private static Action activateIfStillPresent(SystemdUnitAction.RestoreUnitState restore, DesiredState wanted) {
        var verb = switch (wanted) {
            case STARTED -> "start";
            case STOPPED -> "stop";
            case RESTARTED -> "try-restart";
            case RELOADED -> "try-reload-or-restart";
        };
        var script =
                "[ \"$(systemctl show --property=LoadState -- \"$1\")\" != LoadState=loaded ] || systemctl \"$0\" -- \"$1\"";
        var undo = List.of("sh", "-c", script, wanted == DesiredState.STARTED ? "stop" : verb, restore.unit());
        return new RunCommandAction(
                List.of("sh", "-c", script, verb, restore.unit()),
                Optional.of("/"),
                restore.timeout(),
                new RunCommandAction.CommandSideEffect.ReversibleSideEffect(undo),
                Optional.of("run `systemctl " + verb + " " + restore.unit() + "` if the unit is still installed"),
                Optional.of(CommandOptions.of(Map.of(), List.of(0))));
    }

    private List<String> readUnitRecord(Node node, Part part, String unit) throws NodeUnreachableException {
        return node.readRunFile(run, "unit-" + part.recordStep() + "-" + unit)
                .orElse("busy")
                .lines()
                .toList();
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
        var before = Stream.concat(original, actions.stream().filter(SystemdUnitAction.ReloadUnits.class::isInstance));
        var after = actions.stream()
                .filter(action -> action instanceof WaitForProbeAction wait
                        && wait.probe().isRollbackPrecondition());
        return Stream.of(
                        before.flatMap(RevertScheduler::restrictToRollback),
                        actions.stream(),
                        after.flatMap(RevertScheduler::restrictToRollback))
                .flatMap(part -> part)
                .toList();
    }

    private static Stream<Action> restrictToRollback(Action action) {
        return switch (action) {
            case WaitForProbeAction wait ->
                Stream.of(new WaitForProbeAction(wait.probe(), wait.deadline(), ActionExecutionPhase.BACKWARD));
            case SystemdUnitAction.ReloadUnits _ ->
                Stream.of(new SystemdUnitAction.ReloadUnits(ActionExecutionPhase.BACKWARD));
            case Action _ -> Stream.empty();
        };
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

    private String describeStep(int step) {
        return "step " + (step + 1) + " ("
                + state.plan().orElseThrow().steps().get(step).name() + ")";
    }
}
