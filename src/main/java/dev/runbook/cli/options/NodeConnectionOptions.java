package dev.runbook.cli.options;

import dev.runbook.cli.environment.CommandEnvironment;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options for connecting to hosts or replacing them with simulated hosts. */
public final class NodeConnectionOptions {
    @Mixin
    final ConnectionOptions connections;

    @Spec(Spec.Target.MIXEE)
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--simulate",
            description = "Use simulated hosts instead of the inventory hosts. Does not connect to any host.")
    boolean simulate;

    @Mixin
    FactsFileOptions factsOptions = new FactsFileOptions();

    public NodeConnectionOptions(CommandEnvironment environment) {
        connections = new ConnectionOptions(environment);
    }

    /** Returns the connection options. Rejects {@code --facts} without {@code --simulate}. */
    public ConnectionOptions connectionOptions() {
        if (factsOptions.factsFile().isPresent() && !simulate) {
            throw new ParameterException(
                    spec.commandLine(), "--facts applies only to simulated nodes and requires --simulate");
        }
        return connections.simulate(simulate).facts(factsOptions.factsFile());
    }
}
