package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a template, an expression or a regular expression that needs too much fails the plan at its line. */
@Tag("slow")
class EvaluationLimitsTest extends LocalShellsTestBase {
    private static final String TEMPLATE_STEP = "steps: [{template: {src: t.j2, dest: DIR/out}}]";
    private static final String LETTERS = "a".repeat(60);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration NEVER = Duration.ofHours(1);

    @BeforeEach
    void writeInventory() throws IOException {
        Files.writeString(
                directory.resolve("inventory.yml"),
                "all: {hosts: {a: {}}, children: {" + LETTERS + ": {}}, vars: {ansible_connection: local}}");
    }

    @Test
    void rejectsRegularExpressionThatOverflowsStack() throws Exception {
        Files.writeString(directory.resolve("t.j2"), "first line\n{{ ('ab' * 2000000) is match('(a|bc?)*$') }}");

        assertRejected(NEVER, TEMPLATE_STEP, "evaluation-limit", "t.j2:2:", "too deeply");
    }

    @Test
    void rejectsExpressionThatDoesNotEnd() throws Exception {
        var step = "steps: [{debug: \"{{ range(99999) | select('in', range(99999) | list) | list }}\"}]";

        assertRejected(SHORT, step, "evaluation-limit", "runbook.yml:2:", "CPU time");
    }

    @Test
    void rejectsChainOfVariablesThatDoubles() throws Exception {
        var chain = IntStream.range(0, 40)
                .mapToObj(link -> ", v%d: '{{ v%d }}{{ v%d }}'".formatted(link + 1, link, link))
                .collect(Collectors.joining());

        assertRejected(
                NEVER,
                "vars: {v0: x" + chain + "}\nsteps: [{debug: '{{ v40 }}'}]",
                "evaluation-limit",
                "runbook.yml:2:",
                "characters");
    }

    @Test
    void rejectsHostPatternThatDoesNotEnd() throws Exception {
        assertRejected(
                SHORT, "steps: [{hosts: '~(.*a){20}b', debug: x}]", "host-pattern", "runbook.yml:2:", "CPU time");
    }

    @Test
    void rejectsEditWhoseRegularExpressionOverflowsStack() throws Exception {
        Files.writeString(directory.resolve("file"), "ab".repeat(30_000));
        // Each group takes two frames for each character.
        var group = "(".repeat(200) + "a|bc?" + ")".repeat(200);
        var step = "steps: [{lineinfile: {path: DIR/file, regexp: '^" + group + "*$', line: x}}]";

        assertRejected(NEVER, step, "evaluation-limit", "runbook.yml:2:", "repeats too often");
    }

    private void assertRejected(Duration cpuLimit, String sections, String code, String position, String reason)
            throws Exception {
        var result = ScopedValue.where(EvaluationGuard.CPU_LIMIT, cpuLimit).call(() -> plan(sections));

        assertThat(result).isNotInstanceOf(PlanResult.PreparedPlan.class);
        var error = problems.stream().filter(Problem::isError).findFirst().orElseThrow();
        assertThat(error.summary()).contains(reason);
        assertThat(error.code()).isEqualTo(code);
        assertThat(error.where().toString()).contains(position);
    }
}
