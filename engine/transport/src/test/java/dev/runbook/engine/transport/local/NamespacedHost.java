package dev.runbook.engine.transport.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.TestWaits;
import dev.runbook.engine.transport.shell.script.ShellQuoter;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A test host that is isolated with Linux namespaces instead of a container. The host has its own processes, a 2 MiB
 * disk at {@code /var/lib}, and a {@code /run} that is empty after each boot. It starts in milliseconds and can
 * simulate power loss and a full disk. Everything else is shared with the test machine, and tests must not change it.
 *
 * <p>Requires root and Linux namespaces.
 */
public final class NamespacedHost implements AutoCloseable {
    /**
     * The script for PID 1. It prints the PID that it has on the test machine, reaps orphans, and exits with this JVM,
     * which holds its standard input open.
     */
    private static final String INIT_SCRIPT = """
        read -r outer_pid _ </proc/self/stat
        mount --bind "$0" /var/lib && mount -t tmpfs run /run && mount -t proc proc /proc || exit
        exec 3<&0
        cat <&3 >/dev/null &
        echo "$outer_pid"
        wait
        """;

    private final String name;
    private final Path disk;
    private final AtomicInteger logins = new AtomicInteger();
    private final List<HostTransport> connections = new CopyOnWriteArrayList<>();
    private volatile Optional<Boot> boot = Optional.empty();
    private volatile boolean isPartitioned;

    /** The processes of a host that is powered on. */
    private record Boot(Process unshare, long initPid) {}

    private NamespacedHost(String name, Path disk) {
        this.name = name;
        this.disk = disk;
    }

    /** Starts a host. The host's disk is a directory with the host's name, and survives a power-off. */
    public static NamespacedHost start(Path directory, String name) throws IOException {
        var host = new NamespacedHost(name, Files.createDirectory(directory.resolve(name)));
        assertThat(run("mount", "-t", "tmpfs", "-o", "size=2m,mode=0755", "disk", host.disk.toString()))
                .as("this user may mount file systems")
                .isZero();
        host.powerOn();
        return host;
    }

    public String name() {
        return name;
    }

    /** Returns the directory that the host mounts at {@code /var/lib}, which is readable even after a power-off. */
    public Path disk() {
        return disk;
    }

    /** Fills the disk until no block is free. */
    public void fillDisk() {
        assertThat(run("sh", "-c", "! cat /dev/zero 2>/dev/null >" + ShellQuoter.quote(fillerPath())))
                .isZero();
    }

    public void freeDiskSpace() {
        try {
            Files.delete(Path.of(fillerPath()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String fillerPath() {
        return disk.resolve("fill").toString();
    }

    public void powerOn() {
        try {
            var started = new ProcessBuilder(
                            "unshare",
                            "--mount",
                            "--propagation=private",
                            "--pid",
                            "--fork",
                            "--kill-child",
                            "sh",
                            "-c",
                            INIT_SCRIPT,
                            disk.toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            var out = new BufferedReader(new InputStreamReader(started.getInputStream(), StandardCharsets.UTF_8));
            var initPid = out.readLine();
            assertThat(initPid).as("the PID of the init process of %s", name).isNotNull();
            boot = Optional.of(new Boot(started, Long.parseLong(initPid)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills all processes of the host at once and discards its in-memory files. */
    public void powerOff() {
        var running = boot;
        boot = Optional.empty();
        if (running.isPresent()) {
            running.get().unshare().destroyForcibly();
            TestWaits.waitUntil(() -> hasEndedAllProcesses(running.get().initPid()));
        }
    }

    /**
     * Returns whether the host has no process left, except for zombies. The init process of the test machine may take
     * seconds to reap those, and the init process of the host cannot finish its exit until then.
     */
    private static boolean hasEndedAllProcesses(long initPid) {
        var init = Path.of("/proc/" + initPid);
        var namespace = findPidNamespace(init);
        if (namespace.isEmpty()) {
            return true;
        }
        try (var processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (var process : processes) {
                // A zombie has no working directory.
                if (findPidNamespace(process).equals(namespace) && Files.exists(process.resolve("cwd"))) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the PID namespace of the process with the given directory in /proc, or empty if it was reaped. */
    private static Optional<Path> findPidNamespace(Path process) {
        try {
            return Optional.of(Files.readSymbolicLink(process.resolve("ns/pid")));
        } catch (IOException reaped) {
            return Optional.empty();
        }
    }

    public void reboot() {
        powerOff();
        powerOn();
    }

    /** Breaks the host's connections and refuses new ones. The host keeps its in-memory files. */
    public void partition() {
        isPartitioned = true;
        connections.forEach(HostTransport::close);
    }

    public void healPartition() {
        isPartitioned = false;
    }

    /** Returns a new node that connects to this host. Each controller needs its own node. */
    public Node connect(ShellSettings settings) {
        return new RemoteShellNode(
                name, "root", new PrivilegeEscalation.NoPrivilegeEscalation(), this::login, settings);
    }

    /** Returns how often a controller has tried to log in. */
    public int countLogins() {
        return logins.get();
    }

    private HostTransport login() throws NodeUnreachableException {
        logins.incrementAndGet();
        var running = boot;
        if (isPartitioned || running.isEmpty() || !running.get().unshare().isAlive()) {
            throw new NodeUnreachableException("no route to " + name, "start it");
        }
        var connection = new NamespaceTransport(running.get().initPid(), new LocalTransport());
        connections.add(connection);
        return connection;
    }

    /** A transport that starts commands inside the host's namespaces. */
    private record NamespaceTransport(long initPid, HostTransport machine) implements HostTransport {
        @Override
        public RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException {
            var login = List.of("exec nsenter --mount --pid --target", Long.toString(initPid), "sh -c");
            return machine.start(String.join(" ", login) + " " + ShellQuoter.quote(command), bulk);
        }

        @Override
        public PortForwardTunnel openTunnel(String host, int port) throws NodeUnreachableException {
            return machine.openTunnel(host, port);
        }

        @Override
        public void close() {
            machine.close();
        }
    }

    @Override
    public void close() {
        powerOff();
        assertThat(run("umount", "--lazy", disk.toString())).isZero();
    }

    private static int run(String... command) {
        try {
            return awaitExitStatus(new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            return 127;
        }
    }

    private static int awaitExitStatus(Process process) {
        try {
            assertThat(process.waitFor(10, TimeUnit.SECONDS)).isTrue();
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
