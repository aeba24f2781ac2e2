package dev.runbook.engine.controller.hosts;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Opens connections to inventory hosts by name, for operations that do not load a runbook.
 *
 * @param request names the inventories. Its runbook is ignored.
 * @param listener receives the errors and warnings about the inventories
 */
public record InventoryHostConnector(RunbookLoadRequest request, HostConnector connector, PlanListener listener) {
    /**
     * Prepares connections to the named hosts. If a host is not in the inventory or has invalid connection settings,
     * reports the problem and returns empty.
     */
    public Optional<NodeSet> open(Collection<String> names) throws UsageException {
        var hosts = findHosts(names);
        return hosts.isEmpty() ? Optional.empty() : openNodes(hosts.get());
    }

    /**
     * Prepares connections like {@link #open}, as the user that has the files of a run on each host. The inventory does not show whether the run
     * used sudo, because {@code become} can also come from a playbook or from the command line.
     */
    public Optional<NodeSet> openForRun(String run, Collection<String> names) throws UsageException {
        return openForRun(run, names, false);
    }

    /** Like {@link #openForRun}, but adds sudo only where root has the run, so that the actions of an unprivileged run never execute as root. */
    public Optional<NodeSet> openToContinueRun(String run, Collection<String> names) throws UsageException {
        return openForRun(run, names, true);
    }

    private Optional<NodeSet> openForRun(String run, Collection<String> names, boolean requiresRunOfRoot)
            throws UsageException {
        var hosts = findHosts(names);
        var opened = hosts.isEmpty() ? Optional.<NodeSet>empty() : openNodes(hosts.get());
        if (opened.isEmpty()) {
            return opened;
        }
        var withSudo = findHostsThatNeedSudo(hosts.orElseThrow(), opened.get(), run);
        if (requiresRunOfRoot) {
            withSudo = selectHostsWithRun(withSudo, run);
        }
        if (withSudo.isEmpty()) {
            return opened;
        }
        // Hosts that send files to each other must be opened together.
        opened.get().close();
        var all = new LinkedHashMap<String, InventoryHost>();
        hosts.orElseThrow().forEach(host -> all.put(host.name(), host));
        withSudo.forEach(host -> all.put(host.name(), host));
        return openNodes(List.copyOf(all.values()));
    }

    private List<InventoryHost> selectHostsWithRun(List<InventoryHost> hosts, String run) throws UsageException {
        try (var fleet = openNodesOrNone(hosts)) {
            var hasRun = NodeSet.runInParallel(fleet.nodes().keySet(), host -> hasRun(fleet.node(host), run));
            return hosts.stream()
                    .filter(host -> hasRun.getOrDefault(host.name(), false))
                    .toList();
        }
    }

    private boolean hasRun(Node node, String run) {
        try {
            return node.listRuns().contains(run);
        } catch (NodeUnreachableException e) {
            listener.onNotice(e.formatMessageWithHost(node.name()) + "; " + e.advice());
            return false;
        }
    }

    /**
     * Prepares a second connection, with sudo, to each host on which the given connection may miss a lock or a run.
     * Errors in the sudo settings are reported and result in no connections, so that the lock of the login user can still be released.
     */
    public NodeSet openWithSudoWhereNeeded(NodeSet fleet) throws UsageException {
        var hosts = RunbookLoader.loadInventory(request)
                .inventory()
                .findHosts(fleet.nodes().keySet());
        return openNodesOrNone(findHostsThatNeedSudo(hosts, fleet, Node.NO_RUN));
    }

    private NodeSet openNodesOrNone(List<InventoryHost> hosts) throws UsageException {
        var none = new NodeSet(new LinkedHashMap<>());
        return hosts.isEmpty() ? none : openNodes(hosts).orElse(none);
    }

    /** Returns the hosts with the settings that a task with {@code become} gives them. */
    private List<InventoryHost> findHostsThatNeedSudo(List<InventoryHost> hosts, NodeSet fleet, String run) {
        var candidates = hosts.stream()
                .filter(InventoryHostConnector::canGainAccessWithSudo)
                .toList();
        var names = NodeSet.findInParallel(
                        candidates, host -> Optional.of(host.name()).filter(name -> mayMissRun(fleet.node(name), run)))
                .values();
        if (names.isEmpty()) {
            return List.of();
        }
        listener.onNotice("Using sudo on " + String.join(", ", names)
                + ", because the login user cannot read the lock and the runs of root.");
        return RunbookLoader.loadInventory(request.with(Interpreter.ESCALATION))
                .inventory()
                .findHosts(names);
    }

    private static boolean canGainAccessWithSudo(InventoryHost host) {
        return switch (host.connection()) {
            case HostConnectionConfig.SshConnection ssh ->
                ssh.become() instanceof NoPrivilegeEscalation && !ssh.user().equals("root");
            case HostConnectionConfig.LocalConnection local ->
                local.become() instanceof NoPrivilegeEscalation && !host.isImplicitLocalhost();
            case HostConnectionConfig.SimulatedConnection _ -> false;
        };
    }

    private static boolean mayMissRun(Node node, String run) {
        try {
            return node.findInaccessibleRunDirectory(run).isPresent();
        } catch (NodeUnreachableException e) {
            // The caller's first request to this host reports the error.
            return false;
        }
    }

    private Optional<List<InventoryHost>> findHosts(Collection<String> names) throws UsageException {
        var inventory = loadInventory();
        if (inventory.isEmpty()) {
            return Optional.empty();
        }
        var unknown = new ArrayList<Problem>();
        for (var name : names) {
            if (inventory.get().findHost(name).isEmpty()) {
                unknown.add(Problem.onCommandLine(
                        "unknown-host",
                        "host " + name + " is not in the inventory",
                        "use -i to specify an inventory that contains this host"));
            }
        }
        if (!unknown.isEmpty()) {
            listener.onProblems(unknown);
            return Optional.empty();
        }
        return Optional.of(inventory.get().findHosts(names));
    }

    /** Prepares connections to all hosts of the inventory. */
    public Optional<NodeSet> openAllHosts() throws UsageException {
        var inventory = loadInventory();
        if (inventory.isPresent() && inventory.get().hosts().isEmpty()) {
            listener.onProblems(List.of(Problem.onCommandLine(
                    "no-hosts", "the inventory has no hosts", "use -i to specify an inventory that contains hosts")));
            return Optional.empty();
        }
        return inventory.isEmpty()
                ? Optional.empty()
                : openNodes(inventory.get().hosts());
    }

    private Optional<NodeSet> openNodes(List<InventoryHost> hosts) throws UsageException {
        var problems = RunbookLoader.collectConnectionProblems(hosts);
        listener.onProblems(problems);
        return problems.stream().anyMatch(Problem::isError) ? Optional.empty() : Optional.of(connector.open(hosts));
    }

    private Optional<Inventory> loadInventory() throws UsageException {
        if (request.inventories().isEmpty()) {
            throw new UsageException("no inventory specified; use -i FILE");
        }
        var loaded = RunbookLoader.loadInventory(request);
        listener.onProblems(loaded.problems());
        if (loaded.problems().stream().anyMatch(Problem::isError)) {
            return Optional.empty();
        }
        return Optional.of(loaded.inventory());
    }
}
