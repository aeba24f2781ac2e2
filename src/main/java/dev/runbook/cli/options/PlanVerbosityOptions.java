package dev.runbook.cli.options;

import picocli.CommandLine.Option;

/** The options that control how much detail of a plan is shown. */
public final class PlanVerbosityOptions {
    @Option(
            names = {"-v", "--details"},
            description =
                    "Show every step, batch and action, including unchanged steps. During a run, also show the output"
                            + " of commands. -vv and -vvv do the same.")
    boolean[] occurrences = {};

    @Option(
            names = {"-D", "--diff"},
            description = "Show the changes to files without a terminal too. The plan command always shows them.")
    boolean diff;

    public boolean wantsDiffs() {
        return diff;
    }

    public boolean isDetailed() {
        return occurrences.length > 0;
    }
}
