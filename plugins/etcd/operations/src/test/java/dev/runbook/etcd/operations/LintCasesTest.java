package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.Repository;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.lint.Linter;
import dev.runbook.engine.language.lint.RunbookLintRule;
import dev.runbook.etcd.cluster.lint.ControlPlaneLintRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests each rule with the files in its directory under {@code lint}. The file fires.yml violates only that rule, and
 * the nearly identical clean.yml violates none. Both use inventory.yml, or fires.inventory.yml and clean.inventory.yml
 * respectively. Without an inventory file, no hosts are known.
 */
class LintCasesTest {
    private static final Path CASES = Path.of("src/test/resources/lint").toAbsolutePath();
    private static final Path PROJECT_ROOT = Repository.ROOT;

    static Stream<Named<RunbookLintRule>> rules() {
        return new Linter(Catalog.installed()).listRules().stream().map(rule -> Named.of(rule.kebabCaseName(), rule));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void reportsViolationOfEachRule(RunbookLintRule rule) throws IOException {
        var problems = lint(rule, "fires");

        assertThat(problems.stream().map(Problem::code)).containsExactly(rule.code());
        GoldenFiles.assertMatches(
                "lint/" + rule.kebabCaseName() + "/fires.txt", ProblemFormatter.formatProblems(problems, false));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void reportsNoProblemsForCleanRunbook(RunbookLintRule rule) throws IOException {
        assertThat(lint(rule, "clean")).isEmpty();
    }

    @Test
    void reportsNoProblemsForShippedRunbooks() throws IOException {
        for (var runbook : List.of("restore.yml", "backup.yml")) {
            for (var inventory : List.of("stacked.yml", "external.yml")) {
                assertThat(lint(PROJECT_ROOT, "runbooks/" + runbook, Optional.of("inventory/" + inventory)))
                        .as(runbook + " with " + inventory)
                        .isEmpty();
            }
            assertThat(lint(PROJECT_ROOT, "runbooks/" + runbook, Optional.empty()))
                    .as(runbook + " without an inventory")
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("dev.runbook.etcd.operations.ShippedRunbooksTest#runbooks")
    void findsNoUnplannedDowntimeInShippedRunbooks(String runbook) {
        assertThat(lint(PROJECT_ROOT, "runbooks/" + runbook, Optional.of("inventory/stacked.yml")))
                .noneMatch(problem -> problem.code().equals(ControlPlaneLintRules.UNDECLARED_OUTAGE.code()));
    }

    /**
     * With an inventory for external etcd, a runbook that was written for stacked etcd would not restore any member.
     */
    @Test
    void reportsSkippedMembersWhenStackedEtcdRunbookIsUsedWithExternalEtcd(@TempDir Path directory) throws IOException {
        var runbook = Files.writeString(
                directory.resolve("stacked.yml"), """
                    steps:
                      - include: %s
                        hosts: kube_control_plane
                        with: {snapshot: backup.db}
                    """.formatted(PROJECT_ROOT.resolve("runbooks/restore.yml")));

        assertThat(lint(PROJECT_ROOT, runbook.toString(), Optional.of("inventory/external.yml")))
                .anySatisfy(
                        problem -> assertThat(problem.code()).isEqualTo(ControlPlaneLintRules.MEMBER_EXCLUDED.code()));
    }

    private static List<Problem> lint(RunbookLintRule rule, String name) throws IOException {
        var directory = CASES.resolve(rule.kebabCaseName());
        return lint(
                directory,
                name + ".yml",
                Stream.of("inventory.yml", name + ".inventory.yml")
                        .filter(file -> Files.exists(directory.resolve(file)))
                        .findFirst());
    }

    private static List<Problem> lint(Path directory, String runbook, Optional<String> inventory) {
        var checked = new RunbookLoader(Catalog.installed())
                .validateRunbook(new RunbookLoadRequest(
                        Path.of(runbook),
                        inventory.map(Path::of).stream().toList(),
                        List.of(),
                        Optional.empty(),
                        Set.of(),
                        new InvocationEnvironment(directory, Path.of("/home/me"), "me")));
        assertThat(checked.problems()).isEmpty();
        return new Linter(Catalog.installed())
                .lint(checked.loaded().orElseThrow())
                .problems();
    }
}
