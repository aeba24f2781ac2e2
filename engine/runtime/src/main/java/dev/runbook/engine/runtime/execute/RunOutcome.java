package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The outcome of a run. */
public sealed interface RunOutcome {
    /** Returns what a failed run has left on the hosts, as sentences without a final period. */
    default List<String> remainingChanges() {
        return List.of();
    }

    /** Returns the hosts on which a failed run has kept changes instead of rolling them back. */
    default List<String> changedHosts() {
        return List.of();
    }

    /** Returns the failed actions that have kept the run from starting or from ending. */
    default List<UnresolvedAction> unresolvedActions() {
        return List.of();
    }

    /** All steps completed, including any verification steps. */
    record SuccessOutcome() implements RunOutcome {}

    /**
     * An action failed before the run's commit step, and every step with an undo was undone.
     * {@code remainingChanges} lists the changes that were not undone, and what the rollback has retained.
     */
    record RolledBackOutcome(StopCause cause, List<String> remainingChanges) implements RunOutcome {
        public RolledBackOutcome {
            remainingChanges = List.copyOf(remainingChanges);
        }

        /** Returns the outcome of a run whose rollback is complete in the given state. */
        public static RolledBackOutcome of(StopCause cause, RunState state) {
            return new RolledBackOutcome(cause, RemainingChanges.describeAfterRollback(state));
        }
    }

    /**
     * The steps after the last checkpoint were rolled back, and the changes before the checkpoint remain.
     *
     * @param checkpoint the index of the checkpoint's step
     * @param changedHosts the hosts that keep changes, in the order in which they were changed
     * @param remainingChanges see {@link RolledBackOutcome}
     * @param paused whether the run keeps its locks and can be resumed. Otherwise, the run has ended as partly applied.
     */
    record CheckpointOutcome(
            StopCause cause, int checkpoint, List<String> changedHosts, List<String> remainingChanges, boolean paused)
            implements RunOutcome {
        public CheckpointOutcome {
            changedHosts = List.copyOf(changedHosts);
            remainingChanges = List.copyOf(remainingChanges);
        }

        /** Returns the outcome of a run whose rollback has reached its last checkpoint. */
        public static CheckpointOutcome of(StopCause cause, RunState state, boolean paused) {
            var remaining = new ArrayList<>(RemainingChanges.describeAfterRollback(state));
            remaining.addAll(
                    RemainingChanges.describeStoppedServices(state.keptSteps().values()));
            if (!paused) {
                // A new run finds the changes before the checkpoint in place, and notifies no handler for them.
                for (var handler : RemainingChanges.describeDueHandlers(state)) {
                    remaining.add(
                            handler + ". If a change before the checkpoint needs the handler, do its work by hand");
                }
            }
            return new CheckpointOutcome(
                    cause,
                    state.findLastCheckpoint().orElseThrow(),
                    ChangedHostFinder.findChangedHosts(state.keptSteps().values()),
                    remaining,
                    paused);
        }
    }

    /**
     * The run has failed after a change without an undo. Nothing was undone, and the locks are released.
     *
     * @param obstacle a sentence without a final period that names the first such change
     * @param changedHosts the hosts that the run has changed, in the order in which they were changed
     * @param unfinishedWork the services that remain stopped, the handlers that are due, and what {@code always} has done
     */
    record StoppedOutcome(StopCause cause, String obstacle, List<String> changedHosts, List<String> unfinishedWork)
            implements RunOutcome {
        public StoppedOutcome {
            changedHosts = List.copyOf(changedHosts);
            unfinishedWork = List.copyOf(unfinishedWork);
        }

        @Override
        public List<String> remainingChanges() {
            return unfinishedWork;
        }

        /** Returns the outcome of a failed run that has a {@link RollbackObstacle}. */
        public static StoppedOutcome of(RunState state) {
            return new StoppedOutcome(
                    state.cause().orElseThrow(),
                    RemainingChanges.describeObstacle(
                            state, RollbackObstacle.find(state).orElseThrow()),
                    ChangedHostFinder.findChangedHosts(state.steps().values()),
                    RemainingChanges.describeAfterStop(state));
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

        @Override
        public List<UnresolvedAction> unresolvedActions() {
            return reasons;
        }

        /** Returns the outcome of a resume that cannot plan the remaining tasks. */
        static NotStartedOutcome ofResume(String reason) {
            return new NotStartedOutcome(
                    List.of(new UnresolvedAction("this machine", "resume", "plan the remaining tasks", reason)));
        }
    }

    /** A failed action that still needs to be completed on a host. */
    record UnresolvedAction(String host, String step, String action, OperationFailure failure) {
        public UnresolvedAction(String host, String step, String action, String reason) {
            this(host, step, action, OperationFailure.of(reason));
        }
    }
}
