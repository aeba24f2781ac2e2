package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.engine.runtime.journal.RollbackScope;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Describes what a rollback has left in place because of commands without an undo. */
final class RollbackScopeDescriber {
    private record Statement(int step, String text) {}

    private final RunState state;
    private final Map<Statement, Set<String>> hostsByStatement = new LinkedHashMap<>();

    RollbackScopeDescriber(RunState state) {
        this.state = state;
    }

    /** Returns sentences without a final period. Hosts with the same result in a step share a sentence. */
    List<String> describe(RollbackScope scope) {
        scope.stopStep()
                .ifPresent(stop ->
                        state.keptSteps().forEach((number, step) -> addKeptStep(number, step, number.equals(stop))));
        for (var command : scope.commands()) {
            add(
                    command.step(),
                    command.host(),
                    switch (command.verdict()) {
                                case CHANGED -> "has run, and has no undo";
                                case UNKNOWN -> "has an unknown outcome, and has no undo";
                                case FAILED -> "failed and has no undo, so any partial changes remain";
                                case DECLARED_UNCHANGED ->
                                    "is assumed to have changed nothing, because `changed_when` was false";
                            }
                            + quoteCommand(command));
        }
        var lines = new ArrayList<String>();
        hostsByStatement.forEach((statement, hosts) -> lines.add("step " + (statement.step() + 1) + " ("
                + getStep(statement.step()).name() + ") on " + String.join(", ", hosts) + " " + statement.text()));
        lines.addAll(scope.notes());
        return lines;
    }

    private void addKeptStep(int number, StepState step, boolean stopsRollback) {
        for (var host : new TreeSet<>(step.actions().keySet())) {
            if (step.hasAction(
                    host,
                    (action, status) -> status.hasBegun()
                            && (action.hasEffect(Effect.HasNoUndo.class)
                                    ? action.canStopRollback() && !stopsRollback
                                    : StaleCheckFinder.isChange(action) && !action.isTransfer()))) {
                add(number, host, "stays in place");
            }
        }
    }

    private String quoteCommand(RollbackScope.Command command) {
        for (var action : getStep(command.step()).actionsOn(command.host())) {
            if (action.hasEffect(Effect.HasNoUndo.class)) {
                return ": " + action.describe().replaceFirst("^run ", "");
            }
        }
        return "";
    }

    private void add(int step, String host, String text) {
        hostsByStatement
                .computeIfAbsent(new Statement(step, text), _ -> new TreeSet<>())
                .add(host);
    }

    private StepState getStep(int number) {
        return Objects.requireNonNull(state.steps().get(number));
    }
}
