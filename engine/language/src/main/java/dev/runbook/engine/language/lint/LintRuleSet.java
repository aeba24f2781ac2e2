package dev.runbook.engine.language.lint;

import java.util.List;
import java.util.function.Consumer;

/**
 * The lint rules of a plugin. A plugin declares its implementation in {@code META-INF/services}.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface LintRuleSet {
    /** Returns every rule that {@link #check} can report. */
    default List<RunbookLintRule> rules() {
        return List.of();
    }

    /** Reports the violations in any order. The linter sorts them and applies the runbook's {@code allow} entries. */
    default void check(LintScope scope, Consumer<LintFinding> findings) {}

    /** Returns whether a required step may select no host, because the inventory declares that there is none for the step. */
    default boolean canSelectNoHost(LintScope scope, LintTargetStep step) {
        return false;
    }
}
