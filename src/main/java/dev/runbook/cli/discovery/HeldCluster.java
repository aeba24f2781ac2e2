package dev.runbook.cli.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.ssh.SshDestination;
import dev.runbook.engine.runtime.execute.LockingRun;
import dev.runbook.etcd.cluster.discovery.ClusterDiscoverer;
import dev.runbook.etcd.cluster.discovery.HoldingRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A cluster whose first host belongs to a run. Such a run may have stopped everything that a discovery asks.
 *
 * @param seed the address that the user has specified
 */
record HeldCluster(String seed, SshLoginSettings login, HoldingRun run, Terminal terminal) {
    private static final Set<String> RECOVERING_COMMANDS = Set.of("resume", "rollback", "revert");

    /** Returns the ID of the run that a command continues or takes back. */
    static Optional<String> findNamedRun(CommandSpec command) {
        return RECOVERING_COMMANDS.contains(command.name())
                ? Optional.ofNullable(command.positionalParameters().getFirst().getValue())
                : Optional.empty();
    }

    /**
     * Makes a command with {@code --from-node} read from the first host, unless the user has chosen another host or the
     * journal on this machine will do.
     *
     * @param name the name of the first host in the generated inventory
     */
    static void selectNode(CommandEnvironment environment, CommandSpec command, String seed, String name)
            throws UsageException {
        var option = command.findOption("--from-node");
        if (option == null) {
            return;
        }
        String given = option.getValue();
        var run = findNamedRun(command);
        boolean isWanted = given == null
                ? run.isEmpty()
                        || !Files.exists(
                                new StateDirectory(environment).openRunStore().journalPath(run.get()))
                : SshDestination.parse(given)
                        .filter(host -> host.address().equals(seed))
                        .isPresent();
        if (isWanted) {
            option.setValue(name);
        }
    }

    /** Returns whether a command deals with the run, and therefore needs the hosts under the names that the run uses. */
    boolean suppliesHostsFor(CommandSpec command) {
        return run.findOwnName().isPresent()
                && (command.findOption("--from-node") != null
                        || Set.of("doctor", "unlock").contains(command.name()))
                && findNamedRun(command).orElse(run.id()).equals(run.id());
    }

    /** Saves the hosts of the run as a proposal, because no other source has confirmed them. */
    Path saveInventory(ClusterDiscoverer<UsageException> discoverer) throws UsageException {
        var hosts = discoverer.locateHosts(seed, run);
        var file = new SavedInventories(login.options()).saveProposal(seed + "-run", login.renderInventory(run, hosts));
        terminal.printNote("Found " + DiscoveredCluster.formatNames(hosts) + " in the record of run " + run.id()
                + " on " + seed + ". Saved the inventory as " + file);
        return file;
    }

    /** Returns the error for a run that still locks the first host after changing it. A new run would be refused. */
    Optional<Problem> findLock() throws UsageException {
        var store = new StateDirectory(terminal.environment()).openRunStore();
        return run.lock()
                .filter(lock -> lock.hasChangedHost() && !store.hasEnded(lock.holder()))
                .map(lock -> lock.toProblem(store.hasJournalOf(lock.holder())));
    }

    /** Returns the error for a discovery that has failed while the run holds the first host. */
    Problem explainFailedDiscovery() throws UsageException {
        var summary = "cannot discover the cluster, because run " + run.id()
                + " has not finished and may keep its services stopped";
        if (run.findOwnName().isEmpty()) {
            return Problem.onHost(
                    seed,
                    LockingRun.CODE,
                    summary,
                    "the run has not recorded the addresses of its hosts. Write an inventory with "
                            + String.join(", ", run.plan().began().hosts()) + ", and run "
                            + SuggestedCommand.of("doctor", "-i", "INVENTORY").inBackticks());
        }
        return findLock()
                .orElse(Problem.onHost(
                        seed,
                        LockingRun.CODE,
                        summary,
                        "start and repair nothing by hand; run "
                                + SuggestedCommand.of("doctor").withInventory().inBackticks()
                                + ", which prints the command that ends the run"));
    }
}
