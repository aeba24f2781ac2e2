package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The outcome of a run. */
public sealed interface RunOutcome {
    /** All steps completed, including any verification steps. */
    record SuccessOutcome() implements RunOutcome {}

    /**
     * An action failed before the run's commit step, and every step with an undo was undone.
     * {@code remainingChanges} lists the commands without an undo, and the other changes that were not undone.
     */
    record RolledBackOutcome(StopCause cause, List<String> remainingChanges) implements RunOutcome {
        public RolledBackOutcome {
            remainingChanges = List.copyOf(remainingChanges);
        }

        /** Returns the outcome of a run whose rollback is complete in the given state. */
        public static RolledBackOutcome of(StopCause cause, RunState state) {
            return new RolledBackOutcome(cause, StepRollbackActions.findRemainingChanges(state));
        }
    }

    /**
     * The steps after the last checkpoint were rolled back, and the changes before the checkpoint remain. A command without an undo acts as a checkpoint at which the run ends.
     *
     * @param checkpoint the index of the checkpoint's step
     * @param changedHosts the hosts that keep changes, in the order in which they were changed
     * @param remainingChanges the changes after the checkpoint that the rollback did not undo. After a stop at a command, the list includes the steps that stay.
     * @param paused whether the run keeps its locks and can be resumed. Otherwise, the run has ended as partly applied.
     * @param atCommand whether the step is a command without an undo
     */
    record StoppedAtCheckpointOutcome(
            StopCause cause,
            int checkpoint,
            List<String> changedHosts,
            List<String> remainingChanges,
            boolean paused,
            boolean atCommand)
            implements RunOutcome {
        public StoppedAtCheckpointOutcome {
            changedHosts = List.copyOf(changedHosts);
            remainingChanges = List.copyOf(remainingChanges);
        }

        /** Returns the outcome of a run whose rollback has reached the last step that it keeps. */
        public static StoppedAtCheckpointOutcome of(StopCause cause, RunState state, boolean paused) {
            return new StoppedAtCheckpointOutcome(
                    cause,
                    state.findLastKeptStep().orElseThrow(),
                    ChangedHostFinder.findChangedHosts(state),
                    StepRollbackActions.findRemainingChanges(state),
                    paused,
                    state.findStoppingCommand().isPresent());
        }
    }

    /** The run needs manual intervention. {@code unreachable} lists the hosts that a rollback could not reach. */
    record ManualInterventionOutcome(
            StopCause cause, boolean committed, List<UnresolvedAction> unresolvedActions, Set<String> unreachable)
            implements RunOutcome {

        public ManualInterventionOutcome {
            unresolvedActions = List.copyOf(unresolvedActions);
            unreachable = Set.copyOf(unreachable);
        }
    }

    /**
     * The run stopped early without a rollback.
     *
     * @param rollbackBlocker the reason, if any, why the run cannot be rolled back and must be resumed
     */
    record InterruptedOutcome(StopCause cause, Optional<String> rollbackBlocker) implements RunOutcome {
        /** Creates the outcome of a run that can be either resumed or rolled back. */
        public InterruptedOutcome(StopCause cause) {
            this(cause, Optional.empty());
        }
    }

    /**
     * Another process took over the run, or the run's locks were released. This process stopped immediately and does
     * not know the final result.
     *
     * @param newOwner a description of the run's new owner and of the host that reported the takeover
     */
    record LockLostOutcome(String newOwner) implements RunOutcome {}

    /**
     * Nothing was executed, because the user must first confirm whether some interrupted commands completed. These
     * commands are not safe to repeat.
     */
    record DecisionRequiredOutcome(List<UnknownOutcomeAction> inDoubtActions) implements RunOutcome {
        public DecisionRequiredOutcome {
            inDoubtActions = List.copyOf(inDoubtActions);
        }
    }

    /** Nothing was executed, because a host is locked by another run or is unreachable. */
    record NotStartedOutcome(List<UnresolvedAction> reasons) implements RunOutcome {
        public NotStartedOutcome {
            reasons = List.copyOf(reasons);
        }
    }

    /** A failed action that still needs to be completed on a host. */
    record UnresolvedAction(String host, String step, String action, OperationFailure failure) {}
}
