package dev.runbook.engine.language.lint;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import java.util.Optional;

/**
 * A lint rule violation at one position in a runbook. The {@code step} field is empty if the violation concerns the
 * whole runbook.
 */
public record LintFinding(
        RunbookLintRule rule, Optional<LintTargetStep> step, SourcePosition position, String summary, String hint) {

    public static LintFinding of(
            RunbookLintRule rule, LintTargetStep step, SourcePosition position, String summary, String hint) {
        return new LintFinding(rule, Optional.of(step), position, summary, hint);
    }

    public static LintFinding of(RunbookLintRule rule, LintTargetStep step, String summary, String hint) {
        return of(rule, step, step.position(), summary, hint);
    }

    Problem toProblem() {
        return new Problem(
                rule.severity(), rule.code(), new Problem.ProblemLocation.FileLocation(position), summary, hint);
    }
}
