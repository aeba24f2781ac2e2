package dev.runbook.cli.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.TerminalHostKeyPrompt;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.Mixins;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer.DiscoveryResult;
import dev.runbook.etcd.cluster.discovery.MemberHostMatcher;
import dev.runbook.etcd.cluster.discovery.MembershipConflict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Replaces each {@code -i [USER@]HOST} of a command with an inventory file of the cluster that the host belongs to. */
public final class DiscoveredInventories {
    private static final Set<String> READING_COMMANDS = Set.of("doctor", "history", "facts", "ship", "protect");
    private static final Set<String> CONNECTION_CODES = Set.of("unreachable", FactCollector.UNKNOWN_HOST_KEY);
    private static final Set<String> BACKUP_RUNBOOKS = Set.of("backup.yml", "backup-offsite.yml");

    private DiscoveredInventories() {}

    /** A command that can begin its work during the discovery. */
    public interface EarlyStart extends ClusterDiscoverer.MemberVisitor {
        /**
         * Works with a preliminary inventory, and reports no result. The command must discard that work if its final
         * inventory differs.
         *
         * @param inventory a file that exists only during this call
         * @param pending the names of the hosts that have not responded yet
         */
        void startEarly(Path inventory, Set<String> pending) throws UsageException, IOException, InterruptedException;
    }

    /** Discovers and saves the inventories. Returns an exit code if a discovery failed and its reason was printed. */
    public static Optional<ExitCode> replaceHosts(CommandEnvironment environment, CommandSpec command)
            throws UsageException {
        var option = command.findOption("--inventory");
        var connections = Mixins.find(command, ConnectionOptions.class);
        if (option == null || connections.isEmpty()) {
            return Optional.empty();
        }
        if (command.name().equals("history") && environment.console().isPresent()) {
            // While the user verifies a fingerprint, etcd may compact the history that this command has to save.
            TerminalHostKeyPrompt.setAdvice(
                    "The old values are not saved yet. One host is enough, and 'no' skips this one.");
        }
        // A file of inputs may name a store too.
        if (command.commandLine().getParseResult().originalArgs().stream()
                .anyMatch(word -> word.matches("(?s).*sftp://.*|(-e|--extra-vars=)?@.*"))) {
            connections.get().markPossibleSftpStore();
        }
        var saved = new SavedInventories(connections.get());
        boolean runsRunbook = Set.of("plan", "apply").contains(command.name());
        var inventories = new ArrayList<>(option.<List<Path>>getValue());
        for (int index = 0; index < inventories.size(); index++) {
            var host = inventories.get(index).toString();
            if (!InventoryOptions.isHost(environment, host)) {
                if (saved.contains(inventories.get(index))) {
                    saved.shortenSuggestedCommands(inventories.get(index));
                }
                if (runsRunbook && !connections.get().simulate()) {
                    addLoneMemberCheck(command, inventories.get(index), connections.get());
                }
                continue;
            }
            if (command.commandLine().getParseResult().hasMatchedOption("--simulate")) {
                throw new UsageException("--simulate does not connect to " + host + "; pass an inventory file with -i");
            }
            var terminal = Terminal.of(
                    environment, Mixins.find(command, OutputOptions.class).orElseThrow());
            var first = DiscoverCommand.parseDestination(host);
            var login = SshLoginSettings.of(Optional.of(first), List.of(), connections.get());
            // The command itself reports the hosts that it cannot reach.
            var isHeld = new AtomicBoolean();
            Consumer<List<Problem>> report = problems -> terminal.printProblems(problems.stream()
                    .filter(problem -> problem.isError() ? !isHeld.get() : !CONNECTION_CODES.contains(problem.code()))
                    .toList());
            var discoverer = login.createDiscoverer(terminal, report);
            if (command.commandLine().getCommand() instanceof EarlyStart early) {
                discoverer.setMemberVisitor(early);
            }
            var held = discoverer
                    .findHoldingRun(first.address(), HeldCluster.findNamedRun(command))
                    .map(run -> new HeldCluster(first.address(), login, run, terminal));
            if (held.isPresent() && held.get().suppliesHostsFor(command)) {
                inventories.set(index, held.get().saveInventory(discoverer));
                HeldCluster.selectNode(
                        environment,
                        command,
                        first.address(),
                        held.get().run().findOwnName().orElseThrow());
                continue;
            }
            // A run that excludes hosts may replace a run whose rollback waits for those hosts.
            var lock = held.isPresent()
                            && runsRunbook
                            && !command.commandLine().getParseResult().hasMatchedOption("--unreachable")
                    ? held.get().findLock()
                    : Optional.<Problem>empty();
            if (lock.isPresent()) {
                return refuse(terminal, List.of(lock.get()), "another run has not finished");
            }
            // The errors about the first host would blame it for what the run has done.
            isHeld.set(held.isPresent());
            var result = inventories.size() == 1 && command.commandLine().getCommand() instanceof EarlyStart early
                    ? discoverer.discover(
                            first.address(),
                            (hosts, pending) -> startEarly(command.commandLine(), early, login, hosts, pending))
                    : discoverer.discover(first.address());
            switch (result) {
                case DiscoveryResult.DiscoveryFailure failure -> {
                    if (held.isPresent()) {
                        return refuse(
                                terminal, List.of(held.get().explainFailedDiscovery()), "another run has not finished");
                    }
                    if (runsRunbook) {
                        terminal.printNote(
                                "To use only this host, without discovering a cluster, add a comma: -i " + host + ",");
                    }
                    return Optional.of(DiscoverCommand.toExitCode(failure));
                }
                case DiscoveryResult.DiscoverySuccess(var hosts) -> {
                    var cluster = new DiscoveredCluster(
                            first.address(),
                            login,
                            discoverer,
                            hosts,
                            new RepeatedCommand(environment, command, host)::withInventory);
                    var conflicts = cluster.findConflicts();
                    if (conflicts.isEmpty()) {
                        inventories.set(index, save(terminal, cluster, runsRunbook));
                        Mixins.find(command, InventoryOptions.class)
                                .ifPresent(options -> options.addCheck(cluster::checkSnapshots));
                    } else if (onlyReadsCluster(command) && cluster.isReadableDespite(conflicts)) {
                        printAsWarnings(terminal, conflicts);
                        terminal.printNote("The cluster has a leader and does not list these hosts as members."
                                + " The following result does not cover them.");
                        inventories.set(index, save(terminal, cluster, runsRunbook));
                    } else if (selectsSideItself(command, conflicts)
                            && DiscoveredCluster.isDiagnosableDespite(conflicts)) {
                        // These commands need both sides of a split to tell which side is current.
                        var file = cluster.saveAllHosts(conflicts);
                        printAsWarnings(terminal, conflicts);
                        terminal.printNote((command.name().equals("doctor") ? "The diagnosis" : "The command")
                                + " includes these hosts. Saved the inventory as " + file);
                        inventories.set(index, file);
                    } else {
                        var problems = new ArrayList<>(cluster.explainRefusal(conflicts));
                        if (held.isPresent()) {
                            problems.addFirst(held.get().explainFailedDiscovery());
                        }
                        return refuse(terminal, problems, "the hosts of the cluster are ambiguous");
                    }
                    for (var found : hosts.listHosts()) {
                        if (found.address().equals(Optional.of(first.address()))) {
                            HeldCluster.selectNode(environment, command, first.address(), found.name());
                        }
                    }
                }
            }
        }
        option.setValue(inventories);
        return Optional.empty();
    }

    private static Optional<ExitCode> refuse(Terminal terminal, List<Problem> problems, String reason) {
        terminal.printProblems(problems);
        terminal.emitJson(
                new CliJsonOutput.CommandRefused(reason + "; nothing was changed", ExitCode.PREFLIGHT.number()));
        terminal.printNote("Nothing was changed.");
        return Optional.of(ExitCode.PREFLIGHT);
    }

    private static void startEarly(
            CommandLine commandLine,
            EarlyStart command,
            SshLoginSettings login,
            MemberHostMatcher hosts,
            Set<String> pendingAddresses)
            throws UsageException {
        var found = hosts.listHosts();
        var pending = new HashSet<String>();
        for (var host : found) {
            if (host.address().filter(pendingAddresses::contains).isPresent()) {
                pending.add(host.name());
            }
        }

        // A saved inventory is a source for later discoveries, so this unconfirmed one is not saved.
        try (var directory = TemporaryDirectory.create(login.options().environment()::printWarningAtExit)) {
            var file = directory.ensureExists().resolve("inventory.yml");
            Files.writeString(file, login.renderInventory(hosts.membership(), found));
            command.startEarly(file, pending);
        } catch (IOException e) {
            throw new CommandLine.ExecutionException(commandLine, "", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during the discovery", e);
        }
    }

    private static void addLoneMemberCheck(CommandSpec command, Path inventory, ConnectionOptions connections)
            throws UsageException {
        var environment = connections.environment();
        var member = new SavedInventories(connections).findLoneMember(inventory);
        if (member.isPresent()) {
            var terminal = Terminal.of(
                    environment, Mixins.find(command, OutputOptions.class).orElseThrow());
            var check = new LoneMemberCheck(
                    member.get(),
                    connections,
                    terminal,
                    new RepeatedCommand(environment, command, inventory.toString()));
            Mixins.find(command, InventoryOptions.class).ifPresent(options -> options.addCheck(check));
        }
    }

    private static boolean selectsSideItself(CommandSpec command, List<MembershipConflict> conflicts) {
        return command.name().equals("doctor")
                || isBackup(command)
                || (Set.of("history", "undo", "undelete").contains(command.name())
                        && conflicts.stream().anyMatch(conflict -> conflict.kind() == MembershipConflict.Kind.SPLIT));
    }

    private static boolean onlyReadsCluster(CommandSpec command) {
        return isBackup(command) || READING_COMMANDS.contains(command.name());
    }

    private static boolean isBackup(CommandSpec command) {
        return Mixins.find(command, RunbookTargetOptions.class)
                .flatMap(RunbookTargetOptions::findShippedRunbook)
                .filter(runbook -> BACKUP_RUNBOOKS.contains(String.valueOf(runbook.getFileName())))
                .isPresent();
    }

    private static void printAsWarnings(Terminal terminal, List<MembershipConflict> conflicts) {
        terminal.printProblems(DiscoveredCluster.describe(conflicts).stream()
                .map(Problem::asWarning)
                .toList());
    }

    private static Path save(Terminal terminal, DiscoveredCluster cluster, boolean printsInventory)
            throws UsageException {
        var membership = cluster.hosts().membership();
        var hosts = cluster.hosts().listHosts();
        cluster.login().suggestJumpHost(terminal, cluster.seed(), cluster.hosts());
        var text = cluster.login().renderInventory(membership, hosts);
        var file = new SavedInventories(cluster.login().options()).save(cluster.seed(), text);
        if (printsInventory) {
            text.lines().forEach(terminal::printNote);
        }
        terminal.printNote("Discovered " + DiscoveredCluster.formatNames(hosts) + ". Saved the inventory as " + file);
        if (membership.clusterId().isEmpty()) {
            terminal.printNote("No member responds, so these hosts come from " + membership.source()
                    + ". If the cluster has other hosts, specify one of those instead.");
        }
        return file;
    }
}
