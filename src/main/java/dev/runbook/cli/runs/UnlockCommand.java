package dev.runbook.cli.runs;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractConnectingCommand;
import dev.runbook.cli.options.ConfirmOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook unlock} command, which shows and releases the locks on hosts. */
@Command(
        name = "unlock",
        description = {
            "Shows the owners of host locks, and releases the locks after confirmation.",
            "Use this command to remove a stale lock left by a crashed run. It does not roll anything back, so prefer"
                    + " resume or rollback for an unfinished run."
        })
public final class UnlockCommand extends AbstractConnectingCommand {
    @Parameters(
            paramLabel = "HOST",
            arity = "0..*",
            description = "The hosts to unlock. Default: all hosts in the inventory.")
    List<String> names = new ArrayList<>();

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Mixin
    ConfirmOptions confirmation = new ConfirmOptions();

    @Option(
            names = "--force",
            description =
                    "Release a lock even if its owner is still connected, or its unfinished run has stopped etcd.")
    boolean force;

    public UnlockCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws Exception {
        var hosts = createHostConnector(inventory.inventories());
        var opened = names.isEmpty() ? hosts.openAllHosts() : hosts.open(names);
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        try (var fleet = opened.get();
                var withSudo = hosts.openWithSudoWhereNeeded(fleet)) {
            var engine =
                    new Engine(new StateDirectory(environment).openRunStore(), hosts.connector(), environment.clock());
            return new UnlockWorkflow(terminal, engine, fleet, withSudo).unlock(confirmation.assumeYes, force);
        }
    }
}
