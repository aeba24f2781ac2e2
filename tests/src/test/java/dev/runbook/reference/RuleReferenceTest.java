package dev.runbook.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.engine.controller.reports.LintRuleDocGenerator;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.lint.Linter;
import dev.runbook.engine.language.lint.RunbookLintRule;
import java.io.IOException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that the lint rule page in docs/ is up to date. {@code -Dgolden.update=true} regenerates the page. */
class RuleReferenceTest {
    @Test
    void keepsLintRuleDocumentationUpToDate() throws IOException {
        GoldenFiles.assertReferencePageMatches(
                "lint-rules.md",
                new Linter(Catalog.installed())
                        .listRules().stream()
                                .map(rule -> String.join("\n", LintRuleDocGenerator.render(rule)))
                                .collect(Collectors.joining("\n\n")));
    }

    @Test
    void requiresRuleCodesToBeUniqueAndSorted() {
        var codes = new Linter(Catalog.installed())
                .listRules().stream().map(RunbookLintRule::code).toList();
        assertThat(codes).doesNotHaveDuplicates().isSorted().allMatch(code -> code.matches("RB[1-9]\\d\\d"));
    }
}
