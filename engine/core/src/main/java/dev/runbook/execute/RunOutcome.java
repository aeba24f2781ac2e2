package dev.runbook.execute;

import dev.runbook.journal.RunEvent.Cause;
import dev.runbook.model.Failure;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** How a run ended. */
public sealed interface RunOutcome {
    /** All steps done, and proven where a step proves. */
    record Succeeded() implements RunOutcome {}

    /**
     * An action failed before the commit, and every host is as it was.
     *
     * @param remains what differs from before the run all the same, outside the hosts
     */
    record RolledBack(Cause cause, List<String> remains) implements RunOutcome {
        public RolledBack {
            remains = List.copyOf(remains);
        }
    }

    /**
     * Manual intervention is required.
     *
     * @param unreachable hosts that an incomplete rollback could not reach
     */
    record Stuck(Cause cause, boolean committed, List<Leftover> leftovers, Set<String> unreachable)
            implements RunOutcome {
        public Stuck(Cause cause, boolean committed, List<Leftover> leftovers) {
            this(cause, committed, leftovers, Set.of());
        }

        public Stuck {
            leftovers = List.copyOf(leftovers);
            unreachable = Set.copyOf(unreachable);
        }
    }

    /**
     * Stopped in the middle; nothing was rolled back.
     *
     * @param onlyForward why the run can only be resumed, if that is so
     */
    record Interrupted(Cause cause, Optional<String> onlyForward) implements RunOutcome {
        /** It can be resumed or rolled back. */
        public Interrupted(Cause cause) {
            this(cause, Optional.empty());
        }
    }

    /**
     * Another controller has the run now, or its locks were released: this one stopped at once, and nothing is known here
     * of what follows.
     *
     * @param by who has the run now, and who says so
     */
    record TakenOver(String by) implements RunOutcome {}

    /** The operator has to decide on programs that may have run and must not be repeated on a guess; nothing was done. */
    record Undecided(List<InDoubtAction> inDoubtActions) implements RunOutcome {
        public Undecided {
            inDoubtActions = List.copyOf(inDoubtActions);
        }
    }

    /** Another run has a host, or one could not be reached: nothing was done. */
    record NotBegun(List<Leftover> reasons) implements RunOutcome {
        public NotBegun {
            reasons = List.copyOf(reasons);
        }
    }

    /**
     * What is left to do on a host.
     *
     * @param what the action that did not work
     */
    record Leftover(String host, String step, String what, Failure failure) {}
}
