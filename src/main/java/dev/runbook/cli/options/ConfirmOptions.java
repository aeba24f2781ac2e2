package dev.runbook.cli.options;

import picocli.CommandLine.Option;

/** The option that controls whether a command asks the user for confirmation. */
public final class ConfirmOptions {
    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    public boolean assumeYes;
}
