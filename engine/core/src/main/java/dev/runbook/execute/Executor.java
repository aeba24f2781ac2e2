package dev.runbook.execute;

import dev.runbook.journal.Journal;
import dev.runbook.journal.RunEvent;
import dev.runbook.journal.RunEvent.Cause;
import dev.runbook.journal.RunEvent.Ending;
import dev.runbook.journal.RunPlan;
import dev.runbook.journal.RunState;
import dev.runbook.journal.RunState.ActionStatus;
import dev.runbook.model.Failure;
import dev.runbook.node.Claim;
import dev.runbook.node.NodeSet;
import dev.runbook.plan.Plan;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Carries out a plan, resumes one that another controller left, and rolls it back when an action fails. */
public final class Executor {
    private final NodeSet fleet;
    private final RunLog log;
    private final Clock clock;
    private final Interrupt interrupt;
    private final Claim claim;
    private final Locks locks;
    private final Operator operator;
    private boolean superseded;

    /**
     * For one run, all of whose questions were answered with yes before.
     *
     * @param claim the run, and who carries it out
     * @param state where an earlier controller left the run, or the initial one
     */
    public Executor(
            NodeSet fleet,
            Journal journal,
            RunObserver view,
            Clock clock,
            Interrupt interrupt,
            Claim claim,
            RunState state) {
        this(fleet, journal, view, clock, interrupt, claim, state, _ -> false, Operator.AGREED);
    }

    /**
     * The same with an operator who answers questions.
     *
     * @param ended whether a holder's run is known to have ended: a lock that it left behind is released
     * @param operator who answers the plan's questions
     */
    public Executor(
            NodeSet fleet,
            Journal journal,
            RunObserver view,
            Clock clock,
            Interrupt interrupt,
            Claim claim,
            RunState state,
            Predicate<Claim> ended,
            Operator operator) {
        this.operator = operator;
        this.fleet = fleet;
        this.log = new RunLog(journal, view, state, fleet::disconnect, fleet::cancel);
        this.clock = clock;
        this.interrupt = interrupt;
        this.claim = claim;
        this.locks = new Locks(fleet, claim, ended);
        interrupt.onAsk(this::cancelWhatMayBeCancelled);
    }

    /** A single interrupt cancels neither a rollback nor a step after the commit. */
    private void cancelWhatMayBeCancelled() {
        if (interrupt.request() == Interrupt.Request.STOP_NOW || log.state().phase() == RunState.Phase.FORWARD) {
            fleet.cancel();
        }
    }

    /**
     * Returns the hosts on which this controller has not released the run's lock. An unfinished run keeps its locks until
     * the commit. In every other case these hosts did not respond to the release.
     */
    public List<String> lockedHosts() {
        return locks.lockedHosts();
    }

    /** The last check before the first action, with the locks held: whether the hosts are still as planned. */
    @FunctionalInterface
    public interface FinalCheck {
        /** What differs from the plan; empty when the plan holds. */
        List<RunOutcome.Leftover> stale();

        /** Whether hosts are asked. If not, their locks and the plan that they keep take one round trip. */
        default boolean asksHosts() {
            return true;
        }
    }

    /** Locks every host, checks once more, then performs the steps in order. */
    public RunOutcome apply(Plan plan, RunEvent.Call call, FinalCheck finalCheck) {
        return unlessFenced(() -> begin(plan, call, finalCheck));
    }

    /**
     * A controller that lost a lock stops where it is: what it would do or write now is the other one's to do. So does one that
     * cannot write its journal: the nodes' own journals have the rest.
     */
    private RunOutcome unlessFenced(Supplier<RunOutcome> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            if (log.fencedBy().isPresent()) {
                return new RunOutcome.TakenOver(log.fencedBy().get());
            }
            return unwritable(log.unwritable().orElseThrow(() -> e));
        }
    }

    private RunOutcome unwritable(String why) {
        if (log.state().plan().isPresent()) {
            return new RunOutcome.Interrupted(new Cause.Requested(
                    why + "; make room there first, or continue on another" + " machine with --from-node "
                            + fleet.nodes().firstEntry().getKey() + " -i INVENTORY"));
        }
        // Nothing is done before the plan is written.
        locks.release();
        return new RunOutcome.NotBegun(
                List.of(new RunOutcome.Leftover("this machine", "journal", "write the journal", Failure.of(why))));
    }

    private RunOutcome begin(Plan plan, RunEvent.Call call, FinalCheck finalCheck) {
        var began = new RunEvent.RunBegan(
                clock.instant(),
                claim.run(),
                plan.runbook(),
                List.copyOf(plan.hosts()),
                claim.epoch(),
                call,
                Optional.of(claim.owner()));
        log.write(began);
        var planned = JournaledPlan.of(plan, clock.instant());
        var text = new Takeover.Beginning(began, planned).text();
        boolean asks = finalCheck.asksHosts();
        var refused = locks.take(ActionNumbers.records(planned.plan()), asks ? Optional.empty() : Optional.of(text))
                .all();
        if (refused.isEmpty() && asks) {
            refused = finalCheck.stale();
            if (!refused.isEmpty()) {
                locks.release();
            }
        }
        if (!refused.isEmpty()) {
            log.write(new RunEvent.RunEnded(clock.instant(), Ending.ROLLED_BACK));
            return new RunOutcome.NotBegun(refused);
        }
        log.write(planned);
        refused = asks ? locks.keep(text) : List.of();
        return ended(refused.isEmpty() ? forward(planned.plan(), nothing()) : new RunOutcome.NotBegun(refused));
    }

    private static NodeJournals nothing() {
        return new NodeJournals(Map.of());
    }

    /**
     * Resumes a run that an earlier controller left, from its journal's state: forward with what is not done, or
     * further back when its rollback had begun. An action in inDoubt is done only where the node finds it not done; where no
     * node knows, the operator decides.
     *
     * @throws IllegalStateException when nothing is left of it
     */
    public RunOutcome resume(List<InDoubtAction.Decision> decisions) {
        return unlessFenced(() -> again(decisions));
    }

    private RunOutcome again(List<InDoubtAction.Decision> decisions) {
        return switch (log.state().phase()) {
            case ENDED -> throw new IllegalStateException("run " + claim.run() + " has ended");
            case BACKWARD -> backward(log.state().cause().orElseThrow(), decisions);
            case NEW, FORWARD, COMMITTING, COMMITTED -> {
                var plan = log.state().plan();
                yield plan.isEmpty()
                        // It was left before its plan was written, and nothing is done before that.
                        ? backward(new Cause.Requested("its controller ended before the plan was written"), decisions)
                        : taken(
                                log.state().phase() == RunState.Phase.COMMITTED
                                        ? RequiredHosts.ANY_HOST
                                        : RequiredHosts.EVERY_HOST,
                                decisions,
                                known -> reboot(known).isPresent() ? List.of() : InDoubtAction.of(log.state(), known),
                                known -> reboot(known).map(this::back).orElseGet(() -> forward(plan.get(), known)));
            }
        };
    }

    /** Returns the reboot of a host that requires a rollback. A run that can no longer be rolled back continues instead. */
    private Optional<Cause> reboot(NodeJournals known) {
        return log.state().phase() == RunState.Phase.COMMITTED
                ? Optional.empty()
                : known.reboot(log.state()).filter(_ -> new RollbackPermit(fleet).isGranted(log.state()));
    }

    /** {@link #rollBack(Cause, List)} without decisions on actions in inDoubt. */
    public RunOutcome rollBack(Cause cause) {
        return rollBack(cause, List.of());
    }

    /**
     * Rolls back a run that an earlier controller left, from its journal's state.
     *
     * @throws IllegalStateException when it is committed
     */
    public RunOutcome rollBack(Cause cause, List<InDoubtAction.Decision> decisions) {
        if (log.state().phase() == RunState.Phase.COMMITTED) {
            throw new IllegalStateException("run " + claim.run() + " is committed: it can only be resumed");
        }
        return unlessFenced(() -> backward(cause, decisions));
    }

    /**
     * Rolls back what an earlier controller left on hosts that were down, after another run has replaced the data on the
     * others: files and data are as before, and what ran stays stopped, because its cluster is gone.
     */
    public RunOutcome rollBackSuperseded(Cause cause) {
        superseded = true;
        return rollBack(cause);
    }

    private RunOutcome backward(Cause cause, List<InDoubtAction.Decision> decisions) {
        // An action without a decision is left over at the end; all the rest is rolled back.
        return taken(RequiredHosts.ANY_HOST, decisions, _ -> List.of(), _ -> back(cause));
    }

    /** The hosts that must answer. */
    private enum RequiredHosts {
        EVERY_HOST,
        /** The others are left over, until they answer again. */
        ANY_HOST
    }

    private RunOutcome taken(
            RequiredHosts required,
            List<InDoubtAction.Decision> decisions,
            Function<NodeJournals, List<InDoubtAction>> inDoubtActions,
            Function<NodeJournals, RunOutcome> work) {
        var taken = locks.take();
        boolean enough = taken.away().isEmpty()
                || (required == RequiredHosts.ANY_HOST
                        && taken.away().size() < fleet.nodes().size());
        if (!taken.refused().isEmpty() || !enough) {
            if (log.state().phase() == RunState.Phase.COMMITTED) {
                locks.release();
            }
            return new RunOutcome.NotBegun(taken.all());
        }
        var journals = locks.journals();
        var newer = locks.newer(journals);
        if (!newer.isEmpty()) {
            locks.release();
            return new RunOutcome.NotBegun(newer);
        }
        var known = new NodeJournals(journals);
        known.resolved(log.state(), clock.instant()).forEach(log::write);
        decide(decisions, known);
        var open = inDoubtActions.apply(known);
        return ended(open.isEmpty() ? work.apply(known) : new RunOutcome.Undecided(open));
    }

    private void decide(List<InDoubtAction.Decision> decisions, NodeJournals known) {
        for (var inDoubt : InDoubtAction.of(log.state(), known)) {
            decisions.stream()
                    .filter(inDoubt::isAnsweredBy)
                    .findFirst()
                    .ifPresent(decision -> log.write(new RunEvent.InDoubtResolved(
                            clock.instant(),
                            inDoubt.step(),
                            inDoubt.host(),
                            inDoubt.index(),
                            decision.done() ? ActionStatus.DONE : ActionStatus.NOT_STARTED,
                            claim.owner())));
        }
    }

    private RunOutcome forward(RunPlan plan, NodeJournals known) {
        return switch (new Rollforward(fleet, log, clock, interrupt, claim, known, operator, locks.unclaimed())
                .run(plan)) {
            case Rollforward.ForwardResult.Ended(var outcome) -> outcome;
            case Rollforward.ForwardResult.RollBack(var cause) -> back(cause);
        };
    }

    private RunOutcome back(Cause cause) {
        var denied = log.state().phase() == RunState.Phase.BACKWARD
                ? Optional.<String>empty()
                : new RollbackPermit(fleet).denied(log.state());
        if (denied.isPresent()) {
            return new RunOutcome.Interrupted(cause, denied);
        }
        log.write(new RunEvent.RollbackBegan(clock.instant(), cause));
        var rollback = new Rollback(fleet, log, clock, interrupt, claim.run(), claim.epoch(), superseded);
        var result = rollback.run(log.state(), locks.unclaimed());
        var returned = interrupt.request() == Interrupt.Request.STOP_NOW
                ? Set.<String>of()
                : locks.takeAgain(result.unreachable());
        // A second pass skips every host that is left over, and counts the healthy ones among them as unreachable.
        var reachable = new HashSet<>(result.left().keySet());
        reachable.removeAll(result.unreachable());
        if (!returned.isEmpty()) {
            new NodeJournals(locks.journals(returned))
                    .resolved(log.state(), clock.instant())
                    .forEach(log::write);
            result = rollback.run(log.state(), result.leftoversBut(returned));
        }
        if (result.complete()) {
            return new RunOutcome.RolledBack(cause, Compensations.remaining(log.state()));
        }
        var unreachable = new HashSet<>(result.unreachable());
        unreachable.removeAll(reachable);
        return interrupt.request() == Interrupt.Request.STOP_NOW
                ? new RunOutcome.Interrupted(cause)
                : new RunOutcome.Stuck(cause, false, result.leftovers(), unreachable);
    }

    private RunOutcome ended(RunOutcome outcome) {
        var ending = switch (outcome) {
            case RunOutcome.Succeeded _ -> Ending.SUCCEEDED;
            case RunOutcome.RolledBack _, RunOutcome.NotBegun _ -> Ending.ROLLED_BACK;
            case RunOutcome.Stuck _, RunOutcome.Undecided _ -> Ending.STUCK;
            case RunOutcome.Interrupted _, RunOutcome.TakenOver _ -> Ending.INTERRUPTED;
        };
        log.write(new RunEvent.RunEnded(clock.instant(), ending));
        // An unfinished run keeps its locks, so that no other one begins on top of it. A committed one is
        // finished: what it leaves is for the operator or for a new restore, and both would find the hosts locked for
        // good.
        if (ending == Ending.SUCCEEDED
                || ending == Ending.ROLLED_BACK
                || log.state().phase() == RunState.Phase.COMMITTED) {
            locks.release();
        }
        return outcome;
    }
}
