package dev.runbook.engine.language.lint;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.language.LintRuleSuppression;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks a runbook against the general rules and the {@link LintRuleSet} of each plugin. */
public final class Linter {
    private final Catalog catalog;

    public Linter(Catalog catalog) {
        this.catalog = catalog;
    }

    /** The lint findings in source order, and the findings that the runbook suppresses. */
    public record LintResult(List<Problem> problems, List<SuppressedFinding> suppressed) {
        public LintResult {
            problems = List.copyOf(problems);
            suppressed = List.copyOf(suppressed);
        }

        public boolean hasErrors() {
            return problems.stream().anyMatch(Problem::isError);
        }
    }

    /** A lint finding that the runbook suppresses, with the stated reason. */
    public record SuppressedFinding(Problem problem, LintRuleSuppression allowance) {}

    public LintResult lint(RunbookLoadResult.LoadedRunbook loaded) {
        var scope = LintScope.of(catalog, loaded);
        List<LintFinding> found = new ArrayList<>();
        listRuleSets().forEach(rules -> rules.check(scope, found::add));
        var suppressor = new LintFindingSuppressor(this, scope);
        List<LintFinding> remaining = new ArrayList<>();
        List<SuppressedFinding> suppressed = new ArrayList<>();
        // Steps that inherit the runbook's hosts share one source position, so report each rule only once per position.
        Set<List<Object>> reported = new HashSet<>();
        for (var finding : found) {
            if (reported.add(List.of(finding.rule().code(), finding.position()))) {
                suppressor
                        .findSuppression(finding)
                        .ifPresentOrElse(
                                allowance -> suppressed.add(new SuppressedFinding(finding.toProblem(), allowance)),
                                () -> remaining.add(finding));
            }
        }
        suppressor.checkSuppressions(remaining::add);
        remaining.sort(Comparator.comparing(LintFinding::position)
                .thenComparing(finding -> finding.rule().code()));
        return new LintResult(remaining.stream().map(LintFinding::toProblem).toList(), suppressed);
    }

    /** Returns all rules, ordered by code. */
    public List<RunbookLintRule> listRules() {
        return listRuleSets()
                .flatMap(set -> set.rules().stream())
                .sorted(Comparator.comparing(RunbookLintRule::code))
                .toList();
    }

    /** Finds a rule by its code or name, ignoring case. */
    public Optional<RunbookLintRule> findRule(String name) {
        return listRules().stream()
                .filter(rule -> rule.code().equalsIgnoreCase(name)
                        || rule.kebabCaseName().equalsIgnoreCase(name))
                .findFirst();
    }

    /** Returns the hint for an unknown rule name. */
    public String suggestRuleName(String name) {
        var known = listRules().stream()
                .flatMap(rule -> Stream.of(rule.code(), rule.kebabCaseName()))
                .toList();
        return SpellingSuggester.buildSuggestionOrFallback(
                name,
                known,
                "run " + SuggestedCommand.of("validate", "--explain").inBackticks() + " to list the rules");
    }

    private Stream<LintRuleSet> listRuleSets() {
        return Stream.concat(Stream.of(new GeneralLintRules()), catalog.extensions(LintRuleSet.class).stream());
    }
}
