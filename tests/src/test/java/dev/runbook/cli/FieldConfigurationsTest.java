package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests configurations seen in production, with real systemd and etcd. Each test restores the test cluster's original
 * configuration afterwards.
 */
@Tag("fleet")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
class FieldConfigurationsTest {
    private static final String DROP_INS = "/etc/systemd/system/etcd.service.d";

    @TempDir
    private Path directory;

    /**
     * {@code systemctl edit} creates a drop-in whose file name sorts after most other drop-ins, and which therefore
     * overrides them.
     */
    @Test
    void overridesExistingSystemdDropIn() throws IOException {
        var members = ControlPlanes.external(DebianSuite.TRIXIE);
        var program = new CliRunner(directory.resolve("state"));
        var runbook = Files.writeString(directory.resolve("flags.yml"), """
            name: Change a flag of ExecStart
            hosts: etcd
            inputs:
              interval: {type: string}
            steps:
              - patch-manifest:
                  flags: {heartbeat-interval: "{{ inputs.interval }}"}
            """);
        overrideExecStart(members, "/usr/bin/etcd --heartbeat-interval=150", "override.conf");
        try {
            var changed = program.run(members.applyArguments(runbook, LoginAccount.ROOT, "interval=200", "--details"))
                    .expect(ExitCode.DONE);
            assertThat(changed.stdout()).contains("zz-runbook-" + changed.runId() + ".conf");
            assertThat(readExecStart(members)).allMatch(command -> command.contains("--heartbeat-interval=200 "));
            restart(members);

            overrideExecStart(members, "/usr/bin/etcd --heartbeat-interval=160", "zzzz.conf");
            var refused = program.run(members.applyArguments(runbook, LoginAccount.ROOT, "interval=200", "--details"))
                    .expect(ExitCode.PREFLIGHT);
            assertThat(refused.stderr()).contains("[cannot-edit]", "zzzz.conf would override");
        } finally {
            resetConfiguration(members);
        }
    }

    /**
     * CentOS and RHEL start etcd through a shell. The run must edit only the environment file, which contains the etcd
     * settings.
     */
    @Test
    void editsOnlyEnvironmentFileDuringRestoreIfUnitStartsEtcdThroughShell() {
        var members = ControlPlanes.external(DebianSuite.TRIXIE);
        var program = new CliRunner(directory.resolve("state"));
        overrideExecStart(members, "/bin/bash -c \"GOMAXPROCS=$(nproc) /usr/bin/etcd\"", "override.conf");
        try {
            restart(members);
            var before = members.writeUniqueObject("before-shell");
            var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
            var after = members.writeUniqueObject("after-shell");

            program.run(members.applyArguments(
                            CliRunner.shippedRunbook("restore.yml"), LoginAccount.ROOT, "snapshot=" + snapshot))
                    .expect(ExitCode.DONE);

            assertThat(members.objectPresence(before)).isEqualTo(members.sameForAllNodes(true));
            assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(false));
            assertThat(readExecStart(members)).allMatch(command -> command.contains("/bin/bash -c GOMAXPROCS="));

            // etcd 3.4 and later do not start if a setting is both a flag and an environment variable.
            overrideExecStart(
                    members,
                    "/bin/bash -c \"GOMAXPROCS=$(nproc) /usr/bin/etcd --name=\\\"${ETCD_NAME}\\\"\"",
                    "override.conf");
            assertRefused(members, program, snapshot, "both --name and the environment variable ETCD_NAME are set");
        } finally {
            resetConfiguration(members);
        }
    }

    @Test
    void rejectsUnitThatRunsContainerRuntime() {
        var members = ControlPlanes.external(DebianSuite.TRIXIE);
        var program = new CliRunner(directory.resolve("state"));
        var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
        // The unit is not restarted, so etcd keeps running with its original command.
        overrideExecStart(
                members,
                "/usr/bin/docker run --name etcd --net=host -v /data/etcd:/var/lib/etcd quay.io/coreos/etcd:v3.5.16",
                "override.conf");
        try {
            assertRefused(members, program, snapshot, "runs the container runtime docker");
        } finally {
            resetConfiguration(members);
        }
    }

    private static void assertRefused(ControlPlane members, CliRunner program, Path snapshot, String reason) {
        var refused = program.run(members.applyArguments(
                        CliRunner.shippedRunbook("restore.yml"), LoginAccount.ROOT, "snapshot=" + snapshot))
                .expect(ExitCode.PREFLIGHT);
        assertThat(refused.stderr()).contains("[member-config]", reason, "Nothing was changed");
    }

    private static void overrideExecStart(ControlPlane members, String command, String file) {
        members.mapNodes(
                node -> node.exec("""
                    mkdir -p %1$s
                    printf '[Service]\\nExecStart=\\nExecStart=%%s\\n' '%2$s' >%1$s/%3$s
                    systemctl daemon-reload
                    """.formatted(DROP_INS, command, file)).requireSuccess("write " + file));
    }

    private static void restart(ControlPlane members) {
        // Stop all members before starting any, because a member that has not restarted yet would pass the health
        // check. Stop them one at a time, because a leader waits 7 s for a successor that is also stopping.
        members.fleet().nodes().forEach(node -> node.exec("systemctl stop etcd").requireSuccess("stop etcd"));
        members.mapNodes(node -> node.exec("systemctl start --no-block etcd").requireSuccess("start etcd"));
        members.awaitHealthy();
    }

    private static List<String> readExecStart(ControlPlane members) {
        return List.copyOf(members.mapNodes(
                        node -> node.exec("systemctl show -p ExecStart etcd").requireSuccess("show etcd"))
                .values());
    }

    private static void resetConfiguration(ControlPlane members) {
        members.mapNodes(node -> node.exec("cd " + DROP_INS
                        + " && rm -f override.conf zzzz.conf *-runbook-*.conf; systemctl daemon-reload;"
                        + " systemctl reset-failed etcd")
                .requireSuccess("remove the drop-ins"));
        restart(members);
    }
}
