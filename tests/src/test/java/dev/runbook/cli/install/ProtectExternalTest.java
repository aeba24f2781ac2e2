package dev.runbook.cli.install;

import static dev.runbook.cli.install.ProtectingMachine.INVENTORY;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestClusterNode;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Protects etcd under systemd with the installed package. The Maven profile {@code dist} builds that package first. */
@Tag("package")
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class ProtectExternalTest {
    private static final String UNIT = "runbook-protect-prod";
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    @TempDir
    private Path directory;

    @Test
    void protectsClusterAndRestoresItWithRecoveryFile() throws Exception {
        try (var fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 1);
                var machine = new ProtectingMachine(directory);
                var storage = ObjectStorage.start(directory.resolve("s3"), machine.findGateway())) {
            var member = fleet.nodes().getFirst();
            machine.connectTo(fleet);
            var host = "root@" + member.address();
            var protect = "runbook protect " + host + " --to '" + storage.url("prod") + "' -y";
            var beats = new AtomicInteger();
            var monitor = HttpServer.create(new InetSocketAddress(machine.findGateway(), 0), 0);
            monitor.createContext("/planted-token", exchange -> {
                beats.incrementAndGet();
                exchange.sendResponseHeaders(200, -1);
            });
            monitor.start();
            try {
                var heartbeat = "http://" + machine.findGateway() + ":"
                        + monitor.getAddress().getPort() + "/planted-token";
                rollBackServiceThatCannotStart(machine, protect);
                var key = machine.run("cat prod-recovery.txt");

                var installed = machine.run("export RUNBOOK_HEARTBEAT_URL=" + heartbeat + "; with_key " + protect);

                assertThat(installed)
                        .contains(
                                "only the recovery file",
                                "prod: protected",
                                "Move /root/prod-recovery.txt",
                                "rebuilds only kubeadm")
                        .doesNotContain(ObjectStorage.SECRET, "planted-token", "AGE-SECRET", "PRIVATE KEY");
                assertThat(machine.run("cat prod-recovery.txt")).isEqualTo(key);
                machine.run("cat /etc/runbook/prod/ssh-key-* | cmp - .ssh/id_ecdsa");
                Poller.pollUntil("a heartbeat", TIMEOUT, () -> beats.get() > 0 ? "" : "none yet");
                assertThat(machine.run(protect))
                        .as("a repetition, without credentials")
                        .contains("prod: protected")
                        .doesNotContain("Plan for run", "Waiting");

                fleet.putKey("written", "after the backup");
                restoreDuringDrill(machine, member);
                assertThat(fleet.getValue("written")).contains("after the backup");
                assertThat(machine.run("journalctl -u " + UNIT + "; find /var/lib/runbook-jobs /run/" + UNIT
                                + " -type f -size -1M -exec cat {} +; cat .local/state/runbook/runs/*/journal*"))
                        .doesNotContain(ObjectStorage.SECRET, "planted-token", "AGE-SECRET", "OPENSSH PRIVATE KEY");

                fleet.putKey("written", "after the restore");
                awaitShippedWrites(machine);
                machine.run("runbook revert -y " + installed.replaceFirst("(?s).*`runbook revert ([^`]+)`.*", "$1"));
                machine.run("if systemctl is-active " + UNIT + "; then exit 1; fi; test ! -e /etc/runbook/prod");
                member.exec(
                                "systemctl stop etcd; rm -r /var/lib/etcd/default/member /var/lib/etcd/default.* /etc/runbook-etcd-clusters.json")
                        .requireSuccess("destroy the data");
                machine.run("with_key runbook apply restore " + host + " --identity prod-recovery.txt -y");
                assertThat(fleet.getValue("written")).contains("after the restore");

                // The check of the store precedes the plan, so the unconfirmed command shows that the cluster is
                // accepted.
                assertThat(machine.execute("with_key runbook protect " + host + " --identity prod-recovery.txt")
                                .stdout())
                        .contains("Plan for run");
            } finally {
                monitor.stop(0);
            }
        }
    }

    private static void rollBackServiceThatCannotStart(ProtectingMachine machine, String protect) {
        var dropIn = "/etc/systemd/system/runbook-protect-.service.d/broken.conf";
        machine.run("printf '[Service]\\nExecStart=\\nExecStart=false\\n' >" + dropIn);

        var failed = machine.execute("with_key " + protect);

        assertThat(failed.exitCode()).as(failed.stdout()).isEqualTo(ExitCode.ROLLED_BACK.number());
        machine.run(
                "rm " + dropIn + "; test ! -e /etc/runbook/prod; test ! -e /etc/systemd/system/" + UNIT + ".service");
    }

    /** Freezes a drill that holds its lock, as a large snapshot would. */
    private static void restoreDuringDrill(ProtectingMachine machine, TestClusterNode member) {
        machine.run("install -o runbook /dev/null /run/" + UNIT + "/drill-request");
        member.exec(TIMEOUT, "until ls -d /var/lib/runbook-scratch-*; do sleep 0.1; done")
                .requireSuccess("wait for the drill");
        machine.run("pkill -STOP -f 'backups verif[y] --drill'");

        assertThat(machine.run("runbook apply restore -y -e until=2 -i " + INVENTORY))
                .contains("Downloading backup");

        member.exec(TIMEOUT, "while ls -d /var/lib/runbook-scratch-*; do sleep 0.5; done")
                .requireSuccess("wait for the removal of the drill");
        Poller.pollUntil("the log of the restored cluster", TIMEOUT, () -> {
            var log = machine.run("journalctl -u " + UNIT);
            return log.matches("(?s).*cannot be continued.*Shipping the log.*") ? "" : log;
        });
    }

    private static void awaitShippedWrites(ProtectingMachine machine) {
        var written = Instant.now();
        Poller.pollUntil("the last write", TIMEOUT, () -> {
            var status = machine.execute("sleep 3; runbook backups status --json -i " + INVENTORY);
            return status.exitCode() == 0
                            && Instant.parse(JsonMapper.shared()
                                            .readTree(status.stdout())
                                            .path("recoverableUntil")
                                            .asString())
                                    .isAfter(written)
                    ? ""
                    : status.stdout();
        });
    }
}
