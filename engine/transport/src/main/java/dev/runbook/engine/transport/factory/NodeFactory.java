package dev.runbook.engine.transport.factory;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.SharedFileRegistry;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.NonceGenerator;
import dev.runbook.engine.transport.ssh.SshConnectionPool;
import dev.runbook.engine.transport.ssh.SshConnector;
import dev.runbook.engine.transport.ssh.SshSettings;
import java.nio.file.Path;

/** Creates the objects that represent real hosts. No connection is opened until a host is first used. */
public final class NodeFactory {
    private final SshConnector ssh;
    private final SshConnectionPool pool;
    private final LocalEnvironment environment;
    private final ShellSettings shell;
    private final HostService.Factory[] services;
    private final SharedFileRegistry shared = new SharedFileRegistry();

    public NodeFactory(SshSettings ssh, ShellSettings shell, HostService.Factory... services) {
        this(ssh, SshConnectionPool.withoutIdleConnections(), shell, services);
    }

    /** Creates a factory whose nodes share their connections with the other nodes of the pool. */
    public NodeFactory(SshSettings ssh, SshConnectionPool pool, ShellSettings shell, HostService.Factory... services) {
        this.pool = pool;
        this.ssh = new SshConnector(ssh, pool);
        this.environment = ssh.localEnvironment();
        this.shell = shell;
        this.services = services.clone();
    }

    private record SshLogin(SshConnector ssh, String name, HostConnectionConfig.SshConnection connection)
            implements HostTransport.TransportFactory {
        @Override
        public HostTransport open() throws NodeUnreachableException {
            return ssh.connect(name, connection);
        }

        @Override
        public HostTransport openWithNewLogins() throws NodeUnreachableException {
            return ssh.connect(name, connection, /* needsNewLogins= */ true);
        }
    }

    public Node createNode(String name, HostConnectionConfig connection) {
        return switch (connection) {
            case HostConnectionConfig.SshConnection sshConnection ->
                new RemoteShellNode(
                        name,
                        sshConnection.user(),
                        sshConnection.become(),
                        pool.share(name, sshConnection, new SshLogin(ssh, name, sshConnection)),
                        shell,
                        shared,
                        services);
            case HostConnectionConfig.SimulatedConnection _ ->
                throw new IllegalArgumentException("cannot create simulated host " + name
                        + " individually; simulated hosts are created together as a cluster");
            case HostConnectionConfig.LocalConnection local ->
                new RemoteShellNode(
                        name,
                        "the current user",
                        local.become(),
                        () -> new LocalTransport(environment),
                        shell,
                        shared,
                        services);
        };
    }

    /**
     * Creates a host that works on the local machine as the current user. The host has a lock of its own, so it never
     * blocks another run.
     *
     * @param directory keeps the files of the runs, from which a later process can undo their changes
     */
    public Node createLocalhostNode(String name, Path directory) {
        var settings = new ShellSettings(
                        directory.toAbsolutePath().normalize().toString(),
                        shell.toolDirectories(),
                        shell.startTimeout(),
                        shell.grace())
                .withLockName("lock-" + NonceGenerator.generate());
        var node = new RemoteShellNode(
                name,
                "the current user",
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                () -> LocalTransport.inRootDirectory(environment),
                settings,
                shared,
                services);
        node.discardLockOnClose();
        return node;
    }
}
