package dev.runbook.cli.options;

import picocli.CommandLine.Mixin;

/** The options for connecting to hosts or replacing them with simulated nodes. */
public final class NodeOptions {
    @Mixin
    ConnectionOptions connections = new ConnectionOptions();

    @Mixin
    SimulateOptions simulation = new SimulateOptions();

    /** Returns the connection options. Rejects {@code --facts} without {@code --simulate}. */
    public ConnectionOptions connections() {
        return simulation.applyTo(connections);
    }
}
