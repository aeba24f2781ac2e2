package dev.runbook.cli.runs;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.InventoryConnectionFactory;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.RunManagementOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
public final class UnlockCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "HOST",
            arity = "0..*",
            description = "The hosts to unlock. Default: all hosts in the inventory.")
    List<String> names = new ArrayList<>();

    @Mixin
    final InventoryOptions inventory;

    @Mixin
    final RunManagementOptions options;

    @Option(
            names = "--force",
            description =
                    "Release a lock even if its owner is still connected, or its unfinished run has stopped etcd.")
    boolean force;

    private final CommandEnvironment environment;

    public UnlockCommand(CommandEnvironment environment) {
        this.environment = environment;
        inventory = new InventoryOptions(environment);
        options = new RunManagementOptions(environment);
    }

    @Override
    public Integer call() throws Exception {
        var terminal = Terminal.of(environment, options.output);
        var hosts = new InventoryConnectionFactory(terminal, inventory.inventories(), options.connections).hosts();
        var opened = names.isEmpty() ? hosts.openAllHosts() : hosts.open(names);
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT.number();
        }
        try (var fleet = opened.get();
                var withSudo = hosts.openWithSudoWhereNeeded(fleet)) {
            var engine =
                    new Engine(new StateDirectory(environment).openRunStore(), hosts.connector(), environment.clock());
            return new UnlockWorkflow(terminal, engine, fleet, withSudo)
                    .unlock(options.assumeYes(), force)
                    .number();
        }
    }
}
