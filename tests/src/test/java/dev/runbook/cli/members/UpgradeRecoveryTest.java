package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests upgrades of real members that are interrupted, incomplete, or blocked by the members' data. */
@Tag("fleet")
@Tag("thorough")
class UpgradeRecoveryTest {
    private static final Path UPGRADE = CliRunner.shippedRunbook("upgrade-etcd.yml");

    @TempDir
    private Path directory;

    @Test
    void finishesFailedUpgradeAfterClusterVersionHasIncreased() throws IOException {
        var binaries = "binaries=" + EtcdTestBinaries.extract(DebianSuite.TRIXIE, directory);
        var version = "version=" + DebianSuite.TRIXIE.etcdVersion();
        var failsBeforeCommit = RunbookText.shipped("upgrade-etcd.yml")
                .insertBefore("Commit", """
                    - name: Fail once the leader has raised the cluster version
                      command:
                        read_only: true
                        argv:
                          - sh
                          - -c
                          - |
                            cd /etc/etcd/pki
                            until curl -s --cacert ca.crt --cert peer.crt --key peer.key https://127.0.0.1:2379/version |
                                grep -q '"etcdcluster":"3.5'; do sleep 0.5; done
                            test -e /root/proceed
                    """)
                .writeTo(directory);
        var members = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.BOOKWORM, 3));
        try (var fleet = members.fleet()) {
            members.awaitHealthy();
            var program = new CliRunner(directory.resolve("state"));
            var last = fleet.nodes().getLast();
            last.exec("cp /usr/bin/etcd /root/etcd-3.4").requireSuccess("keep the old binary");
            var run = program.run(members.applyArguments(failsBeforeCommit, LoginAccount.ROOT, version, "-e", binaries))
                    .expect(ExitCode.INTERRUPTED)
                    .runId();

            last.exec("systemctl stop etcd").requireSuccess("stop the member");
            assertThat(program.run(members.argumentsForRun("rollback", run))
                            .expect(ExitCode.INTERRUPTED)
                            .stdout())
                    .contains("the cluster version is already 3.5", "before you resume: " + last.name());

            last.kill();
            last.start();
            members.awaitHealthy();
            members.mapNodes(node -> node.exec("touch /root/proceed").requireSuccess("let the run continue"));
            program.run(members.argumentsForRun("resume", run)).expect(ExitCode.DONE);

            last.exec("systemctl stop etcd; cp /root/etcd-3.4 /usr/bin/etcd; systemctl start --no-block etcd")
                    .requireSuccess("reinstall etcd 3.4 on one member");
            program.run(members.applyArguments(UPGRADE, LoginAccount.ROOT, version, "-e", binaries))
                    .expect(ExitCode.DONE);
            assertThat(EtcdTestBinaries.readVersions(members))
                    .isEqualTo(members.sameForAllNodes(DebianSuite.TRIXIE.etcdVersion()));
        }
    }

    /**
     * etcd 3.6 is not available in this test. Run only the staging step, with a fake etcd binary that reports version
     * 3.6.
     */
    @Test
    void detectsSameV2StoreDataAsEtcdutlAfterSavingRaftSnapshot() throws IOException {
        var binaries = Files.createDirectory(directory.resolve("binaries"));
        Files.writeString(binaries.resolve("etcd"), "#!/bin/sh\necho etcd Version: 3.6.14\n");
        var runbook = Files.writeString(directory.resolve("stage.yml"), """
            name: Prepare an upgrade
            hosts: etcd
            inputs:
              binaries: {type: path, required: true}
            steps:
              - preflight:
              - stage-etcd: {version: 3.6.14, binaries: "{{ inputs.binaries }}"}
            """);
        var members = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.FORKY, 1));
        try (var fleet = members.fleet()) {
            members.awaitHealthy();
            var node = fleet.nodes().getFirst();
            var program = new CliRunner(directory.resolve("state"));
            var stage = members.applyArguments(runbook, LoginAccount.ROOT, "binaries=" + binaries);
            node.exec("echo ETCD_SNAPSHOT_COUNT=500 >>/etc/default/etcd").requireSuccess("lower the snapshot count");

            sendV2Request(node, "PUT");
            assertThat(hasV2DataForEtcdutl(node))
                    .as("the key is only in the WAL")
                    .isFalse();
            assertThat(program.run(stage).expect(ExitCode.ROLLED_BACK).stdout())
                    .contains("needs a new raft snapshot", "contains v2 API data");
            assertThat(hasV2DataForEtcdutl(node)).isTrue();
            assertThat(program.run(stage).expect(ExitCode.PREFLIGHT).stderr()).contains("[v2-data]");

            var snapshot = directory.resolve("v2.db");
            program.run(members.applyArguments(Path.of("backup"), LoginAccount.ROOT, "to=" + snapshot))
                    .expect(ExitCode.DONE);
            var restore = new ArrayList<>(
                    members.applyArguments(Path.of("restore"), LoginAccount.ROOT, "snapshot=" + snapshot));
            restore.set(0, "plan");
            restore.removeAll(List.of("-y", "--yes"));
            var enableV2 = "echo ETCD_ENABLE_V2=true >>/etc/default/etcd; systemctl restart etcd";
            node.exec(enableV2).requireSuccess("enable the v2 API");
            assertThat(program.run(restore).expect(ExitCode.PREFLIGHT).stderr())
                    .contains("[v2-keys-deleted]", "-e allow=v2-keys-deleted");

            sendV2Request(node, "DELETE");
            program.run(stage).expect(ExitCode.DONE);
            assertThat(hasV2DataForEtcdutl(node)).isFalse();
            node.exec(enableV2).requireSuccess("enable the v2 API");
            program.run(restore).expect(ExitCode.DONE);
        }
    }

    /** Sends one request to the etcd v2 API, which is enabled only for the duration of the request. */
    private static void sendV2Request(TestClusterNode node, String method) {
        node.exec("""
            set -e
            echo ETCD_ENABLE_V2=true >>/etc/default/etcd
            systemctl restart etcd
            . /etc/default/etcd
            curl -fsS --cacert "$ETCD_TRUSTED_CA_FILE" --cert "$ETCD_PEER_CERT_FILE" --key "$ETCD_PEER_KEY_FILE" \\
                -X %s -d value=1 https://127.0.0.1:2379/v2/keys/network
            sed -i /ETCD_ENABLE_V2/d /etc/default/etcd
            systemctl restart etcd
            """.formatted(method)).requireSuccess("send a v2 request");
    }

    private static boolean hasV2DataForEtcdutl(TestClusterNode node) {
        var output = node.exec(
                        "rm -rf /root/copy; cp -a /var/lib/etcd/default /root/copy; etcdutl check v2store --data-dir"
                                + " /root/copy 2>&1 || :")
                .requireSuccess("run etcdutl");
        assertThat(output).containsAnyOf("detected custom content", "No custom content");
        return output.contains("detected custom content");
    }
}
