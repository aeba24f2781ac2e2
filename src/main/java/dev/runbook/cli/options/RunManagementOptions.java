package dev.runbook.cli.options;

import picocli.CommandLine.Mixin;

/** The connection, output and confirmation options for commands that operate on earlier runs or their locks. */
public final class RunManagementOptions {
    @Mixin
    public ConnectionOptions connections = new ConnectionOptions();

    @Mixin
    public OutputOptions output = new OutputOptions();

    @Mixin
    ConfirmOptions confirmation = new ConfirmOptions();

    public boolean assumeYes() {
        return confirmation.assumeYes;
    }
}
