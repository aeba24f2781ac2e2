package dev.runbook.engine.controller.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.ProblemFormatter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemTextTest {
    @Test
    void underlinesProblemLocation() {
        var position = new SourcePosition("r.yml", 12, 7, 8, "      snapshto: x.db");
        assertThat(render(Problem.at(position, "unknown-field", "there is no such field", "did you mean snapshot?")))
                .isEqualTo("""
                    r.yml:12:7: error[unknown-field]: there is no such field
                     12 |       snapshto: x.db
                        |       ^^^^^^^^
                      = did you mean snapshot?
                    """);
    }

    @Test
    void separatesMultipleProblemsInOutput() {
        var problem = Problem.onCommandLine("a", "first", "").asWarning();
        assertThat(ProblemFormatter.formatProblems(
                        List.of(problem, Problem.onHost("cp1", "b", "second", "do it")), false))
                .isEqualTo("""
                    warning[a]: first

                    cp1: error[b]: second
                      = do it
                    """);
    }

    @Test
    void truncatesLongLinesAroundProblemLocation() {
        var line = "x".repeat(500) + "HERE" + "y".repeat(500);
        var rendered = render(Problem.at(new SourcePosition("f", 1, 501, 4, line), "c", "s", ""))
                .lines()
                .toList();
        assertThat(rendered.get(1)).hasSizeLessThan(130).contains("HERE");
        assertThat(rendered.get(2).indexOf('^')).isEqualTo(rendered.get(1).indexOf("HERE"));
        assertThat(rendered.get(2)).endsWith("^^^^");
    }

    @Test
    void preservesTabsAndReplacesControlCharacters() {
        var rendered = render(Problem.at(new SourcePosition("f", 1, 2, 1, "\tx\u001B[31m"), "c", "bad \u001B[0m", ""));
        assertThat(rendered).contains(" 1 | \tx\uFFFD[31m\n", "   | \t^\n").doesNotContain("\u001B");
    }

    @Test
    void usesColorWhenRequested() {
        var problem = Problem.onCommandLine("a", "first", "");
        assertThat(ProblemFormatter.formatProblems(List.of(problem), true)).contains("\u001B[1;31merror[a]\u001B[0m");
    }

    private static String render(Problem problem) {
        return ProblemFormatter.formatProblems(List.of(problem), false);
    }

    @Test
    void printsSharedProblemOnceForAllHosts() {
        var problems = List.of(
                Problem.onHost("cp1", "alarm", "NOSPACE is active", "free up space"),
                Problem.onHost("cp2", "alarm", "CORRUPT is active", ""),
                Problem.onHost("cp3", "alarm", "NOSPACE is active", "free up space"));

        assertThat(ProblemFormatter.formatProblems(problems, false)).isEqualTo("""
            cp1, cp3: error[alarm]: NOSPACE is active
              = free up space

            cp2: error[alarm]: CORRUPT is active
            """);
    }
}
