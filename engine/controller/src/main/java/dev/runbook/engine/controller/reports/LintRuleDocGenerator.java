package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.Severity;
import dev.runbook.engine.language.lint.RunbookLintRule;
import java.util.List;

/** Generates the Markdown reference of a lint rule. A test uses this class to generate the page in docs/. */
public final class LintRuleDocGenerator {
    private LintRuleDocGenerator() {}

    public static List<String> render(RunbookLintRule rule) {
        var scope = switch (rule.requiredInput()) {
            case RUNBOOK -> "";
            case INVENTORY -> " This rule is checked only when an inventory is specified.";
            case NO_INVENTORY -> " This rule is checked only when no inventory is specified.";
        };
        var summary = (rule.severity() == Severity.ERROR ? "Error: " : "Warning: ") + rule.title() + "." + scope;
        return List.of(
                "## " + rule.code() + " " + rule.kebabCaseName(), "", "*" + summary + "*", "", rule.documentation());
    }

    /** Formats a lint rule as one line in the list of all lint rules. */
    public static String renderListEntry(RunbookLintRule rule) {
        return "%-6s %-26s %-8s %s"
                .formatted(rule.code(), rule.kebabCaseName(), rule.severity().label(), rule.title());
    }
}
