package dev.runbook.cli.options;

import picocli.CommandLine.Option;

/** The option that controls whether a run may skip hosts or members that are not essential. */
public final class SkipUnreachableOptions {
    @Option(
            names = "--strict",
            description = "Refuse to run if any host or etcd member would be skipped. By default, some runs, such as"
                    + " backups, skip unreachable hosts.")
    public boolean strict;
}
