package dev.runbook.cli.options;

import picocli.CommandLine.Option;

/** The option that controls whether a run may skip hosts or members that are not essential. */
public final class CompletenessOptions {
    @Option(
            names = "--strict",
            description =
                    "Refuse a run that has to leave out a host or a member, though it could do without, as a backup"
                            + " can.")
    boolean strict;

    public boolean strict() {
        return strict;
    }
}
