package dev.runbook.engine.controller.reports.github;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.RecordArbitraries;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class AnnotationsTest {
    private static final GithubAnnotationFormatter ANNOTATIONS =
            new GithubAnnotationFormatter(Path.of("/w/repo"), Path.of("/w/repo/ops"));

    @Test
    void reportsPathsRelativeToRepository() {
        var problem = Problem.at(
                new SourcePosition("restore.yml", 3, 5, 10, "    stopp-etcd:"),
                "unknown-step",
                "no such step",
                "see steps");
        assertThat(ANNOTATIONS.format(problem))
                .isEqualTo("::error file=ops/restore.yml,line=3,col=5,endColumn=15,title=unknown-step"
                        + "::no such step%0Asee steps");
    }

    @Test
    void keepsPathOutsideRepositoryAndOmitsPathForCommandLineInput() {
        assertThat(ANNOTATIONS.format(Problem.at(new SourcePosition("/etc/hosts.yml", 1, 1, 1, ""), "a", "b", "")))
                .isEqualTo("::error file=/etc/hosts.yml,line=1,col=1,endColumn=2,title=a::b");
        assertThat(ANNOTATIONS.format(Problem.at(new SourcePosition("-e", 1, 1, 1, ""), "a", "b", "")))
                .isEqualTo("::error line=1,col=1,endColumn=2,title=a::b");
    }

    @Test
    void escapesSpecialCharactersInAnnotations() {
        assertThat(ANNOTATIONS.format(
                        Problem.onHost("cp1", "a:b,c", "100% of 1,2: full", "").asWarning()))
                .isEqualTo("::warning title=a%3Ab%2Cc::cp1: 100%25 of 1,2: full");
        assertThat(new GithubAnnotationFormatter(Path.of("/w"), Path.of("/w"))
                        .format(Problem.at(new SourcePosition("a,b:c%.yml", 1, 1, 1, ""), "x", "y", "")))
                .startsWith("::error file=a%2Cb%3Ac%25.yml,line=1");
    }

    /** Every problem becomes a single command on one line, and its message can be decoded again. */
    @Property(tries = 300)
    void formatsEachProblemAsSingleLine(@ForAll("problems") Problem problem) {
        var line = ANNOTATIONS.format(problem);
        assertThat(line).doesNotContain("\n", "\r");
        var parts = line.split("::", 3);
        assertThat(parts[0]).isEmpty();
        assertThat(List.of(parts[1].split(",")))
                .allMatch(part -> part.matches("(error |warning |notice )?(file|line|col|endColumn|title)=[^,]*"));
        var message = parts[2].replace("%0A", "\n").replace("%0D", "\r").replace("%25", "%");
        assertThat(message).contains(problem.summary());
    }

    @Provide
    Arbitrary<Problem> problems() {
        return RecordArbitraries.of(Problem.class);
    }

    @Test
    void formatsErrorWithoutLocation() {
        assertThat(GithubAnnotationFormatter.formatError("rolled back", "failed on cp1\nbecause"))
                .isEqualTo("::error title=rolled back::failed on cp1%0Abecause");
    }

    @Test
    void includesStepNameInAnnotation() {
        var problem = new Problem(
                dev.runbook.api.model.Severity.ERROR,
                "x",
                new Problem.ProblemLocation.HostLocation("cp1", Optional.of("Stop")),
                "why",
                "");
        assertThat(ANNOTATIONS.format(problem)).isEqualTo("::error title=x::cp1, step \"Stop\": why");
    }
}
