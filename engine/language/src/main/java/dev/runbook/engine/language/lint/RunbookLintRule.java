package dev.runbook.engine.language.lint;

import dev.runbook.api.model.Severity;

/**
 * The description of a lint rule.
 *
 * @param code a stable identifier, such as {@code RB110}. The code of a removed rule is never reused.
 * @param kebabCaseName a name such as {@code duplicate-commit}
 * @param title a one-line summary of what the rule detects
 * @param documentation one Markdown paragraph that explains the reason for the rule and how to fix a violation
 */
public record RunbookLintRule(
        String code,
        String kebabCaseName,
        Severity severity,
        RuleScope requiredInput,
        String title,
        String documentation) {
    public enum RuleScope {
        RUNBOOK,
        INVENTORY,
        /** The lint rule is a heuristic that applies only when no inventory is provided. */
        NO_INVENTORY
    }
}
