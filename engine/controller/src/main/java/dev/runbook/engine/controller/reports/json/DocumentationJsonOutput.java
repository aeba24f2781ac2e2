package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.model.Severity;
import dev.runbook.api.step.Doc;
import dev.runbook.engine.language.lint.RunbookLintRule;
import java.util.List;
import java.util.Optional;

/** The JSON output records that document step types and lint rules. */
public sealed interface DocumentationJsonOutput extends JsonOutputRecord {
    @Doc("The reference documentation of a step type.")
    record StepType(String name, String summary, List<StepField> fields, List<StepOutput> outputs)
            implements DocumentationJsonOutput {}

    @Doc("A field of a step type.")
    record StepField(
            String name,

            @Doc("The type of the field, such as 'list of string'.")
            String fieldType,

            boolean required,
            @Doc("The default value, in YAML syntax.") Optional<String> defaultValue,
            String doc) {}

    @Doc("A value that a step type provides to later steps.")
    record StepOutput(String name, String outputType, String doc) {}

    @Doc("A lint rule that `runbook validate` checks.")
    record LintRule(
            @Doc("The rule code, such as RB101.") String code,

            @Doc("The rule name, such as api-server-running.")
            String name,

            Severity severity,

            @Doc("A one-line description of the problem that the rule detects.")
            String title,

            @Doc("The rationale for the rule and how to fix a violation, in Markdown.")
            String doc,

            @Doc("Whether the lint rule needs only the runbook, also needs an inventory, or applies only without an"
                    + " inventory.")
            RunbookLintRule.RuleScope requiredInput)
            implements DocumentationJsonOutput {}
}
