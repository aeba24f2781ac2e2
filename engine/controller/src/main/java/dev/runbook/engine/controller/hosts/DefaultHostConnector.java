package dev.runbook.engine.controller.hosts;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.factory.TransportExtension;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshConnectionPool;
import dev.runbook.engine.transport.ssh.SshSettings;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Connects to each host as the inventory specifies: over SSH, as a local process, or as a simulated host.
 *
 * @param pool shares connections and failed attempts between the calls of {@link #open}
 * @param sudoPassword the sudo password for hosts that have none in the inventory
 * @param version the version of runbook to record in the manifests of backups
 * @param localhostDirectory the directory in which the implicit localhost keeps the files of its runs
 */
public record DefaultHostConnector(
        SshSettings ssh,
        SshConnectionPool pool,
        ShellSettings shell,
        Optional<SensitiveString> sudoPassword,
        String version,
        Path localhostDirectory)
        implements HostConnector {
    /** Returns a connector that uses the keys and known hosts in {@code home/.ssh}, the default state directory, and no sudo password. */
    public static DefaultHostConnector withDefaults(Path home) {
        return new DefaultHostConnector(
                SshSettings.defaults(home),
                SshConnectionPool.withoutIdleConnections(),
                ShellSettings.defaults(),
                Optional.empty(),
                "unknown",
                home.resolve(".local/state/runbook/localhost"));
    }

    /** Returns a copy of this host connector that stores locks and journals in the given directory on each host. */
    public DefaultHostConnector withRunDirectory(String directory) {
        var changed = new ShellSettings(
                directory,
                shell.toolDirectories(),
                shell.startTimeout(),
                shell.grace(),
                shell.reconnectTimeout(),
                shell.stallLimit(),
                shell.lockName());
        return new DefaultHostConnector(ssh, pool, changed, sudoPassword, version, localhostDirectory);
    }

    @Override
    public NodeSet open(List<InventoryHost> hosts) throws UsageException {
        if (isSimulated(hosts)) {
            return new NodeSet(
                    SimulatedNodeFactory.createSimulatedCluster(hosts).asNodes());
        }
        var factory = new NodeFactory(ssh, pool, shell, createServiceFactories().toArray(HostService.Factory[]::new));
        var nodes = new LinkedHashMap<String, Node>();
        for (var host : hosts) {
            var node = host.isImplicitLocalhost()
                    ? factory.createLocalhostNode(host.name(), localhostDirectory)
                    : factory.createNode(host.name(), withSudoPassword(host.connection(), sudoPassword));
            if (host.allowsProblem(SudoLogException.CODE)) {
                node.relaxSudoLogPolicy(SudoLogPolicy.ACCEPT);
            }
            nodes.put(host.name(), node);
        }
        return new NodeSet(nodes);
    }

    @Override
    public Optional<TransportExtension.Controller> findController() {
        return Optional.of(controller());
    }

    @Override
    public LocalEnvironment localEnvironment() {
        return ssh.localEnvironment();
    }

    /** Returns the description of this process that the extensions of the transport receive. */
    public TransportExtension.Controller controller() {
        return new TransportExtension.Controller(
                ssh, System.getProperty("user.name") + "@" + LockOwnerName.readHostName(), version);
    }

    private Stream<HostService.Factory> createServiceFactories() {
        return Catalog.installed().extensions(TransportExtension.class).stream()
                .flatMap(extension -> extension.createServiceFactories(controller()).stream());
    }

    /** Adds the sudo password to a host connection that uses sudo and has no password yet. */
    private static HostConnectionConfig withSudoPassword(
            HostConnectionConfig connection, Optional<SensitiveString> password) {
        return switch (connection) {
            case HostConnectionConfig.SimulatedConnection simulated -> simulated;
            case HostConnectionConfig.LocalConnection local ->
                new HostConnectionConfig.LocalConnection(withSudoPassword(local.become(), password));
            case HostConnectionConfig.SshConnection ssh ->
                ssh.withPrivilegeEscalation(withSudoPassword(ssh.become(), password));
        };
    }

    private static HostConnectionConfig.PrivilegeEscalation withSudoPassword(
            HostConnectionConfig.PrivilegeEscalation become, Optional<SensitiveString> password) {
        return switch (become) {
            case HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation no -> no;
            case HostConnectionConfig.PrivilegeEscalation.SudoEscalation sudo ->
                new HostConnectionConfig.PrivilegeEscalation.SudoEscalation(
                        sudo.user(), sudo.password().or(() -> password), sudo.command());
        };
    }
}
