package dev.runbook.cli.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Sha256;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.Mixins;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cluster.discovery.ClusterDiscoverer.DiscoveryResult;
import dev.runbook.cluster.discovery.DiscoveredHost;
import dev.runbook.runner.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;

/** Replaces each {@code -i [USER@]HOST} of a command with an inventory file of the cluster that the host belongs to. */
public final class DiscoveredInventories {
    private DiscoveredInventories() {}

    /** Discovers and saves the inventories. Returns an exit code if a discovery failed and its reason was printed. */
    public static Optional<ExitCode> replaceHosts(CommandSpec command) throws UsageException {
        var option = command.findOption("--inventory");
        var connections = Mixins.find(command, ConnectionOptions.class);
        if (option == null || connections.isEmpty()) {
            return Optional.empty();
        }
        boolean runsRunbook = Set.of("plan", "apply").contains(command.name());
        var inventories = new ArrayList<>(option.<List<Path>>getValue());
        for (int index = 0; index < inventories.size(); index++) {
            var host = inventories.get(index).toString();
            if (!InventoryOptions.isHost(host)) {
                continue;
            }
            if (command.commandLine().getParseResult().hasMatchedOption("--simulate")) {
                throw new UsageException("--simulate does not connect to " + host + "; pass an inventory file with -i");
            }
            var terminal = Terminal.forCurrentProcess(
                    Mixins.find(command, OutputOptions.class).orElseThrow());
            var first = DiscoverCommand.parseDestination(host);
            var login = SshLoginSettings.of(Optional.of(first), List.of(), connections.get());
            // The command itself reports the hosts that it cannot reach.
            Consumer<List<Problem>> report = problems -> terminal.printProblems(problems.stream()
                    .filter(problem -> problem.isError() || !problem.code().equals("unreachable"))
                    .toList());
            switch (login.discover(terminal, first.address(), report)) {
                case DiscoveryResult.DiscoveryFailure failure -> {
                    if (runsRunbook) {
                        terminal.printNote(
                                "To use only this host, without discovering a cluster, add a comma: -i " + host + ",");
                    }
                    return Optional.of(DiscoverCommand.toExitCode(failure));
                }
                case DiscoveryResult.DiscoverySuccess(var hosts) -> {
                    var text = login.renderInventory(hosts);
                    var file = save(host, text);
                    inventories.set(index, file);
                    if (runsRunbook) {
                        text.lines().forEach(terminal::printNote);
                    }
                    var names =
                            hosts.listHosts().stream().map(DiscoveredHost::name).toList();
                    terminal.printNote("Discovered " + String.join(", ", names) + ". Saved the inventory as " + file);
                }
            }
        }
        option.setValue(inventories);
        return Optional.empty();
    }

    /** Names the file after its content, because an earlier run needs its own inventory to resume or revert. */
    private static Path save(String host, String text) throws UsageException {
        var directory = StateDirectory.resolveInventoryDirectory();
        var file = directory.resolve(host.replaceFirst(".*@", "").replaceAll("[^\\w.-]", "_") + "-"
                + Sha256.hashText(text).substring(0, 8) + ".yml");
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UsageException("cannot create " + directory + "; set RUNBOOK_STATE to a writable directory");
        }
        AtomicFile.writePublic(file, text);
        return file;
    }
}
