package dev.runbook.cli.options;

import java.nio.file.Path;
import picocli.CommandLine.Mixin;

/** The options that select a runbook, its inputs and its hosts, and that control output and reports. */
public final class RunbookOptions {
    @Mixin
    public RunbookTargetOptions target = new RunbookTargetOptions();

    @Mixin
    public OutputOptions output = new OutputOptions();

    @Mixin
    public ReportOptions reports = new ReportOptions();

    public Path runbook() {
        return target.runbook();
    }
}
