package dev.runbook.node.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.model.Connection.Become;
import dev.runbook.node.Node;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.shell.NoMembers;
import dev.runbook.node.shell.Pauses;
import dev.runbook.node.shell.ShellNode;
import dev.runbook.node.shell.script.ShellQuote;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.node.shell.wire.Channel;
import dev.runbook.node.shell.wire.Transport;
import dev.runbook.node.shell.wire.Tunnel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A host of its own on this machine, without a container: it has its own processes, a disk of 2 MiB at {@code /var/lib}, and
 * {@code /run}, which is empty after each start. It starts in milliseconds, can lose its power, and its disk can be full. All else is
 * this machine's, and must not be changed by tests.
 *
 * <p>Needs root and Linux namespaces; where these are missing, the test is skipped.
 */
public final class LocalHost implements AutoCloseable {
    /** The first process: reaps what others leave behind, and ends with this JVM, which holds its standard input. */
    private static final String FIRST_PROCESS = """
        mount --make-rprivate / && mount --bind "$0" /var/lib && mount -t tmpfs run /run && mount -t proc proc /proc || exit
        exec 3<&0
        cat <&3 >/dev/null &
        echo up
        wait
        """;

    private final String name;
    private final Path disk;
    private Optional<Process> power = Optional.empty();

    private LocalHost(String name, Path disk) {
        this.name = name;
        this.disk = disk;
    }

    /** A host that runs; its disk is in a folder of that name, and outlives its power. */
    public static LocalHost start(Path folder, String name) throws IOException {
        assertThat(run("unshare", "--mount", "--pid", "--fork", "true"))
                .as("this user may make namespaces")
                .isZero();
        var host = new LocalHost(name, Files.createDirectory(folder.resolve(name)));
        assertThat(run("mount", "-t", "tmpfs", "-o", "size=2m", "disk", host.disk.toString()))
                .isZero();
        host.powerOn();
        return host;
    }

    public String name() {
        return name;
    }

    /** What the host has at {@code /var/lib}; readable while it is down, too. */
    public Path disk() {
        return disk;
    }

    /** Leaves no room for a single block. */
    public void fillDisk() {
        assertThat(run("sh", "-c", "! cat /dev/zero 2>/dev/null >" + ShellQuote.word(fill())))
                .isZero();
    }

    public void makeRoom() {
        try {
            Files.delete(Path.of(fill()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String fill() {
        return disk.resolve("fill").toString();
    }

    public void powerOn() {
        try {
            var started = new ProcessBuilder(
                            "unshare",
                            "--mount",
                            "--pid",
                            "--fork",
                            "--kill-child",
                            "sh",
                            "-c",
                            FIRST_PROCESS,
                            disk.toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            power = Optional.of(started);
            var out = new BufferedReader(new InputStreamReader(started.getInputStream(), StandardCharsets.UTF_8));
            assertThat(out.readLine()).as("%s says", name).isEqualTo("up");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends all its processes at once, and empties what it has in memory. */
    public void powerOff() {
        power.ifPresent(running -> {
            var first = running.children().findFirst().orElseThrow().pid();
            running.destroyForcibly();
            // What is dead is not waited for until it is reaped: this machine's first process may take seconds for
            // that. Of a process that is reaped, pgrep reads no namespace, and finds all others it cannot read.
            var alive = "[ -e /proc/%1$d ] && pgrep --ns %1$d --nslist pid --runstates D,R,S,T | grep -qvx %1$d"
                    .formatted(first);
            Pauses.until(() -> run("sh", "-c", alive) != 0);
        });
        power = Optional.empty();
    }

    public void reboot() {
        powerOff();
        powerOn();
    }

    /** A way to it; each controller has its own. */
    public Node connect(ShellSettings settings) {
        return new ShellNode(name, "root", new Become.No(), this::login, settings, NoMembers.INSTANCE);
    }

    private Transport login() throws NodeUnreachable {
        var first = power.flatMap(running -> running.toHandle().children().findFirst())
                .orElseThrow(() -> new NodeUnreachable("no route to " + name, "start it"));
        return new Login(first.pid(), new LocalTransport());
    }

    /** Starts programs on the host instead of beside it. */
    private record Login(long firstProcess, Transport machine) implements Transport {
        @Override
        public Channel start(String command, boolean bulk) throws NodeUnreachable {
            var login = List.of("exec nsenter --mount --pid --target", Long.toString(firstProcess), "sh -c");
            return machine.start(String.join(" ", login) + " " + ShellQuote.word(command), bulk);
        }

        @Override
        public Tunnel tunnel(String host, int port) throws NodeUnreachable {
            return machine.tunnel(host, port);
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
            return ended(new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            return 127;
        }
    }

    private static int ended(Process process) {
        try {
            assertThat(process.waitFor(10, TimeUnit.SECONDS)).isTrue();
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
