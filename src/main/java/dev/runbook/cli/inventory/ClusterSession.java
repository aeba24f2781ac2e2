package dev.runbook.cli.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.execute.LockingRun;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.facts.gather.RunningClusterReader;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The connections to a running cluster and the facts about its hosts, for commands that use an inventory but no
 * runbook. Unreachable hosts are reported and skipped, because one reachable member is enough.
 */
public record ClusterSession(NodeSet fleet, ClusterFacts facts) implements AutoCloseable {
    private static final String ETCD_GROUP = "etcd";

    /**
     * Gathers facts from the hosts in the etcd group, or from all hosts if there is no such group. If the inventory is
     * invalid, prints the problems and returns empty.
     */
    public static Optional<ClusterSession> open(
            Terminal terminal, List<Path> inventories, ConnectionOptions connections) throws UsageException {
        return open(terminal, inventories, connections, List.of(ETCD_GROUP));
    }

    /** Like {@link #open(Terminal, List, ConnectionOptions)}, but also includes the hosts of the API servers. */
    public static Optional<ClusterSession> openControlPlane(
            Terminal terminal, List<Path> inventories, ConnectionOptions connections) throws UsageException {
        return open(terminal, inventories, connections, List.of(ETCD_GROUP, "kube_control_plane"));
    }

    private static Optional<ClusterSession> open(
            Terminal terminal, List<Path> inventories, ConnectionOptions connections, List<String> groups)
            throws UsageException {
        var selected = selectHosts(terminal, inventories, connections, groups);
        return selected.isEmpty()
                ? Optional.empty()
                : Optional.of(connect(terminal, selected.get().hosts(), connections));
    }

    /** The hosts that a command examines, and the host names of every group in the inventory. */
    public record SelectedHosts(List<InventoryHost> hosts, Map<String, List<String>> groups) {}

    /**
     * Selects the hosts in the given groups, or all hosts if the inventory has no etcd group. If the inventory is invalid,
     * prints the problems and returns empty.
     */
    public static Optional<SelectedHosts> selectHosts(
            Terminal terminal, List<Path> inventories, ConnectionOptions connections, List<String> groups)
            throws UsageException {
        if (inventories.isEmpty()) {
            throw new UsageException("no inventory specified; use -i FILE or -i [USER@]HOST");
        }
        var loaded = RunbookLoader.loadInventory(new CliHostConnector(connections)
                .attachCredentials(RunbookTargetOptions.buildInventoryRequest(connections.environment(), inventories)));
        var group = loaded.inventory().groups().get(ETCD_GROUP);
        List<InventoryHost> hosts = loaded.inventory().hosts().stream()
                .filter(host -> group == null
                        || groups.stream()
                                .map(loaded.inventory().groups()::get)
                                .anyMatch(each -> each != null && each.hosts().contains(host.name())))
                .toList();
        var problems = new ArrayList<>(loaded.problems());
        problems.addAll(RunbookLoader.collectConnectionProblems(hosts));
        if (hosts.isEmpty() && problems.stream().noneMatch(Problem::isError)) {
            problems.add(Problem.onCommandLine(
                    "no-hosts",
                    group == null ? "the inventory has no hosts" : "group " + ETCD_GROUP + " has no hosts",
                    "add the etcd members to the inventory, or use -i to specify an inventory that contains them"));
        }
        terminal.printProblems(problems);
        if (problems.stream().anyMatch(Problem::isError)) {
            return Optional.empty();
        }
        return Optional.of(new SelectedHosts(hosts, loaded.inventory().listHostsByGroup()));
    }

    private static ClusterSession connect(Terminal terminal, List<InventoryHost> hosts, ConnectionOptions connections)
            throws UsageException {
        var fleet = new CliHostConnector(connections).open(hosts);
        var facts = new LinkedHashMap<String, HostFacts>();
        var unreachable = new ArrayList<Problem>();
        NodeSet.runInParallel(
                        fleet.nodes().keySet(),
                        host -> gatherFacts(
                                fleet, host, connections.environment().clock()))
                .forEach((_, result) -> {
                    facts.putAll(result.facts().hosts());
                    unreachable.addAll(result.unreachable());
                });
        if (facts.isEmpty()) {
            terminal.printProblems(unreachable);
        } else if (!unreachable.isEmpty()
                && unreachable.stream().allMatch(problem -> problem.code().equals(FactCollector.UNKNOWN_HOST_KEY))) {
            var skipped = new ArrayList<>(fleet.nodes().keySet());
            skipped.removeAll(facts.keySet());
            terminal.printNote("Using only " + String.join(", ", facts.keySet())
                    + ", because no SSH host key is known for " + String.join(", ", skipped) + ".");
        } else if (!unreachable.isEmpty()) {
            terminal.printProblems(unreachable.stream().map(Problem::asWarning).toList());
            terminal.printNote("Continuing with " + String.join(", ", facts.keySet()) + ".");
        }
        if (!fleet.isSimulated() && !facts.values().stream().allMatch(ClusterSession::isServing)) {
            var store = new StateDirectory(connections.environment()).openRunStore();
            LockingRun.findUnfinishedRun(fleet.select(facts::containsKey), store::hasEnded, store::hasJournalOf)
                    .ifPresent(run -> terminal.printProblems(List.of(run.asWarning())));
        }
        var journals = new BackupStoreConnector(new BackupKeyOptions(), connections);
        var withRecords = new ClusterFacts(facts, Map.of())
                .withRecordsFrom(fleet.isSimulated() ? List::of : journals::readJournalLineages);
        try {
            return new ClusterSession(fleet, selectSide(terminal, fleet, withRecords));
        } catch (UsageException e) {
            fleet.close();
            throw e;
        }
    }

    private static boolean isServing(HostFacts host) {
        return host.member().isPresent()
                ? host.findMemberStatusIfLeaderKnown().isPresent()
                : host.isComponentRunning(ControlPlaneComponent.API_SERVER);
    }

    /** Returns facts in which the current cluster is known. If no record decides, the only side that serves is used. */
    private static ClusterFacts selectSide(Terminal terminal, NodeSet fleet, ClusterFacts gathered)
            throws UsageException {
        if (gathered.findCurrent().sides().size() < 2) {
            return gathered;
        }
        var facts = new RunningClusterReader(fleet, gathered).addDataOutsideCluster();
        var answer = facts.findCurrent();
        if (answer.sides().size() < 2) {
            return facts;
        }
        var used = answer.isUnknown() ? answer.listServing() : answer.sides().subList(0, 1);
        if (used.size() != 1 || used.getFirst().members().isEmpty()) {
            throw new UsageException(answer.describe() + "; " + SuggestedCommands.adviseOnOtherSides(facts));
        }
        var hosts = used.getFirst().hosts();
        terminal.printNote(
                "warning: " + answer.describe() + ". Using only the data on " + String.join(", ", hosts) + ".");
        return facts.withOnDemandFacts(
                facts.forSteps().withHistory(facts.forSteps().historyOrNone().withSurvivor(hosts.getFirst())));
    }

    private static ClusterFactCollector.CollectionResult gatherFacts(NodeSet fleet, String host, Clock clock) {
        var singleNode = new LinkedHashMap<String, dev.runbook.engine.transport.Node>();
        singleNode.put(host, fleet.node(host));
        return ClusterFactCollector.collectFacts(new NodeSet(singleNode), Map.of(), clock);
    }

    @Override
    public void close() {
        fleet.close();
    }
}
