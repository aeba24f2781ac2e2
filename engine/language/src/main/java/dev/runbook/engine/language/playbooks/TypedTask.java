package dev.runbook.engine.language.playbooks;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.bind.InheritedEnvironment;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.ExpressionScope;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Evaluates a typed step for one item on one host. Methods throw a {@link JinjaException}. */
record TypedTask(TaskScope scope, RunbookPlay.Single definition) {
    Outcome evaluate() {
        var call = definition.step().call();
        if (call.type().name().equals("debug") && scope.findFlag("no_log").orElse(false)) {
            return new Outcome.Passed();
        }
        if (scope.task.findOwnSource().isEmpty()) {
            checkKeywords();
            call = call.withEnvironment(InheritedEnvironment.of(TaskEvaluator.readEnvironment(scope)));
        }
        var parameters = call.bindTask(scope.toExpressionScope(), scope, this::captureVariables, scope::fail)
                .orElseThrow();
        return new Outcome.Change(call.type(), parameters, Set.of(), Optional.empty(), Map.of(), Optional.empty());
    }

    private void checkKeywords() {
        if (scope.task.find("args").isPresent()) {
            throw Refusals.unsupported("`args` on a typed step", "write the parameters under the step type");
        }
        var user = new TaskUser(scope).findOtherUser();
        if (user.isPresent()) {
            throw Refusals.unsupported(
                    "running a typed step as " + user.get() + " in a run that has root's privileges",
                    "set `become: true` without `become_user` on the task");
        }
    }

    /** Returns one of the task's conditions for the planner, if the condition uses a planned output. */
    Optional<StepWhenCondition.TaskCondition.PlannedCondition> findPlannedCondition(YamlValue written) {
        // The interpreter must know whether such a task runs.
        if (Stream.of("changed_when", "failed_when", "until")
                .anyMatch(key -> scope.task.find(key).isPresent())) {
            return Optional.empty();
        }
        return scope.task
                .findRunbookCondition(written)
                .or(() -> scope.expansion.typedSteps.reader.readPlannedCondition(written, definition.names()))
                .filter(condition -> ExpressionScope.containsOutput(condition.references()))
                .map(condition -> new StepWhenCondition.TaskCondition.PlannedCondition(
                        condition, captureVariables(condition.references())));
    }

    /** Returns the current values for an expression that the planner evaluates, when the interpreter has moved on. */
    private Map<String, Object> captureVariables(Set<String> references) {
        var fresh = scope.with(Map.of());
        var values = new HashMap<String, Object>();
        for (var reference : new TreeSet<>(references)) {
            if (reference.startsWith("steps.")) {
                try {
                    scope.expansion
                            .typedSteps
                            .findOutput(reference, scope.state.name())
                            .ifPresent(value -> values.put(reference, value));
                } catch (MissingValueException _) {
                    // The step is in the same plan, so the planner has its outputs.
                }
            } else if (reference.startsWith("vars.")) {
                var name = reference.substring("vars.".length());
                var value = fresh.lookUp(name);
                if (!(value instanceof JinjaValue.Undefined)) {
                    values.put(name, Values.requireComplete(value));
                }
            }
        }
        // The references omit a variable of the runbook, but `set_fact` may have overridden that variable.
        for (var name : new TreeSet<>(scope.state.variables.keySet())) {
            if (definition.names().findVariable(name).isPresent()) {
                values.put(name, fresh.lookUp(name));
            }
        }
        if (fresh.hasReadPrivateValue()) {
            scope.fail(ExpressionErrors.createSecretMisuseProblem(
                    definition.step().call().position()));
        }
        return values;
    }
}
