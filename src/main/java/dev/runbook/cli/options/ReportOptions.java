package dev.runbook.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for writing report files for CI servers and for people. */
public final class ReportOptions {
    @Option(
            names = "--junit",
            paramLabel = "FILE",
            description = "Write a JUnit report with a case for each problem, and for each host in each step.")
    @Nullable
    Path junit;

    @Option(
            names = "--summary",
            paramLabel = "FILE",
            description = "Write a summary in Markdown. On GitHub Actions it is also added to the job's summary.")
    @Nullable
    Path summary;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description =
                    "Write the result as one HTML page into a folder, which is created if it is missing. The page needs"
                            + " no network; its name has the run's id.")
    @Nullable
    Path report;

    public Optional<Path> report() {
        return Optional.ofNullable(report);
    }

    public Optional<Path> junit() {
        return Optional.ofNullable(junit);
    }

    public Optional<Path> summary() {
        return Optional.ofNullable(summary);
    }
}
