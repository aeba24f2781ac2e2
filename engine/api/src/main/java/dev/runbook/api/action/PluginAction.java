package dev.runbook.api.action;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PredictedHostState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An action that a plugin defines. An implementation is a record with a {@link dev.runbook.api.model.StoredName}, and
 * is listed in {@code Plugin.storedTypes()}. Its components are written to journals, so they must not contain secrets.
 *
 * <p>Most actions consist of the record and one function in a {@link ShellScript}. Like every action, the function
 * must be idempotent, because it runs again if its result was lost.
 */
public non-sealed interface PluginAction extends Action {
    /**
     * Returns how the action is executed on a real host. This method may be called at any time and must have no effects.
     *
     * @throws IllegalArgumentException if the action cannot be expressed, in which case its whole batch is refused
     */
    Execution execution(ActionId id);

    /** Applies the action to a simulated host, and returns the result that a real host would report. */
    ActionResult simulate(SimulatedHost host);

    /**
     * For an undo action, returns the action that does the same for a finished run. By default, there is none, and
     * {@code runbook revert} refuses the run.
     *
     * @param record the {@link ActionId#record} of the action in the finished run
     */
    default Optional<RevertAction> toRevert(String run, String record) {
        return Optional.empty();
    }

    /** Returns whether the action needs free disk space. {@code prove} fails such an action on a full disk. */
    default boolean requiresFreeDiskSpace() {
        return false;
    }

    /** Describes the running action for the live display, such as "draining web1". */
    default String describeProgress() {
        return "in progress: " + describe();
    }

    /**
     * Returns whether the shell function reattaches to the process of an earlier attempt that lost its connection. By
     * default, that process is terminated before the function runs again.
     */
    default boolean reattachesToProcess() {
        return false;
    }

    /** Returns the secrets of the action's shell call. A {@link Execution.ControllerTask} must override this method to use secrets. */
    @Override
    default Stream<String> streamSecretNames() {
        return execution(new ActionId("no-run", 0, "0")) instanceof ShellCall call
                ? call.streamSecretNames()
                : Stream.empty();
    }

    /** By default, later steps no longer rely on the predicted files if the action declares that it changes a path. */
    @Override
    default PredictedHostState applyToPredictedState(PredictedHostState before) {
        return hasEffect(Effect.PathEffect.class) ? before.withStaleFiles() : before;
    }

    /**
     * Names the things that this action restores when it serves as an undo, such as paths or packages. The files of a
     * finished run are kept until enough later runs have changed the same things. The default is the affected paths.
     */
    default List<String> listSubjects() {
        return streamAffectedPaths().toList();
    }
}
