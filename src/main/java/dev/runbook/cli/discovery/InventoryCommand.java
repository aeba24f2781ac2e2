package dev.runbook.cli.discovery;

import dev.runbook.api.model.SuggestedCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "inventory",
        description = "Generates and displays inventories.",
        subcommands = {DiscoverCommand.class, ShowCommand.class})
public final class InventoryCommand implements Runnable {
    @Spec
    CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(),
                "no command specified; try "
                        + SuggestedCommand.of("inventory", "discover", "USER@HOST")
                                .inBackticks());
    }
}
