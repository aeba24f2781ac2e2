package dev.runbook.cli.options;

import picocli.CommandLine.Option;

/** The option that controls how much detail of a plan is shown. */
public final class PlanVerbosityOptions {
    @Option(
            names = {"-v", "--details"},
            description =
                    "Show every step, batch and action, including unchanged steps. During a run, also show the output"
                            + " of commands.")
    public boolean details;
}
