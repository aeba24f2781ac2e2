package dev.runbook.engine.language;

import dev.runbook.api.model.SourcePosition;

/**
 * An {@code allow} entry, which suppresses a rule of {@code runbook validate} for one step or for the whole runbook.
 *
 * @param rule the rule's code or name, as written
 * @param reason why the rule does not apply, never blank
 */
public record LintRuleSuppression(String rule, String reason, SourcePosition position) {
    public LintRuleSuppression {
        if (reason.isBlank()) {
            throw new IllegalArgumentException("a rule suppression requires a reason");
        }
    }
}
