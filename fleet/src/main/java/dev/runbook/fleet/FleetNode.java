package dev.runbook.fleet;

import com.github.dockerjava.api.exception.InternalServerErrorException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.ContainerNetwork.Ipam;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/** One node of a fleet. */
public final class FleetNode {
    private static final Duration EXEC_LIMIT = Duration.ofMinutes(1);
    private static final int PAUSE_ATTEMPTS = 5;
    private static final System.Logger LOG = System.getLogger(FleetNode.class.getName());

    private final NodePlan plan;
    private final FleetNetwork network;
    private final String containerId;
    private final ReentrantLock lock = new ReentrantLock();
    private Optional<NodeShell> shell = Optional.empty();

    FleetNode(NodePlan plan, FleetNetwork network, String containerId) {
        this.plan = plan;
        this.network = network;
        this.containerId = containerId;
    }

    public String name() {
        return plan.name();
    }

    /** Returns the address at which the other nodes and the controller reach the node. It survives a power cut. */
    public String address() {
        return plan.address();
    }

    public String containerId() {
        return containerId;
    }

    NodePlan plan() {
        return plan;
    }

    /** Runs a line of sh as root through the container engine, so that a test needs no working sshd. */
    public ExecResult exec(String sh) {
        return exec(EXEC_LIMIT, sh);
    }

    /**
     * Runs a line of sh as root with a time limit.
     *
     * @throws FleetException when it does not end in time, or the node loses its power meanwhile
     */
    public ExecResult exec(Duration limit, String sh) {
        lock.lock();
        try {
            return shell.flatMap(open -> run(open, limit, sh))
                    .or(() -> run(newShell(), limit, sh))
                    .orElseThrow(() -> new FleetException(name() + " has no shell for: " + sh));
        } finally {
            lock.unlock();
        }
    }

    private NodeShell newShell() {
        forgetShell();
        try {
            var opened = new NodeShell(containerId);
            shell = Optional.of(opened);
            return opened;
        } catch (IOException e) {
            throw new FleetException("no shell on " + name(), e);
        }
    }

    private Optional<ExecResult> run(NodeShell open, Duration limit, String sh) {
        try {
            return open.run(limit, sh);
        } catch (FleetException noResult) {
            forgetShell();
            throw noResult;
        } catch (InterruptedException interrupted) {
            forgetShell();
            Thread.currentThread().interrupt();
            throw new FleetException("interrupted while this ran: " + sh, interrupted);
        }
    }

    /** What it still runs is left to itself. */
    private void forgetShell() {
        lock.lock();
        try {
            shell.ifPresent(NodeShell::close);
            shell = Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stops the node's processor time. The kernel cannot freeze a group in which processes start all the time, and the
     * runtime gives up then: after some tries the node continues, which costs processor time and nothing else.
     */
    void pause() {
        for (var attempt = 1; attempt <= PAUSE_ATTEMPTS; attempt++) {
            try {
                Docker.client().pauseContainerCmd(containerId).exec();
                return;
            } catch (InternalServerErrorException cannotFreeze) {
                LOG.log(
                        Level.WARNING,
                        "{0} still runs after attempt {1} to pause it: {2}",
                        name(),
                        attempt,
                        cannotFreeze.getMessage());
            }
        }
    }

    /** Ends {@link #pause}; a node that was not paused stays as it is. */
    void resume() {
        var paused = Docker.client()
                .inspectContainerCmd(containerId)
                .exec()
                .getState()
                .getPaused();
        if (Boolean.TRUE.equals(paused)) {
            Docker.client().unpauseContainerCmd(containerId).exec();
        }
    }

    /** Cuts the power: every process dies at once, files remain, memory-backed folders (/run, /tmp) are lost. */
    public void kill() {
        forgetShell();
        Docker.client().killContainerCmd(containerId).exec();
    }

    /** Restores the power and waits for sshd. */
    public void start() {
        Docker.client().startContainerCmd(containerId).exec();
        awaitSsh(Duration.ofSeconds(30));
    }

    /** Pulls the network cable: neither the other nodes nor SSH reach the node. */
    public void disconnect() {
        Docker.client()
                .disconnectFromNetworkCmd()
                .withContainerId(containerId)
                .withNetworkId(network.id())
                .exec();
    }

    /** Plugs the network cable in again, with the address that the node had. */
    public void connect() {
        Docker.client()
                .connectToNetworkCmd()
                .withContainerId(containerId)
                .withNetworkId(network.id())
                .withContainerNetwork(new ContainerNetwork().withIpamConfig(new Ipam().withIpv4Address(plan.address())))
                .exec();
        awaitSsh(Duration.ofSeconds(10));
    }

    /** Drops packets to the given nodes, while SSH still works: a partition between members only. */
    public void partitionFrom(List<FleetNode> others) {
        others.forEach(
                other -> exec("ip route replace blackhole " + other.address()).require("partition " + name()));
    }

    /** Ends {@link #partitionFrom}. */
    public void heal() {
        exec("ip route flush type blackhole").require("heal " + name());
    }

    void awaitSsh(Duration limit) {
        Polling.until("sshd of " + name(), limit, () -> SshProbe.problem(address()));
    }

    @Override
    public String toString() {
        return "%s (%s)".formatted(name(), address());
    }
}
