package dev.runbook.cli.examples;

import static dev.runbook.cli.examples.ExampleRunner.runOn;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example runbooks for external etcd. In the first attempt, the member on the second host fails to start. */
@Tag("thorough")
@Tag("fleet")
class ExamplesExternalTest {
    private static final String FAULT_DROP_IN = "/etc/systemd/system/etcd.service.d/fault.conf";

    @TempDir
    private Path directory;

    /** HAProxy runs on the controller, because the hosts cannot install packages. */
    @Test
    void changesMembersWhileHaproxyRoutesTraffic() throws IOException {
        try (var fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3)) {
            var runner = new ExampleRunner(ControlPlane.external(fleet), directory);
            var socket = directory.resolve("admin.sock");
            var haproxy = startHaproxy(fleet, socket);
            try {
                var hosts = runner.listHostsInSerialOrder();
                preventStartIfConfigured(hosts.get(1), "SNAPSHOT_COUNT=20000");

                var paused = runner.applyUntilPause(
                        "haproxy-rolling-change", "-e", "balancer=localhost", "-e", "socket=" + socket);

                assertThat(hosts).map(ExamplesExternalTest::runsWithNewFlag).containsExactly(true, false, false);
                assertThat(readServerStates(socket)).containsExactly("no check", "no check", "no check");

                removeFault(hosts.get(1));
                runner.resume(paused);

                assertThat(hosts).allMatch(ExamplesExternalTest::runsWithNewFlag);
                assertThat(readServerStates(socket)).containsExactly("no check", "no check", "no check");
                assertThat(Files.readAllLines(directory.resolve("haproxy.log")))
                        .filteredOn(line -> line.contains("is going DOWN for maintenance"))
                        .as("one entry for each host, and one for the failed attempt")
                        .hasSize(4);
            } finally {
                haproxy.destroy();
            }
        }
    }

    /** Replace kubectl with a script that records its arguments, because the test has no management cluster. */
    @Test
    void sendsNotificationsAndPausesGitOpsDuringRestore() throws IOException {
        var events = Files.createFile(directory.resolve("events"));
        var bin = Files.createDirectory(directory.resolve("bin"));
        Files.setPosixFilePermissions(
                Files.writeString(bin.resolve("kubectl"), "#!/bin/sh\necho \"$*\" >>" + events + "\n"),
                PosixFilePermissions.fromString("rwx------"));
        var environment = Map.of("PATH", bin + ":" + System.getenv("PATH"));
        var webhook = startWebhook(events);
        try (var fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3)) {
            var cluster = ControlPlane.external(fleet);
            var runner = new ExampleRunner(cluster, directory);
            var snapshot = cluster.backUp(runner.createCli(), directory.resolve("backup.db"), LoginAccount.ROOT);
            var later = cluster.writeUniqueObject("after-backup");
            var secrets = Files.writeString(
                    directory.resolve("secrets.yml"),
                    "webhook: http://127.0.0.1:" + webhook.getAddress().getPort() + "/hook\n");
            var arguments = runner.buildApplyArguments(
                    ExampleRunner.resolveExample("restore-with-notifications"),
                    "-e",
                    "snapshot=" + snapshot,
                    "-e",
                    "@" + secrets);
            preventStartIfConfigured(fleet.nodes().get(1), "CLUSTER_STATE=.*existing");

            runner.createCli().run(directory, environment, arguments).expect(ExitCode.ROLLED_BACK);

            cluster.awaitHealthy();
            assertThat(cluster.objectPresence(later)).isEqualTo(cluster.sameForAllNodes(true));
            assertThat(events).content().containsSubsequence("is starting", "replicas=0", "replicas=1", "rolled-back");

            removeFault(fleet.nodes().get(1));
            Files.writeString(events, "");
            runner.createCli().run(directory, environment, arguments).expect(ExitCode.DONE);

            assertThat(cluster.objectPresence(later)).isEqualTo(cluster.sameForAllNodes(false));
            assertThat(events).content().containsSubsequence("is starting", "replicas=0", "replicas=1", "succeeded");
        } finally {
            webhook.stop(0);
        }
    }

    private static void preventStartIfConfigured(TestClusterNode node, String setting) {
        runOn(node, """
            mkdir -p "$(dirname %1$s)"
            cat >%1$s <<'END'
            [Service]
            ExecStartPre=/bin/sh -c '! grep -q "%2$s" /etc/default/etcd'
            END
            systemctl daemon-reload
            """.formatted(FAULT_DROP_IN, setting));
    }

    private static void removeFault(TestClusterNode node) {
        runOn(node, "rm " + FAULT_DROP_IN + "; systemctl daemon-reload");
    }

    private static boolean runsWithNewFlag(TestClusterNode node) {
        return runOn(node, "runuser -u etcd -- cat /proc/$(pgrep -x etcd)/environ | tr '\\0' '\\n'")
                .contains("ETCD_SNAPSHOT_COUNT=20000");
    }

    private Process startHaproxy(TestCluster fleet, Path socket) throws IOException {
        var servers = fleet.nodes().stream()
                .map(node -> "  server " + node.name() + " " + node.address() + ":2379\n")
                .collect(Collectors.joining());
        var configuration = Files.writeString(
                directory.resolve("haproxy.cfg"), """
                    global
                      stats socket %s level admin
                      maxconn 100
                    listen etcd
                      bind %s
                      timeout connect 5s
                      timeout client 1m
                      timeout server 1m
                    """.formatted(socket, directory.resolve("etcd.sock")) + servers);
        return new ProcessBuilder("haproxy", "-db", "-f", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("haproxy.log").toFile())
                .start();
    }

    /** Returns the status column of each server. A server in service has "no check", and any other has "MAINT". */
    private static List<String> readServerStates(Path socket) throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(ByteBuffer.wrap("show stat -1 4 -1\n".getBytes(StandardCharsets.US_ASCII)));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> line.startsWith("etcd,"))
                    .map(line -> line.split(",", -1)[17])
                    .toList();
        }
    }

    private static HttpServer startWebhook(Path events) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/hook", exchange -> {
            try (exchange) {
                Files.write(events, exchange.getRequestBody().readAllBytes(), StandardOpenOption.APPEND);
                exchange.sendResponseHeaders(204, -1);
            }
        });
        server.start();
        return server;
    }
}
