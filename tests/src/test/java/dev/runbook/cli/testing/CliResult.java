package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** The exit code and the output of a CLI invocation. */
public record CliResult(int exitCode, String stdout, String stderr, Duration elapsed) {
    static final Pattern RUN = Pattern.compile("\\b\\d{8}-\\d{6}-[0-9a-f]{4}\\b");

    /** Matches the periodic reports about a wait, whose number depends on the speed of the machine. */
    private static final Pattern PERIODIC_REPORT =
            Pattern.compile("^ {8}(.*, \\d+ (s|min)\\b|API downtime: )|: \\d+ s elapsed$");

    /** The limit for the steady lines of a restore. A screen has 60 lines, and four minutes of waiting add three. */
    public static final int MAX_RESTORE_LINES = 57;

    /** Returns the lines of standard output and standard error that do not depend on how long the command took. */
    public List<String> listSteadyLines() {
        return (stdout + stderr)
                .lines()
                .filter(PERIODIC_REPORT.asPredicate().negate())
                .toList();
    }

    /** Asserts the exit code. The failure message includes the complete output. */
    public CliResult expect(ExitCode expected) {
        assertThat(exitCode).as("exit code of%n%s", this).isEqualTo(expected.number());
        return this;
    }

    /** Returns the run ID that appears in the output. */
    public String runId() {
        var matcher = RUN.matcher(stdout + stderr);
        assertThat(matcher.find()).as("a run ID appears in%n%s", this).isTrue();
        return matcher.group();
    }

    @Override
    public String toString() {
        return "--- exit code %d after %d ms%n--- stdout%n%s--- stderr%n%s"
                .formatted(exitCode, elapsed.toMillis(), stdout, stderr);
    }
}
