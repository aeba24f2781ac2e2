package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.VariableDefinition;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules for the steps under {@code finally}, which run locally after the outcome of a run is known. */
public final class FinallyStepValidator {
    /** The reserved step ID under which a run's outcome is stored. A step in a runbook cannot have this ID. */
    private static final String OUTCOME_KEY = "#run";

    private static final List<String> STEP_TYPES = List.of("command", "uri", "debug");

    static final VariableDefinition OUTCOME = VariableDefinition.ofScopeVariable(
            new ExpressionType.StaticType(ValueType.STRING, false), "steps." + OUTCOME_KEY + ".outcome", "run.outcome");

    /** The default host pattern of steps under {@code finally}, used to detect a step that sets its own hosts. */
    static final HostPattern CONTROLLER = HostPattern.all();

    private FinallyStepValidator() {}

    /** Returns the variables available to a step under {@code finally}, including {@code run.outcome}. */
    public static ExpressionScope createScope(Map<String, Object> inputs, String runId, String outcome) {
        var controller = new InventoryHost(
                "localhost", List.of(), Map.of(), new ConnectionSettingsResult.InvalidSettings(List.of()));
        return new ExpressionScope(controller, inputs, Map.of(OUTCOME_KEY, Map.of("outcome", outcome)), runId);
    }

    /** Returns the reason why a step cannot be used under {@code finally}, if there is one. */
    static Optional<Problem> findProblem(Step step, Map<String, Object> inputs) {
        var type = step.call().type().name();
        if (!STEP_TYPES.contains(type)) {
            return createUnsupportedStepProblem(
                    step,
                    "step type \"" + type + "\" cannot be used under \"finally\"",
                    "use one of the step types " + String.join(", ", STEP_TYPES)
                            + ", or move the step to the \"steps\" section");
        }
        if (AnsibleContent.of(step).isPresent()) {
            return createUnsupportedStepProblem(
                    step,
                    "the Ansible module \"" + type + "\" cannot be used under \"finally\"",
                    "use the step type instead, with the parameters that `runbook steps " + type + "` lists");
        }
        if (!step.hosts().equals(CONTROLLER) || step.id().isPresent()) {
            return createUnsupportedStepProblem(
                    step,
                    "a step under \"finally\" runs on the controller and cannot have a \"hosts\" or \"id\" field",
                    "remove the field");
        }
        if (step.delegate()
                .filter(host -> !host.toString().matches("localhost|127\\.0\\.0\\.1"))
                .isPresent()) {
            return createUnsupportedStepProblem(
                    step,
                    "a step under \"finally\" runs on the controller and cannot be delegated to another host",
                    "remove \"delegate_to\", or move the step to the \"steps\" section");
        }
        var parameters = step.call().resolveStaticParameters(inputs);
        if (Stream.of("undo", "changes", "restarts")
                .anyMatch(name -> !parameters.field(name).items().isEmpty())) {
            return createUnsupportedStepProblem(
                    step,
                    "a command in the \"finally\" section must not set \"undo\" or \"restarts\"",
                    "remove \"undo\" and \"restarts\", and set `irreversible: true`");
        }
        // A step that uses a result is bound only when the run ends, which is too late for these errors.
        return type.equals("command")
                        && parameters.field("read_only").hasValue(false)
                        && parameters.field("irreversible").hasValue(false)
                ? createUnsupportedStepProblem(
                        step,
                        "a command in the \"finally\" section must declare whether it changes anything",
                        "set `irreversible: true` or `read_only: true`")
                : step.call().findErrorInConstants();
    }

    private static Optional<Problem> createUnsupportedStepProblem(Step step, String summary, String hint) {
        return Optional.of(Problem.at(step.call().position(), "not-supported", summary, hint));
    }
}
