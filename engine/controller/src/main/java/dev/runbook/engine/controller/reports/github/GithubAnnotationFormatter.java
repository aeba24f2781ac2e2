package dev.runbook.engine.controller.reports.github;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.Severity;
import dev.runbook.api.model.SourcePosition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Formats problems as GitHub Actions workflow commands (docs.github.com, "Workflow commands for GitHub Actions").
 * Escaping follows the runner (src/Runner.Worker, ActionCommand). GitHub shows at most ten errors and ten warnings per
 * step.
 *
 * @param workspace the absolute path of the repository root, to which reported paths are relative
 * @param workingDirectory the absolute path of the directory against which the paths in problems are resolved
 */
public record GithubAnnotationFormatter(Path workspace, Path workingDirectory) {
    /** Formats an error or warning as a single-line GitHub Actions workflow command. */
    public String format(Problem problem) {
        var properties = new ArrayList<String>();
        if (problem.where() instanceof Problem.ProblemLocation.FileLocation(var position)) {
            properties.addAll(buildLocationProperties(position));
        }
        properties.add("title=" + escapeProperty(problem.code()));
        var where = switch (problem.where()) {
            case Problem.ProblemLocation.HostLocation(var host, var step) ->
                host + step.map(name -> ", step \"" + name + "\"").orElse("") + ": ";
            case Problem.ProblemLocation.FileLocation _, Problem.ProblemLocation.CommandLineLocation _ -> "";
        };
        var hint = problem.next().isEmpty() ? "" : "\n" + problem.next();
        return formatWorkflowCommand(problem.severity(), properties, where + problem.summary() + hint);
    }

    /** Formats an error that has no source location, such as the outcome of a run. */
    public static String formatError(String title, String text) {
        return formatWorkflowCommand(Severity.ERROR, List.of("title=" + escapeProperty(title)), text);
    }

    private List<String> buildLocationProperties(SourcePosition position) {
        var location = new ArrayList<String>();
        toRelativePath(position.file()).ifPresent(file -> location.add("file=" + escapeProperty(file)));
        location.add("line=" + position.line());
        location.add("col=" + position.column());
        location.add("endColumn=" + (position.column() + position.length()));
        return location;
    }

    /** Returns a path relative to the repository root, or empty for command-line input, which GitHub cannot link. */
    private Optional<String> toRelativePath(String name) {
        if (name.startsWith("-")) {
            return Optional.empty();
        }
        var file = workingDirectory.resolve(name).normalize();
        return Optional.of(
                file.startsWith(workspace) ? workspace.relativize(file).toString() : name);
    }

    private static String formatWorkflowCommand(Severity severity, List<String> properties, String message) {
        return "::" + (severity == Severity.NOTE ? "notice" : severity.label()) + " " + String.join(",", properties)
                + "::" + escapeData(message);
    }

    private static String escapeData(String text) {
        return OutputPolicy.current()
                .mask(text)
                .replace("%", "%25")
                .replace("\r", "%0D")
                .replace("\n", "%0A");
    }

    private static String escapeProperty(String text) {
        return escapeData(text).replace(":", "%3A").replace(",", "%2C");
    }
}
