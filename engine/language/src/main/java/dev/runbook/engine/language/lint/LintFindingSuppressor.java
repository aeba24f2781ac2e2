package dev.runbook.engine.language.lint;

import dev.runbook.engine.language.LintRuleSuppression;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Suppresses the lint findings that match an {@code allow} entry, and reports unused entries. */
final class LintFindingSuppressor {
    private final RunbookLoadResult.LoadedRunbook loaded;
    private final Linter linter;
    private final LintScope scope;
    private final Set<LintRuleSuppression> used = new HashSet<>();

    LintFindingSuppressor(Linter linter, LintScope scope) {
        this.linter = linter;
        this.loaded = scope.loaded();
        this.scope = scope;
    }

    /** Returns the {@code allow} entry that suppresses a finding, checking the step first and then the runbook. */
    Optional<LintRuleSuppression> findSuppression(LintFinding finding) {
        List<LintRuleSuppression> suppressions = new ArrayList<>(
                finding.step().map(step -> step.definition().suppressions()).orElse(List.of()));
        suppressions.addAll(loaded.runbook().suppressions());
        var found = suppressions.stream()
                .filter(suppression -> linter.findRule(suppression.rule()).equals(Optional.of(finding.rule())))
                .findFirst();
        found.ifPresent(used::add);
        return found;
    }

    /** Reports unknown and unused lint suppressions. Call {@link #findSuppression} for every lint finding first. */
    void checkSuppressions(Consumer<LintFinding> findings) {
        loaded.runbook().suppressions().forEach(suppression -> checkSuppressions(suppression, true, findings));
        // The steps of a block or loop share their lint suppressions, so report each suppression only once.
        Map<LintRuleSuppression, Boolean> mayApply = new LinkedHashMap<>();
        for (var step : loaded.selectedSteps()) {
            step.suppressions()
                    .forEach(suppression -> mayApply.merge(suppression, hasHostsInInventory(step), Boolean::logicalOr));
        }
        mayApply.forEach((suppression, mayRun) -> checkSuppressions(suppression, mayRun, findings));
    }

    /** Returns whether a step runs on at least one host of the current inventory. */
    private boolean hasHostsInInventory(Step step) {
        return scope.stepsWithoutHosts().stream()
                .noneMatch(idle -> idle.definition().equals(step));
    }

    private void checkSuppressions(LintRuleSuppression suppression, boolean mayRun, Consumer<LintFinding> findings) {
        var rule = linter.findRule(suppression.rule());
        if (rule.isEmpty()) {
            findings.accept(createFinding(
                    GeneralLintRules.UNKNOWN_RULE,
                    suppression,
                    "unknown lint rule \"" + suppression.rule() + "\"",
                    linter.suggestRuleName(suppression.rule())));
        } else if (mayRun && !used.contains(suppression) && wasRuleFullyEvaluated(rule.get())) {
            findings.accept(createFinding(
                    GeneralLintRules.UNUSED_ALLOW,
                    suppression,
                    "rule " + rule.get().code() + " (" + rule.get().kebabCaseName()
                            + ") is suppressed here, but no step violates it",
                    "remove the \"allow\" entry, because it could hide future violations"));
        }
    }

    /**
     * Returns whether the linter evaluated a rule for the whole runbook. This is false if tags or {@code --limit}
     * filter the runbook. It is also false if the presence or absence of an inventory disables the rule.
     */
    private boolean wasRuleFullyEvaluated(RunbookLintRule rule) {
        var isUnfiltered = !loaded.options().hasTagFilter() && loaded.limit().isEmpty();
        // Never report a suppression of the "no hosts selected" rule as unused. The suppression may be needed with a
        // different inventory, in which the step has no hosts.
        return isUnfiltered
                && !rule.equals(GeneralLintRules.NO_HOSTS_SELECTED)
                && switch (rule.requiredInput()) {
                    case RUNBOOK -> true;
                    case INVENTORY -> scope.knowsHosts();
                    case NO_INVENTORY -> !scope.knowsHosts();
                };
    }

    private static LintFinding createFinding(
            RunbookLintRule rule, LintRuleSuppression suppression, String summary, String hint) {
        return new LintFinding(rule, Optional.empty(), suppression.position(), summary, hint);
    }
}
