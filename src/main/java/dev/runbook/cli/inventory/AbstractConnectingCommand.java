package dev.runbook.cli.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.hosts.InventoryHostConnector;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Mixin;

/** A command that may connect to hosts. */
public abstract class AbstractConnectingCommand extends AbstractCommand {
    @Mixin
    public final ConnectionOptions connections = new ConnectionOptions(environment);

    protected AbstractConnectingCommand(CommandEnvironment environment) {
        super(environment);
    }

    /** Returns a connector that opens hosts by name, and prints the errors and warnings of the inventories. */
    protected final InventoryHostConnector createHostConnector(List<Path> inventories) {
        var nodes = new CliHostConnector(connections);
        var request = nodes.attachCredentials(RunbookTargetOptions.buildInventoryRequest(environment, inventories));
        return new InventoryHostConnector(request, nodes, new PlanListener() {
            @Override
            public void onProblems(List<Problem> problems) {
                terminal().printProblems(problems);
            }

            @Override
            public void onNotice(String text) {
                terminal().printNote(text);
            }
        });
    }
}
