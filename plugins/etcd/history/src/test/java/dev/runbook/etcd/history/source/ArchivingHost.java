package dev.runbook.etcd.history.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.Repository;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.core.client.EtcdGateway;
import dev.runbook.etcd.core.client.LocalEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A real etcd member on localhost with the shipped archiver, whose clock the test sets. */
final class ArchivingHost {
    static final Path SCRIPT = Repository.ROOT.resolve("runbooks/files/etcd-archive.sh");

    final String name;
    final Path disk;
    final Path archive;
    private final Path tools;
    private final int position;
    private final int niceness;
    private @Nullable LocalEtcd member;
    private int minFreePercent;

    ArchivingHost(Path directory, String name, int position, int niceness) throws IOException {
        this.name = name;
        this.position = position;
        this.niceness = niceness;
        disk = Files.createDirectories(directory.resolve(name));
        archive = disk.resolve("archive");
        tools = Files.createDirectory(directory.resolve(name + "-tools"));
        replaceCommand("date", "echo $NOW");
    }

    void replaceCommand(String command, String script) throws IOException {
        var file = Files.writeString(tools.resolve(command), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    void restoreCommand(String command) throws IOException {
        Files.delete(tools.resolve(command));
    }

    LocalEtcd member() {
        return Objects.requireNonNull(member);
    }

    void start(Map<String, String> peers, String token) throws IOException {
        member = LocalEtcd.start(
                disk, name, "data", peers, token, "--snapshot-count=500", "--election-timeout=2000", "--pre-vote");
    }

    /** Starts a cluster of one member with a shell command, which gets the flags as its arguments. */
    void startAlone(String peerUrl, String command) throws IOException, InterruptedException {
        replaceCommand("start-etcd", command);
        member = LocalEtcd.start(
                tools.resolve("start-etcd"),
                disk,
                name,
                "data",
                Map.of(name, peerUrl),
                "alone",
                "--heartbeat-interval=20",
                "--election-timeout=100");
        EtcdGateway.readAllKeys(member);
    }

    Node connect() {
        return new RemoteShellNode(
                name,
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                ShellSettings.forDirectory(tools + "/state"));
    }

    void setMinFreePercent(int percent) {
        minFreePercent = percent;
    }

    void kill() {
        if (member != null) {
            member.kill();
        }
    }

    /** Runs the archiver once, in a process group of its own, and returns its exit status. */
    int runArchiver(Instant now, int maxMegabytes, String option) throws IOException, InterruptedException {
        var settings = Files.writeString(tools.resolve("settings"), """
                archive=%s wal_directory=%2$s/data/member/wal database=%2$s/data/member/snap/db endpoint=http://127.0.0.1:%3$d
                days=7 max_size_mb=%4$d min_free_percent=%6$d position=%5$d members=3
                """.formatted(
                        archive, disk, member().clientPort, maxMegabytes, position, minFreePercent));
        var command = new ProcessBuilder(
                        "setsid",
                        "nice",
                        "-n",
                        Integer.toString(niceness),
                        "ionice",
                        "-t",
                        "-c",
                        "3",
                        "sh",
                        SCRIPT.toString(),
                        settings.toString(),
                        option)
                .redirectErrorStream(true)
                .redirectOutput(tools.resolve("output").toFile());
        command.environment().put("NOW", Long.toString(now.getEpochSecond()));
        command.environment().put("PATH", tools + ":" + System.getenv("PATH"));
        return command.start().waitFor();
    }

    void archive(Instant now, String option) throws IOException, InterruptedException {
        assertThat(runArchiver(now, 2000, option))
                .as("%s: %s", name, readOutput())
                .isZero();
    }

    String readOutput() throws IOException {
        return Files.readString(tools.resolve("output"));
    }

    String runShell(String script) throws IOException, InterruptedException {
        return LocalBinaries.run(disk, "sh", "-ec", script).strip();
    }
}
