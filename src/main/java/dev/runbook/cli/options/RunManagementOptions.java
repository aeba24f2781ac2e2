package dev.runbook.cli.options;

import dev.runbook.cli.environment.CommandEnvironment;
import picocli.CommandLine.Mixin;

/** The connection, output and confirmation options for commands that operate on earlier runs or their locks. */
public final class RunManagementOptions {
    @Mixin
    public final ConnectionOptions connections;

    @Mixin
    public OutputOptions output = new OutputOptions();

    @Mixin
    ConfirmOptions confirmation = new ConfirmOptions();

    public RunManagementOptions(CommandEnvironment environment) {
        connections = new ConnectionOptions(environment);
    }

    public boolean assumeYes() {
        return confirmation.assumeYes;
    }
}
