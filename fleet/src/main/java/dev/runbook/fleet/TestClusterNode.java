package dev.runbook.fleet;

import com.github.dockerjava.api.exception.InternalServerErrorException;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.ContainerNetwork.Ipam;
import com.github.dockerjava.api.model.RestartPolicy;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/** A host in a test cluster, which runs as a container. */
public final class TestClusterNode {
    private static final Duration EXEC_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration SSH_TIMEOUT = Duration.ofMinutes(2);
    private static final int PAUSE_ATTEMPTS = 5;
    private static final System.Logger LOG = System.getLogger(TestClusterNode.class.getName());

    private final TestNodeSpec plan;
    private final TestClusterNetwork network;
    private final String containerId;
    private final ReentrantLock lock = new ReentrantLock();
    private Optional<ContainerShell> shell = Optional.empty();
    private volatile boolean restartsOnReboot;

    TestClusterNode(TestNodeSpec plan, TestClusterNetwork network, String containerId) {
        this.plan = plan;
        this.network = network;
        this.containerId = containerId;
    }

    public String name() {
        return plan.name();
    }

    /** Returns the IP address of this test host, which does not change after a restart. */
    public String address() {
        return plan.address();
    }

    public String containerId() {
        return containerId;
    }

    TestNodeSpec plan() {
        return plan;
    }

    /** Runs a shell command as root through the container engine, so that tests do not depend on a working sshd. */
    public ExecResult exec(String command) {
        return exec(EXEC_TIMEOUT, command);
    }

    /** Runs a shell command as root. Throws {@link TestClusterException} on a timeout or if the host is killed. */
    public ExecResult exec(Duration timeout, String command) {
        lock.lock();
        try {
            recordUser();
            return shell.flatMap(activeShell -> runCommandInShell(activeShell, timeout, command))
                    .or(() -> runCommandInShell(newShell(), timeout, command))
                    .orElseThrow(() -> new TestClusterException(
                            "no shell is available on " + name() + " to run `" + command + "`"));
        } finally {
            lock.unlock();
        }
    }

    /** Tells {@code benchmarks/test-cpu} which test class uses this container. The cgroup of the thread names the class. */
    private void recordUser() {
        String directory = System.getenv("FLEET_USER_DIRECTORY");
        if (directory == null) {
            return;
        }
        try {
            Files.writeString(Path.of(directory, containerId), Files.readString(Path.of("/proc/thread-self/cgroup")));
        } catch (IOException e) {
            throw new TestClusterException("cannot write to " + directory + ", which FLEET_USER_DIRECTORY names", e);
        }
    }

    private ContainerShell newShell() {
        discardShell();
        try {
            var opened = new ContainerShell(containerId);
            shell = Optional.of(opened);
            return opened;
        } catch (IOException e) {
            throw new TestClusterException("cannot open a shell on " + name(), e);
        }
    }

    private Optional<ExecResult> runCommandInShell(ContainerShell activeShell, Duration timeout, String command) {
        try {
            return activeShell.run(timeout, command);
        } catch (TestClusterException noResult) {
            discardShell();
            throw noResult;
        } catch (InterruptedException interrupted) {
            discardShell();
            Thread.currentThread().interrupt();
            throw new TestClusterException("interrupted while running `" + command + "`", interrupted);
        }
    }

    /** Closes the shell without stopping any command that is still running in it. */
    private void discardShell() {
        lock.lock();
        try {
            shell.ifPresent(ContainerShell::close);
            shell = Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Pauses all processes on the test host. The container runtime may fail to freeze a cgroup in which processes start
     * continuously. After a few failed attempts the host is left running, which only wastes CPU time.
     */
    void pause() {
        for (var attempt = 1; attempt <= PAUSE_ATTEMPTS; attempt++) {
            try {
                DockerEngineClient.getClient().pauseContainerCmd(containerId).exec();
                return;
            } catch (InternalServerErrorException cannotFreeze) {
                LOG.log(
                        Level.WARNING,
                        "attempt {1} to pause {0} failed: {2}",
                        name(),
                        attempt,
                        cannotFreeze.getMessage());
            }
        }
    }

    /** Resumes the test host after {@link #pause}. Does nothing if the host is not paused. */
    void resume() {
        var paused = DockerEngineClient.getClient()
                .inspectContainerCmd(containerId)
                .exec()
                .getState()
                .getPaused();
        if (Boolean.TRUE.equals(paused)) {
            DockerEngineClient.getClient().unpauseContainerCmd(containerId).exec();
        }
    }

    /**
     * Simulates a power failure. All processes are killed immediately, and in-memory directories (/run, /tmp) are lost,
     * but files on disk remain.
     */
    public void kill() {
        discardShell();
        DockerEngineClient.getClient().killContainerCmd(containerId).exec();
    }

    /**
     * Allows the test host to reboot itself. systemd in a container exits instead of rebooting the kernel, so the
     * container engine has to start the container again.
     */
    public void enableContainerRestartOnReboot() {
        DockerEngineClient.getClient()
                .updateContainerCmd(containerId)
                .withRestartPolicy(RestartPolicy.unlessStoppedRestart())
                .exec();
        restartsOnReboot = true;
    }

    /** Reverts {@link #enableContainerRestartOnReboot}. */
    void disableContainerRestartOnReboot() {
        if (restartsOnReboot) {
            DockerEngineClient.getClient()
                    .updateContainerCmd(containerId)
                    .withRestartPolicy(RestartPolicy.parse("no"))
                    .exec();
            restartsOnReboot = false;
        }
    }

    /** Starts the stopped test host and waits until sshd accepts connections. */
    public void start() {
        DockerEngineClient.getClient().startContainerCmd(containerId).exec();
        awaitSsh(SSH_TIMEOUT);
    }

    /** Disconnects the test host from the network, so that it is unreachable from other hosts and over SSH. */
    public void disconnect() {
        DockerEngineClient.getClient()
                .disconnectFromNetworkCmd()
                .withContainerId(containerId)
                .withNetworkId(network.id())
                .exec();
    }

    /** Reconnects the test host to the network with its previous IP address. */
    public void connect() {
        DockerEngineClient.getClient()
                .connectToNetworkCmd()
                .withContainerId(containerId)
                .withNetworkId(network.id())
                .withContainerNetwork(new ContainerNetwork().withIpamConfig(new Ipam().withIpv4Address(plan.address())))
                .exec();
        awaitSsh(SSH_TIMEOUT);
    }

    /** Simulates a network partition by dropping packets to the given hosts. SSH continues to work. */
    public void partitionFrom(List<TestClusterNode> others) {
        others.forEach(other -> exec("ip route replace blackhole " + other.address())
                .requireSuccess("create a network partition on " + name()));
    }

    /** Removes the network partition created by {@link #partitionFrom}. */
    public void healPartition() {
        exec("ip route flush type blackhole").requireSuccess("remove the network partition on " + name());
    }

    void awaitSsh(Duration timeout) {
        Poller.pollUntil("sshd on " + name(), timeout, () -> SshProbe.checkConnection(address()));
    }

    @Override
    public String toString() {
        return "%s (%s)".formatted(name(), address());
    }
}
