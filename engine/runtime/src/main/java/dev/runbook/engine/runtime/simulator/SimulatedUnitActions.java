package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.SystemdUnitAction.DesiredState;
import dev.runbook.api.action.SystemdUnitAction.RestoreUnitState.Baseline;
import dev.runbook.api.action.UnitActivation;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.execute.ActionSequenceNumbers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Simulates the actions on systemd units (see services.sh). The facts describe only some of a host's units. An action on
 * any other unit is assumed to succeed, and the assumption is reported.
 */
final class SimulatedUnitActions {
    private final SimulatedNode node;

    /** The units that were running, by run, step and unit. */
    private final Map<String, Set<String>> records = new HashMap<>();

    /** The states of all units before a step, by run and step. */
    private final Map<String, Map<String, Boolean>> unitLists = new HashMap<>();

    private final Set<String> undoneRecords = new HashSet<>();

    SimulatedUnitActions(SimulatedNode node) {
        this.node = node;
    }

    ActionResult apply(SystemdUnitAction action, long number) {
        var services = node.services;
        return switch (action) {
            case SystemdUnitAction.StartUnit start -> services.start(start.unit());
            case SystemdUnitAction.StopUnit stop -> services.stop(stop.unit());
            case SystemdUnitAction.RestartUnit restart -> services.restart(restart.unit());
            case SystemdUnitAction.ReloadUnits _ -> services.reloadUnitFiles();
            case SystemdUnitAction.SetUnitState change -> {
                record(change.unit(), number);
                yield setState(change);
            }
            case SystemdUnitAction.RestoreUnitState restore -> restoreState(restore, number);
        };
    }

    private void record(String unit, long number) {
        var key = buildKey(unit, ActionSequenceNumbers.toStepIndex(number));
        if (undoneRecords.remove(key) || !records.containsKey(key)) {
            records.put(key, Set.copyOf(listRunningUnits(unit)));
            recordRunningUnits(number);
        }
    }

    void recordRunningUnits(long number) {
        unitLists.put(
                buildKey("", ActionSequenceNumbers.toStepIndex(number)),
                Map.copyOf(node.services.runningStateByUnit()));
    }

    /** Corrects the record of a unit with the first list of units since the baseline. */
    private Set<String> applyBaseline(Set<String> record, String unit, Baseline baseline, int ownStep) {
        for (int step = baseline.step(); step <= ownStep; step++) {
            var states = unitLists.get(buildKey("", step));
            if (states != null) {
                var running = new HashSet<>(record);
                running.add(unit);
                running.removeIf(each -> !states.getOrDefault(each, false)
                        && !(baseline.keepsStartedUnit() && node.services.isRunning(each)));
                return running;
            }
        }
        return record;
    }

    private String buildKey(String unit, int step) {
        return node.currentRunId() + "/" + step + "/" + unit;
    }

    private ActionResult setState(SystemdUnitAction.SetUnitState change) {
        var unit = change.unit();
        var running = listRunningUnits(unit);
        boolean interrupts = change.state() == DesiredState.STOPPED || change.state() == DesiredState.RESTARTED;
        for (var other : change.impact().mustKeepRunning()) {
            if (interrupts && running.contains(other)) {
                return createPreconditionFailedResult("this change to " + unit + " would interrupt " + other);
            }
        }
        if (!isKnown(unit)) {
            node.commands.recordAssumption("the facts do not describe " + unit
                    + "; assuming that the unit exists and reaches the requested state");
        } else if (change.state() == (running.contains(unit) ? DesiredState.STARTED : DesiredState.STOPPED)) {
            return createUnchangedResult();
        }
        if (interrupts) {
            running.reversed().forEach(node.services::stop);
        }
        return change.state() == DesiredState.STOPPED ? createSuccessResult() : start(unit, running);
    }

    private ActionResult restoreState(SystemdUnitAction.RestoreUnitState restore, long number) {
        var unit = restore.unit();
        var key = buildKey(unit, ActionSequenceNumbers.toUndoStepIndex(number));
        var wereRunning = records.get(key);
        if (wereRunning == null) {
            return createUnchangedResult();
        }
        undoneRecords.add(key);
        if (restore.baseline().isPresent()) {
            wereRunning = applyBaseline(
                    wereRunning, unit, restore.baseline().get(), ActionSequenceNumbers.toUndoStepIndex(number));
        }
        if (isKnown(unit) && !wereRunning.contains(unit)) {
            node.services.stop(unit);
            return createSuccessResult();
        }
        var kind = restore.activation().kind();
        if (kind == UnitActivation.Kind.NONE) {
            return createSuccessResult();
        }
        if (kind == UnitActivation.Kind.RESTART) {
            listRunningUnits(unit).reversed().forEach(node.services::stop);
        }
        var result = start(unit, wereRunning.stream().sorted().toList());
        return restore.activation().required() ? result : createSuccessResult();
    }

    private ActionResult start(String unit, List<String> dependents) {
        node.services.reloadUnitFiles();
        if (isKnown(unit)) {
            node.services.start(unit);
        }
        dependents.forEach(node.services::start);
        return !isKnown(unit) || node.services.isRunning(unit)
                ? createSuccessResult()
                : createFailedResult(unit + " did not keep running");
    }

    /** Returns those of the unit and its dependents that are running, with each unit before its dependents. */
    private List<String> listRunningUnits(String unit) {
        var found = new ArrayList<>(List.of(unit));
        for (int index = 0; index < found.size(); index++) {
            node.services.listDependents(found.get(index)).stream()
                    .filter(other -> !found.contains(other))
                    .forEach(found::add);
        }
        return found.stream()
                .filter(each -> isKnown(each) && node.services.isRunning(each))
                .toList();
    }

    private boolean isKnown(String unit) {
        return node.services.runningStateByUnit().containsKey(unit);
    }
}
