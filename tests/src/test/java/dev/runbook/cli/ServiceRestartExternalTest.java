package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests runs in which a service fails to start with a changed file, on hosts with systemd. */
@Tag("thorough")
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServiceRestartExternalTest {
    private final TestCluster fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3);
    private final ControlPlane cluster = ControlPlane.external(fleet);

    @AfterAll
    void removeCluster() {
        fleet.close();
    }

    /** The unit on the second host fails repeatedly, and reaches the start limit of systemd. */
    @Test
    void rollbackRestartsUnitsWithOriginalConfigurationFile(@TempDir Path directory) throws IOException {
        cluster.mapNodes(node -> node.exec("""
            echo old >/etc/app.conf
            cat >/etc/systemd/system/app.service <<'END'
            [Unit]
            StartLimitIntervalSec=1h
            [Service]
            ExecStartPre=/bin/sh -c '! grep -q invalid /etc/app.conf && cp /etc/app.conf /run/app.loaded'
            ExecStart=/bin/sleep infinity
            Restart=on-failure
            RestartSec=0
            END
            systemctl start app
            """).requireSuccess("install the unit"));

        applyAndExpectRollback(directory, """
            - copy: {dest: /etc/app.conf, content: '{{ "invalid" if inventory_hostname == "etcd2" else "new" }}'}
            - service: {name: app, state: restarted}
            """);

        assertThat(cluster.mapNodes(node -> node.exec("systemctl is-active app; cat /run/app.loaded")
                        .stdout()))
                .isEqualTo(cluster.sameForAllNodes("active\nold\n"));
    }

    /** Only the member that restarts second rejects the new file, so the first member has loaded that file. */
    @Test
    void rollbackRestartsMembersWithOriginalConfigurationFile(@TempDir Path directory) throws IOException {
        cluster.mapNodes(node -> node.exec("""
            echo old >/etc/member.conf
            cp /etc/member.conf /run/member.loaded
            mkdir -p /etc/systemd/system/etcd.service.d
            cat >/etc/systemd/system/etcd.service.d/load.conf <<'END'
            [Service]
            ExecStartPre=+/bin/sh -c '! grep -q invalid /etc/member.conf && cp /etc/member.conf /run/member.loaded'
            END
            systemctl daemon-reload
            """).requireSuccess("install the drop-in"));
        var secondFollower = fleet.nodes().stream()
                .filter(node -> !fleet.runEtcdctl(node, "endpoint", "status")
                        .requireSuccess("query the status of " + node.name())
                        .contains(", true, "))
                .toList()
                .get(1);

        var result = applyAndExpectRollback(directory, """
            - copy: {dest: /etc/member.conf, content: '{{ "invalid" if inventory_hostname == "%s" else "new" }}'}
            - restart-etcd:
              timeout: 30s
            """.formatted(secondFollower.name()));

        assertThat(result.stdout()).contains("step 3 (restart-etcd (2 of 3: " + secondFollower.name() + "))");
        cluster.awaitHealthy();
        assertThat(cluster.mapNodes(node -> node.exec("cat /run/member.loaded").stdout()))
                .isEqualTo(cluster.sameForAllNodes("old\n"));
    }

    @Test
    void printsLastLogLineOfApiServerThatDoesNotBecomeReady(@TempDir Path directory) throws IOException {
        fleet.node("etcd1").exec("""
            mkdir -p /var/log/pods/pod/kube-apiserver
            echo 'invalid audit policy' >/var/log/pods/pod/kube-apiserver/0.log
            """).requireSuccess("write the log");

        var result = applyAndExpectRollback(directory, """
            - wait-for: {url: 'https://127.0.0.1:6443/readyz', ca_file: /etc/ssl/certs/ca-certificates.crt}
              hosts: etcd1
              timeout: 1s
            """);

        assertThat(result.stdout())
                .contains("last line of /var/log/pods/pod/kube-apiserver/0.log: invalid audit policy");
    }

    private CliResult applyAndExpectRollback(Path directory, String steps) throws IOException {
        var runbook = Files.writeString(directory.resolve("change.yml"), "hosts: etcd\nsteps:\n" + steps);
        var arguments = new ArrayList<>(List.of("apply", runbook.toString(), "-y"));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        return new CliRunner(directory.resolve("state")).run(arguments).expect(ExitCode.ROLLED_BACK);
    }
}
