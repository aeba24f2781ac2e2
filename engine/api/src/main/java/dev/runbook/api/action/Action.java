package dev.runbook.api.action;

import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An idempotent operation on a host. Actions are the only way in which the engine changes a host. An action succeeds if
 * the desired state already exists. It fails without changes if the host is in neither the initial nor the desired
 * state. All paths are absolute paths on the host.
 *
 * <p>The engine provides actions for files, systemd units, commands, transfers, reboots and waits. A plugin adds its
 * own by implementing {@link PluginAction}.
 */
public sealed interface Action
        permits FileAction,
                TransferAction,
                SystemdUnitAction,
                RunCommandAction,
                RebootHost,
                ControllerEvaluatedAction,
                WaitForProbeAction,
                PluginAction {
    /**
     * The deadline of an action that has no time limit. Ten years fit into the timers of the controller and of a host,
     * so that only the display of a limit has to treat this value specially.
     */
    Duration NO_DEADLINE = Duration.ofDays(3650);

    /** Returns a one-line description of the action for plans, progress output and messages. */
    String describe();

    /** Returns the description for a plan, which may add how the action is undone. */
    default String describeInPlan() {
        return describe();
    }

    /** Returns whether the action only prepares or accompanies another change, so that a summary can omit it. */
    default boolean isAuxiliary() {
        return hasEffect(Effect.WaitsFor.class);
    }

    /**
     * Returns how a rollback undoes the action. The strategy is known before the action is executed. By default, an
     * action that changes the host prevents a rollback. An undo action is never undone, so it can keep the default.
     */
    default RollbackStrategy rollbackStrategy() {
        return changesHostState()
                ? new RollbackStrategy.UnsupportedRollback("the action declares no undo")
                : RollbackStrategy.NONE;
    }

    /** Returns whether the action has no undo and may change something, so that a run may not roll back after it. */
    default boolean canPreventRollback() {
        for (var effect : effects()) {
            if (effect instanceof Effect.HasNoUndo noUndo) {
                return noUndo.canPreventRollback();
            }
        }
        return hasEffectToUndo() && rollbackStrategy() instanceof RollbackStrategy.UnsupportedRollback;
    }

    /**
     * Returns whether the action is a command with {@code changed_when: false}. Reports do not count such a command as a
     * change, but the safeguards of a run still treat it as one.
     */
    default boolean isDeclaredUnchanged() {
        return hasEffect(Effect.HasNoUndo.class) && !canPreventRollback();
    }

    /** Returns whether only root can perform the action, whatever the permissions of the files on the host are. */
    default boolean requiresRoot() {
        return false;
    }

    /** Returns the stored name of the action type, as written in journals and JSON output. */
    default String kind() {
        return Objects.requireNonNull(getClass().getAnnotation(StoredName.class), "the action has no @StoredName")
                .value();
    }

    /** Returns how long the action may take before it is considered failed. */
    default Duration deadline() {
        return Duration.ofSeconds(30);
    }

    default boolean changesHostState() {
        return true;
    }

    /** Returns whether the action only tests a condition, so that a run may test the condition again after a pause. */
    default boolean isRepeatableCheck() {
        return false;
    }

    /**
     * Returns whether the action has no effect on the host or anywhere else. A run of only such actions needs no
     * confirmation, unless it runs a command of the runbook's author.
     */
    default boolean isObservation() {
        return isRepeatableCheck() && !changesHostState();
    }

    /**
     * Returns what the action does when it is executed, in order. Changes to the run's own working files may be left
     * out.
     */
    default List<Effect> effects() {
        return List.of();
    }

    /** Returns the effects of the given type. */
    default <E extends Effect> Stream<E> streamEffects(Class<E> type) {
        return effects().stream().filter(type::isInstance).map(type::cast);
    }

    default boolean hasEffect(Class<? extends Effect> type) {
        for (var effect : effects()) {
            if (type.isInstance(effect)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the paths on the host that the effects create, change, move or remove. */
    default Stream<String> streamAffectedPaths() {
        return streamEffects(Effect.PathEffect.class).flatMap(effect -> effect.paths().stream());
    }

    /** Returns whether the action changes the paths in its effects, and nothing else. */
    default boolean changesOnlyPaths() {
        return hasEffect(Effect.PathEffect.class) && !hasEffect(Effect.ServiceEffect.class) && !mayChangeUnknownPaths();
    }

    /** Returns when the action is executed. A {@code BACKWARD} action runs only during a rollback. */
    default ActionExecutionPhase direction() {
        return ActionExecutionPhase.FORWARD;
    }

    /** Returns whether the action makes a change that a rollback must undo. Waits and reloads do not. */
    default boolean hasEffectToUndo() {
        return changesHostState() && direction().appliesToNormalRun();
    }

    /** Returns the actions that undo this action, or an empty list if {@link #rollbackStrategy} has none. */
    default List<Action> listUndoActions() {
        return rollbackStrategy() instanceof RollbackStrategy.CompensatingActions(var undos) ? undos : List.of();
    }

    /** Returns the command line that a plan displays for this action, or an empty list if there is none. */
    default List<String> command() {
        return List.of();
    }

    /** Returns the names of the secret inputs whose values the action needs. */
    default Stream<String> streamSecretNames() {
        return Stream.empty();
    }

    /**
     * Returns the predicted state of the host after this action has succeeded. An action that runs only during a
     * rollback leaves the state unchanged.
     */
    default PredictedHostState predictState(PredictedHostState before) {
        if (!direction().appliesToNormalRun()) {
            return before;
        }
        return applyToPredictedState(mayChangeUnknownPaths() ? before.withStaleFiles() : before);
    }

    /**
     * Returns whether paths may change during the action in ways that {@link #applyToPredictedState} does not describe.
     * For example, a service that starts may create files.
     */
    default boolean mayChangeUnknownPaths() {
        return changesHostState();
    }

    /** Applies this action to a predicted host state. By default, the state is returned unchanged. */
    default PredictedHostState applyToPredictedState(PredictedHostState before) {
        return before;
    }

    /** Returns whether the success of the action makes its task count as changed. An upload only prepares a change. */
    default boolean countsAsChange() {
        return hasEffectToUndo() && !isTransfer();
    }

    /** Returns whether the action only copies a file to or from a host. */
    default boolean isTransfer() {
        return false;
    }

    /**
     * Returns the same action for a private file or a task with {@code no_log}. Its description has no file content,
     * command line or URL. Journals still store these values. Override this method if {@link #describe} quotes them.
     */
    default Action conceal() {
        return this;
    }

    /**
     * Returns the same undo action for a run in which a command has run. That action retains the data that it removes or
     * overwrites, and reports the location. Override this method if the action can destroy data.
     */
    default Action retainingData() {
        return this;
    }

    /** Returns whether {@link #conceal} has changed this action. */
    default boolean isConcealed() {
        return false;
    }
}
