package dev.runbook.api.action;

import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An action on a systemd unit. The duration depends on systemd and on the service that it starts. */
public sealed interface SystemdUnitAction extends Action {
    @Override
    default boolean requiresRoot() {
        return true;
    }

    /** Starts a unit without waiting for it to become ready, because members of a cluster may wait for each other. */
    @StoredName("unit.start")
    record StartUnit(String unit) implements SystemdUnitAction {
        @Override
        public List<Effect> effects() {
            return List.of(new Effect.StartsService(unit));
        }

        @Override
        public String describe() {
            return "start " + unit;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new StopUnit(unit));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withSystemdUnitState(unit, true);
        }
    }

    /**
     * Stops a systemd unit. If the phase is {@link ActionExecutionPhase#BACKWARD}, the action runs only during a
     * rollback, and stops the unit even if this run never started it.
     */
    @StoredName("unit.stop")
    record StopUnit(String unit, ActionExecutionPhase direction) implements SystemdUnitAction {
        public StopUnit(String unit) {
            this(unit, ActionExecutionPhase.FORWARD);
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.StopsService(unit));
        }

        @Override
        public String describe() {
            return "stop " + unit;
        }

        @Override
        public Duration deadline() {
            return Duration.ofMinutes(2);
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(
                    direction.appliesToNormalRun() ? new StartUnit(unit) : new StopUnit(unit));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withSystemdUnitState(unit, false);
        }
    }

    @StoredName("unit.restart")
    record RestartUnit(String unit, ActionExecutionPhase direction) implements SystemdUnitAction {
        public RestartUnit(String unit) {
            this(unit, ActionExecutionPhase.FORWARD);
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.RestartsService(unit));
        }

        @Override
        public String describe() {
            return "restart " + unit;
        }

        @Override
        public Duration deadline() {
            return Duration.ofMinutes(2);
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return direction.appliesToRollback()
                    ? RollbackStrategy.ofActions(new RestartUnit(unit, ActionExecutionPhase.FORWARD))
                    : RollbackStrategy.NONE;
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withSystemdUnitState(unit, true);
        }
    }

    /** Runs {@code systemctl daemon-reload}. A rollback reloads again after it has restored the unit files. */
    @StoredName("unit.reload-all")
    record ReloadUnits(ActionExecutionPhase direction) implements SystemdUnitAction {

        @Override
        public boolean isAuxiliary() {
            return true;
        }

        @Override
        public String describe() {
            return "reload the systemd unit files";
        }

        @Override
        public boolean hasEffectToUndo() {
            return false;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return direction.appliesToRollback()
                    ? RollbackStrategy.ofActions(new ReloadUnits(ActionExecutionPhase.FORWARD))
                    : RollbackStrategy.NONE;
        }
    }

    /** The state that a {@code service} step requests. */
    enum DesiredState {
        STARTED,
        STOPPED,
        RESTARTED,
        RELOADED
    }

    /**
     * Brings a unit into a state, and waits for systemd to finish. The host first records whether the unit is running,
     * and which other units systemd would start or stop with it. A unit that is not running is started instead of being
     * restarted or reloaded.
     *
     * <p>Before a start, restart or reload, systemd reloads its unit files if the files of this unit have changed.
     * Afterwards, the action fails unless the unit keeps running for three seconds, or is a oneshot unit that
     * succeeded.
     *
     * @param timeout how long systemd may take
     * @param isManaged whether the action affects a unit that a plugin has facts about. The plugin's health checks
     *     depend on when such a unit runs, so a rollback keeps its starts and stops in order.
     */
    @StoredName("unit.set-state")
    record SetUnitState(String unit, DesiredState state, UnitImpact impact, Duration timeout, boolean isManaged)
            implements SystemdUnitAction {
        @Override
        public List<Effect> effects() {
            Stream<Effect> starts = switch (state) {
                case STARTED, RELOADED -> Stream.of(new Effect.StartsService(unit));
                case RESTARTED -> streamRestartedUnits().map(Effect.RestartsService::new);
                case STOPPED -> Stream.empty();
            };
            return Stream.concat(streamStoppedUnits().map(Effect.StopsService::new), starts)
                    .toList();
        }

        @Override
        public String describe() {
            var verb = switch (state) {
                case STARTED -> "start ";
                case STOPPED -> "stop ";
                case RESTARTED -> "restart ";
                case RELOADED -> "reload ";
            };
            return verb + unit + impact.describe();
        }

        @Override
        public Duration deadline() {
            return timeout.plusMinutes(1);
        }

        /** A step's short {@code timeout} does not limit a rollback. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            var undoTimeout = Collections.max(List.of(timeout, Duration.ofMinutes(2)));
            return RollbackStrategy.ofActions(
                    new RestoreUnitState(unit, UnitActivation.START, undoTimeout, Optional.empty()));
        }

        /** Returns the units that the action leaves stopped. */
        public Stream<String> streamStoppedUnits() {
            if (state == DesiredState.STOPPED) {
                return Stream.concat(Stream.of(unit), impact.stops().stream());
            }
            return impact.stops().stream();
        }

        /** Returns the units that the action restarts. */
        public Stream<String> streamRestartedUnits() {
            if (state == DesiredState.RESTARTED) {
                return Stream.concat(Stream.of(unit), impact.restarts().stream());
            }
            return impact.restarts().stream();
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            var after = before.withSystemdUnitState(unit, state != DesiredState.STOPPED);
            for (var other : impact.stops()) {
                after = after.withSystemdUnitState(other, false);
            }
            return after;
        }
    }

    /**
     * Returns a unit and its related units to the state that the host recorded in the same step. A unit that was not
     * running is stopped. For a unit that was running, {@code activation} applies. This action runs only as an undo.
     *
     * @param baseline present if earlier steps have been undone too, so that the state before those steps counts
     */
    @StoredName("unit.restore-state")
    record RestoreUnitState(String unit, UnitActivation activation, Duration timeout, Optional<Baseline> baseline)
            implements SystemdUnitAction {
        /**
         * Selects the first list of running units that the host has recorded since a step. A host records such a list
         * before each action that may start or stop a unit and that has an undo.
         *
         * @param step the index of the earliest step that has been undone
         * @param keepsStartedUnit whether a unit that is running stays running, although the list does not have it
         */
        public record Baseline(int step, boolean keepsStartedUnit) {}

        @Override
        public String describe() {
            return switch (activation.kind()) {
                case NONE -> "stop " + unit + " if it was not running before";
                case START -> "return " + unit + " to its previous state";
                case RESTART -> "restart " + unit + " if it was running before";
                case RELOAD -> "reload " + unit + " if it was running before";
            };
        }

        /** Allows one timeout for the unit and one for its related units. */
        @Override
        public Duration deadline() {
            return timeout.multipliedBy(2).plusMinutes(1);
        }
    }
}
