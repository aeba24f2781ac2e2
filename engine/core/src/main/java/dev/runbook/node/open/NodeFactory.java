package dev.runbook.node.open;

import dev.runbook.model.Connection;
import dev.runbook.node.BackupWriter;
import dev.runbook.node.Node;
import dev.runbook.node.local.LocalTransport;
import dev.runbook.node.shell.MemberDialer;
import dev.runbook.node.shell.SharedFileRegistry;
import dev.runbook.node.shell.ShellNode;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.node.ssh.SshConnector;
import dev.runbook.node.ssh.SshSettings;

/** Creates real nodes. A node does not connect until it is first used. */
public final class NodeFactory {
    private final SshConnector ssh;
    private final ShellSettings shell;
    private final MemberDialer members;
    private final BackupWriter backups;
    private final SharedFileRegistry shared = new SharedFileRegistry();

    public NodeFactory(SshSettings ssh, ShellSettings shell, MemberDialer members) {
        this(ssh, shell, members, BackupWriter.NONE);
    }

    /**
     * Creates a factory whose nodes can write backups.
     *
     * @param backups writes the nodes' backups to stores
     */
    public NodeFactory(SshSettings ssh, ShellSettings shell, MemberDialer members, BackupWriter backups) {
        this.backups = backups;
        this.ssh = new SshConnector(ssh);
        this.shell = shell;
        this.members = members;
    }

    /**
     * Creates a node that connects on first use.
     *
     * @param name the node's name in the inventory
     */
    public Node createNode(String name, Connection connection) {
        return switch (connection) {
            case Connection.Ssh sshConnection ->
                new ShellNode(
                        name,
                        sshConnection.user(),
                        sshConnection.become(),
                        () -> ssh.connect(name, sshConnection),
                        shell,
                        members,
                        backups,
                        shared);
            case Connection.Simulated _ ->
                throw new IllegalArgumentException(
                        name + " is simulated: such nodes are made together, by a blueprint");
            case Connection.Local local ->
                new ShellNode(name, "this user", local.become(), LocalTransport::new, shell, members, backups, shared);
        };
    }
}
