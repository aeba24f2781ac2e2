package dev.runbook.execute;

import dev.runbook.journal.RunState;
import dev.runbook.journal.StepState;
import dev.runbook.model.Probe;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Compensation;
import dev.runbook.model.action.ServiceAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What has to be undone of one step on one host, last action first, according to the journal.
 *
 * @param undos what can be undone automatically
 * @param impossible the action before them that cannot, with the reason
 */
record Compensations(List<Undo> undos, Optional<Impossible> impossible) {
    Compensations {
        undos = List.copyOf(undos);
    }

    /**
     * One undo.
     *
     * @param index of the action that it undoes
     * @param number the same in every attempt, because a node tells programs of a run apart by it
     */
    record Undo(int index, int number, Action action) {
        /** Whether the others are done only where it finds that they may be. */
        boolean permits() {
            return action instanceof Await await && await.probe().permitsUndo();
        }

        /** Whether it starts a service again, or awaits what only one that was started fulfils. */
        boolean startsOrAwaitsIt() {
            return action instanceof ServiceAction.StartUnit
                    || action instanceof ServiceAction.RestartUnit
                    || (action instanceof Await await
                            && !(await.probe() instanceof Probe.LockFree
                                    || await.probe() instanceof Probe.UnitInactive
                                    || await.probe() instanceof Probe.ContainerGone));
        }
    }

    /** An action that cannot be undone automatically. */
    record Impossible(Action action, String because) {}

    boolean any() {
        return !undos.isEmpty() || impossible.isPresent();
    }

    static Compensations of(StepState step, String host) {
        var undos = new ArrayList<Undo>();
        var actions = step.of(host);
        for (int index = actions.size() - 1; index >= 0; index--) {
            if (!isToBeUndone(step, host, index)) {
                continue;
            }
            if (actions.get(index).compensation() instanceof Compensation.Impossible(var because)) {
                return new Compensations(undos, Optional.of(new Impossible(actions.get(index), because)));
            }
            int due = index;
            all(actions).stream()
                    .filter(item -> item.index() == due && !item.permits())
                    .forEach(undos::add);
        }
        if (!undos.isEmpty()) {
            all(actions).stream().filter(Undo::permits).forEach(undos::addFirst);
        }
        return new Compensations(undos, Optional.empty());
    }

    /** What differs from before the run once it is rolled back. */
    static List<String> remaining(RunState state) {
        var remains = new ArrayList<String>();
        new TreeMap<>(state.steps())
                .values()
                .forEach(step -> step.actions().forEach((host, actions) -> {
                    for (int index = 0; index < actions.size(); index++) {
                        if (actions.get(index).compensation() instanceof Compensation.Remains(var difference)) {
                            switch (step.status(host, index)) {
                                case DONE -> remains.add(difference);
                                case FAILED, IN_DOUBT ->
                                    remains.add("possibly, as the action was cut short: " + difference);
                                case ALREADY_DONE, NOT_STARTED, UNDONE -> {}
                            }
                        }
                    }
                }));
        // Hosts that share a difference report it once.
        return remains.stream().distinct().toList();
    }

    /** All that these actions could ever need, in the order in which it is done. */
    static List<Undo> all(List<Action> actions) {
        var undos = new ArrayList<Undo>();
        for (int index = actions.size() - 1; index >= 0; index--) {
            if (actions.get(index).compensation() instanceof Compensation.By(var by)) {
                for (var undo : by) {
                    undos.add(new Undo(index, undos.size(), undo));
                }
            }
        }
        return undos;
    }

    private static boolean isToBeUndone(StepState step, String host, int index) {
        return switch (step.status(host, index)) {
            case ALREADY_DONE, NOT_STARTED -> false;
            case UNDONE -> isStartedInVain(step, host, index);
            case DONE, FAILED, IN_DOUBT ->
                step.of(host).get(index).hasEffectToUndo() || hasEffectAfter(step, host, index);
        };
    }

    /** A unit that an earlier attempt started and that did not run is started again, because its fault may be repaired now. */
    private static boolean isStartedInVain(StepState step, String host, int index) {
        var actions = step.of(host);
        return index > 0
                && actions.get(index) instanceof ServiceAction.StopUnit stopped
                && stopped.direction().forward()
                && actions.get(index - 1) instanceof Await(Probe.UnitActive(var awaited), var _, var _)
                && awaited.equals(stopped.unit())
                && isToBeUndone(step, host, index - 1);
    }

    /** What is awaited after an undo may never have held where this run did not perform the action. */
    private static boolean hasEffectAfter(StepState step, String host, int index) {
        var actions = step.of(host);
        for (int later = index + 1; later < actions.size(); later++) {
            boolean ours = switch (step.status(host, later)) {
                case ALREADY_DONE, NOT_STARTED -> false;
                case DONE, FAILED, IN_DOUBT, UNDONE -> true;
            };
            if (ours && actions.get(later).hasEffectToUndo()) {
                return true;
            }
        }
        return false;
    }
}
