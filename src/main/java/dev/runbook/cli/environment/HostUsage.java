package dev.runbook.cli.environment;

import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogPolicy;
import dev.runbook.engine.transport.ssh.SshConnectionPool;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The connections that one command has opened, and whether the command may have changed a host. */
public final class HostUsage {
    private final Queue<NodeSet> connections = new ConcurrentLinkedQueue<>();
    private final SshConnectionPool pool = SshConnectionPool.create();
    private volatile boolean mayHaveChanged;
    private volatile SudoLogPolicy sudoLogPolicy = SudoLogPolicy.REFUSE;

    /** Returns the pool through which all phases of the command connect. */
    public SshConnectionPool pool() {
        return pool;
    }

    /** Returns the policy that the command line sets for all hosts, in all phases of the command. */
    public SudoLogPolicy sudoLogPolicy() {
        return sudoLogPolicy;
    }

    public void setSudoLogPolicy(SudoLogPolicy policy) {
        sudoLogPolicy = policy;
    }

    /** Records that a host or a run's journal may have been changed. Call immediately before the first change. */
    public void markChanged() {
        mayHaveChanged = true;
    }

    /** Returns whether an internal error requires the user's attention. */
    public boolean mayHaveChanged() {
        return mayHaveChanged;
    }

    /** Records connections for {@link #disconnectAll}, and returns them. */
    public NodeSet track(NodeSet nodes) {
        connections.add(nodes);
        return nodes;
    }

    /** Forgets the hosts without a session, so that a command that never ends does not keep all its connections in memory. */
    public void forgetClosed() {
        connections.removeIf(nodes -> nodes.nodes().values().stream().noneMatch(Node::hasOpenSession));
    }

    /** Closes the connections that a failed command has left open. A host regards their lock owner as connected. */
    public void disconnectAll() {
        pool.close();
        for (var nodes = connections.poll(); nodes != null; nodes = connections.poll()) {
            nodes.disconnect();
        }
    }
}
