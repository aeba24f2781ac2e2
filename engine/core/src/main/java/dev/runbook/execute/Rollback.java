package dev.runbook.execute;

import dev.runbook.journal.RunEvent;
import dev.runbook.journal.RunState;
import dev.runbook.journal.RunState.ActionStatus;
import dev.runbook.journal.StepState;
import dev.runbook.model.ActionResult;
import dev.runbook.model.Failure;
import dev.runbook.model.Probe;
import dev.runbook.model.action.Await;
import dev.runbook.node.Batch;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.ProbeResult;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Rolls a run back: steps in reverse, each on all its hosts before the one before it. A host whose undo fails is left at
 * that point, because what lies before it may not hold there; the others continue, unless {@link Quorum} forbids it.
 */
final class Rollback {
    private static final Duration ONE_LOOK = Duration.ofSeconds(20);

    /** How often an undo is repeated on a host whose connection was lost. */
    private static final int MORE_ATTEMPTS = 2;

    private final NodeSet fleet;
    private final RunLog log;
    private final Clock clock;
    private final Interrupt interrupt;
    private final String run;
    private final long epoch;
    private final boolean superseded;
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    /** @param superseded whether the cluster from before the run is gone, so that nothing of it is started again */
    Rollback(NodeSet fleet, RunLog log, Clock clock, Interrupt interrupt, String run, long epoch, boolean superseded) {
        this.superseded = superseded;
        this.fleet = fleet;
        this.log = log;
        this.clock = clock;
        this.interrupt = interrupt;
        this.run = run;
        this.epoch = epoch;
    }

    /**
     * How far the rollback came.
     *
     * @param left by host, what could not be undone
     * @param unreachable those of them that could not be reached
     * @param whole whether every step was reached
     */
    record Result(Map<String, RunOutcome.Leftover> left, Set<String> unreachable, boolean whole) {
        Result {
            left = Collections.unmodifiableMap(new LinkedHashMap<>(left));
            unreachable = Set.copyOf(unreachable);
        }

        boolean complete() {
            return whole && left.isEmpty();
        }

        List<RunOutcome.Leftover> leftovers() {
            return List.copyOf(left.values());
        }

        Map<String, RunOutcome.Leftover> leftoversBut(Set<String> hosts) {
            var others = new LinkedHashMap<>(left);
            others.keySet().removeAll(hosts);
            return others;
        }
    }

    /** @param without hosts on which nothing is done, and why */
    Result run(RunState state, Map<String, RunOutcome.Leftover> without) {
        var left = new LinkedHashMap<>(without);
        left.keySet().retainAll(UnfinishedHosts.of(state));
        unreachable.clear();
        unreachable.addAll(left.keySet());
        for (var entry : new TreeMap<>(state.steps()).descendingMap().entrySet()) {
            if (stoppedNow()) {
                return new Result(left, unreachable, false);
            }
            var step = entry.getValue();
            var hosts = step.actions().keySet().stream()
                    .filter(host -> !left.containsKey(host) && fleet.nodes().containsKey(host))
                    .filter(host -> Compensations.of(step, host).any())
                    .sorted()
                    .toList();
            if (!hosts.isEmpty()) {
                log.write(new RunEvent.StepUndoBegan(clock.instant(), entry.getKey(), hosts));
            }
            Map<String, Optional<RunOutcome.Leftover>> results =
                    hosts.stream().anyMatch(host -> permit(step, host).isPresent())
                            ? oneAtATime(entry.getKey(), step, hosts)
                            : NodeSet.onEach(hosts, host -> onHost(entry.getKey(), step, host));
            results.forEach((host, leftover) -> leftover.ifPresent(why -> left.put(host, why)));
            if (results.size() < hosts.size() || Quorum.mayServeOn(step, left.keySet())) {
                return new Result(left, unreachable, false);
            }
        }
        return new Result(left, unreachable, true);
    }

    /**
     * Undoes a step that restarts services. A host whose service is down goes first, because the others cannot be spared
     * before it is back.
     */
    private Map<String, Optional<RunOutcome.Leftover>> oneAtATime(int number, StepState step, List<String> hosts) {
        var results = new LinkedHashMap<String, Optional<RunOutcome.Leftover>>();
        var remaining = new ArrayList<>(hosts);
        while (!remaining.isEmpty() && !stoppedNow()) {
            var next = remaining.stream()
                    .filter(host -> remaining.size() == 1
                            || permit(step, host)
                                    .map(probe -> holds(host, probe))
                                    .orElse(true))
                    .findFirst()
                    .orElse(remaining.getFirst());
            remaining.remove(next);
            results.put(next, onHost(number, step, next));
        }
        return results;
    }

    /** Returns the first condition that must hold before the step is undone on the host. */
    private static Optional<Probe> permit(StepState step, String host) {
        return Compensations.of(step, host).undos().stream()
                .filter(Compensations.Undo::permits)
                .map(undo -> ((Await) undo.action()).probe())
                .findFirst();
    }

    private boolean stoppedNow() {
        return interrupt.request() == Interrupt.Request.STOP_NOW;
    }

    private Optional<RunOutcome.Leftover> onHost(int number, StepState step, String host) {
        var undos = Compensations.of(step, host);
        var leftover = perform(number, step, host, superseded ? withoutStarts(number, host, undos) : undos.undos());
        return leftover.or(() -> undos.impossible()
                .map(impossible -> new RunOutcome.Leftover(
                        host,
                        step.name(),
                        "undo: " + impossible.action().describe(),
                        Failure.of("it cannot be undone automatically: " + impossible.because()))));
    }

    private List<Compensations.Undo> withoutStarts(int step, String host, Compensations undos) {
        undos.undos().stream()
                .filter(undo -> undo.startsOrAwaitsIt())
                .forEach(undo -> log.write(new RunEvent.UndoEnded(
                        clock.instant(), step, host, undo.index(), new ActionResult.AlreadyDone(Duration.ZERO))));
        return undos.undos().stream().filter(undo -> !undo.startsOrAwaitsIt()).toList();
    }

    private Optional<RunOutcome.Leftover> perform(
            int number, StepState step, String host, List<Compensations.Undo> undos) {
        int attempts = 0;
        for (int from = 0; from < undos.size(); ) {
            var left = undos.subList(from, undos.size());
            var ended = new ArrayList<ActionResult>();
            var items = left.stream()
                    .map(each -> new HostActivity.Item(number, each.index(), each.action()))
                    .toList();
            var activity = new HostActivity(log.observer(), host, items, (index, result) -> {
                log.stopWhenFenced(host, result);
                var item = left.get(index);
                var judged = judged(step, host, item.index(), result);
                ended.add(judged);
                log.write(new RunEvent.UndoEnded(clock.instant(), number, host, item.index(), judged));
            });
            fleet.node(host).perform(batch(number, left), activity.begun());
            if (ended.isEmpty()) {
                ended.add(new ActionResult.Refused(Failure.of("the connection to the host is lost"), Duration.ZERO));
            }
            if (ended.getLast() instanceof ActionResult.InDoubt && attempts++ < MORE_ATTEMPTS && !stoppedNow()) {
                // Undos may be repeated, each by itself; the host, or sshd on it, may only be restarting.
                from += ended.size() - 1 + passed(number, host, left.subList(ended.size() - 1, left.size()));
                continue;
            }
            var failure = StepRunner.failure(ended.getLast());
            if (failure.isPresent()) {
                if (ended.getLast() instanceof ActionResult.InDoubt || ended.getLast() instanceof ActionResult.Barred) {
                    unreachable.add(host);
                }
                undos.subList(from + ended.size(), undos.size())
                        .forEach(item -> log.write(new RunEvent.UndoEnded(
                                clock.instant(), number, host, item.index(), new ActionResult.NotBegun())));
                return Optional.of(leftover(step, host, left.get(ended.size() - 1), failure.get()));
            }
            // A refusal that turned out to be none ended the batch all the same: continue after it.
            from += ended.size();
        }
        return Optional.empty();
    }

    /** How many of the undos in doubt the host did after the connection was lost. */
    private int passed(int step, String host, List<Compensations.Undo> doubted) {
        var batch = batch(step, doubted);
        log.observer().waits(host, StepRunner.RECONNECTS);
        try {
            int passed = new ActionsAfterDisconnect(fleet.node(host).settle(batch), epoch).passed(batch.numbers());
            for (var item : doubted.subList(0, passed)) {
                log.write(new RunEvent.UndoEnded(
                        clock.instant(), step, host, item.index(), new ActionResult.Done(Duration.ZERO)));
            }
            return passed;
        } catch (NodeUnreachable e) {
            // It is still unreachable, and the next undo reports that.
            return 0;
        }
    }

    private static RunOutcome.Leftover leftover(StepState step, String host, Compensations.Undo item, Failure failure) {
        return new RunOutcome.Leftover(host, step.name(), item.action().describe(), failure);
    }

    private Batch batch(int step, List<Compensations.Undo> undos) {
        return new Batch(
                run,
                epoch,
                undos.stream()
                        .map(each -> ActionNumbers.undo(step, each.number()))
                        .toList(),
                undos.stream().map(Compensations.Undo::action).toList());
    }

    /**
     * An undo refuses where the action never happened, and where another controller undid it and died before it could
     * journal that. A node's reason for a refusal is only text, so a probe finds out. For any other action that was done a
     * refusal is a failure.
     */
    private ActionResult judged(StepState step, String host, int index, ActionResult result) {
        boolean mayBeSo = step.status(host, index) != ActionStatus.DONE || step.undoInDoubt(host, index);
        return result instanceof ActionResult.Refused
                        && mayBeSo
                        && step.of(host)
                                .get(index)
                                .neverPerformed()
                                .filter(probe -> holds(host, probe))
                                .isPresent()
                ? new ActionResult.AlreadyDone(result.took())
                : result;
    }

    private boolean holds(String host, Probe probe) {
        try {
            return fleet.node(host).check(probe, ONE_LOOK) instanceof ProbeResult.Holds;
        } catch (NodeUnreachable e) {
            // The probe could not be asked, so the refusal counts.
            return false;
        }
    }
}
