package dev.runbook.cli.options;

import dev.runbook.cli.environment.CommandEnvironment;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;

/** The options that select a runbook, its inputs and its hosts, and that control output and reports. */
public final class RunbookOptions {
    @Mixin
    public final RunbookTargetOptions target;

    @Mixin
    public ReportOptions reports = new ReportOptions();

    public RunbookOptions(CommandEnvironment environment) {
        target = new RunbookTargetOptions(environment);
    }

    public Path runbook() {
        return target.runbook();
    }
}
