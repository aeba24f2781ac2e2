package dev.runbook.cli.terminal;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.controller.reports.github.GithubAnnotationFormatter;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The CI server that runs this job, as described by its environment variables.
 *
 * @param root the repository root, or the current directory if no CI server is detected
 * @param annotations the formatter for problems that GitHub Actions shows next to source lines
 * @param stepSummary the file that GitHub Actions shows as the job summary, which earlier steps may already have
 *     written to
 */
record CiEnvironment(Path root, Optional<GithubAnnotationFormatter> annotations, Optional<Path> stepSummary) {
    static CiEnvironment of(CommandEnvironment environment) {
        var workingDirectory = environment.directory().toAbsolutePath();
        var root = environment
                .findVariable("GITHUB_WORKSPACE")
                .or(() -> environment.findVariable("CI_PROJECT_DIR"))
                .map(directory -> workingDirectory.resolve(directory).normalize())
                .orElse(workingDirectory);
        boolean github = environment.findVariable("GITHUB_ACTIONS").isPresent();
        return new CiEnvironment(
                root,
                github ? Optional.of(new GithubAnnotationFormatter(root, workingDirectory)) : Optional.empty(),
                github ? environment.findPathVariable("GITHUB_STEP_SUMMARY") : Optional.empty());
    }
}
