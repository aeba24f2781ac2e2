package dev.runbook.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for writing JUnit, Markdown and HTML reports. */
public final class ReportOptions {
    @Option(
            names = "--junit",
            paramLabel = "FILE",
            description = "Write a JUnit report with a test case for each problem and for each host in each step.")
    @Nullable
    Path junit;

    @Option(
            names = "--summary",
            paramLabel = "FILE",
            description = "Write a Markdown summary. On GitHub Actions, the summary is also added to the job summary.")
    @Nullable
    Path summary;

    @Option(
            names = "--html",
            paramLabel = "PATH",
            description = "Write the result as a self-contained HTML page. If PATH does not end in .html, it is a"
                    + " directory that is created if necessary, and the file name includes the run ID.")
    @Nullable
    Path html;

    public Optional<Path> htmlReportFile() {
        return Optional.ofNullable(html).filter(path -> path.toString().endsWith(".html"));
    }

    public Optional<Path> htmlReportDirectory() {
        if (htmlReportFile().isPresent()) {
            return Optional.empty();
        }
        return Optional.ofNullable(html);
    }

    public Optional<Path> junitReportFile() {
        return Optional.ofNullable(junit);
    }

    public Optional<Path> markdownSummaryFile() {
        return Optional.ofNullable(summary);
    }
}
