package dev.runbook.cli.care;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.ExpiredCertificates;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests a control plane that was not maintained for a year: its certificates have expired and its database is full. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Tag("thorough")
class UnmaintainedClusterStackedTest {
    /** A script that lowers the quota, and then restarts the processes as a reboot would. */
    private static final String RESTART_WITH_SMALL_QUOTA_SCRIPT = """
        set -eu
        cd /etc/kubernetes/pki
        sed -i 's/^\\( *- \\)etcd$/&\\n\\1--quota-backend-bytes=16777216/' ../manifests/etcd.yaml
        pkill -KILL '^(etcd|kube-)'
        """;

    private static final String FILL_DATABASE_SCRIPT = """
        cd /etc/kubernetes/pki/etcd
        printf '{"key":"%s","value":"%s"}' "$(printf /registry/widgets/shop/noisy | base64)" "$(head -c 900000 /dev/zero | base64 -w0)" >/run/event
        for _ in $(seq 60); do
            curl -sS --cacert ca.crt --cert peer.crt --key peer.key -d @/run/event https://127.0.0.1:2379/v3/kv/put | grep 'space exceeded' && exit
        done
        """;

    @Test
    void renewsExpiredCertificatesAndFreesDatabaseSpace(@TempDir Path directory) throws IOException {
        var members = ControlPlane.stacked(TestCluster.startWithStackedEtcd(3));
        try (var fleet = members.fleet()) {
            var program = new CliRunner(directory.resolve("state"));
            var kept = members.writeUniqueObject("kept");
            members.mapNodes(node -> {
                ExpiredCertificates.installOn(node);
                return node.exec(RESTART_WITH_SMALL_QUOTA_SCRIPT).requireSuccess("restart the control plane");
            });
            assertDoctorFindsExpiredCertificates(members, program);
            ExpiredCertificates.assertRenews(members, program);

            var first = fleet.nodes().getFirst();
            first.exec(FILL_DATABASE_SCRIPT).requireSuccess("fill the database");
            assertThat(fleet.runKubectl("create", "configmap", "refused").stderr())
                    .contains("database space exceeded");
            var room = program.run(members.applyArguments(
                            CliRunner.shippedRunbook("make-room.yml"), LoginAccount.OPS, "quota_mib=0"))
                    .expect(ExitCode.DONE);

            assertThat(room.stdout()).containsPattern("MiB widgets in shop: \\d+ revisions, 1 current ");
            assertThat(members.objectPresence(members.writeUniqueObject("accepted")))
                    .containsValue(true);
            assertThat(members.objectPresence(kept)).isEqualTo(members.sameForAllNodes(true));
        }
    }

    private static void assertDoctorFindsExpiredCertificates(ControlPlane members, CliRunner program) {
        var list = Stream.concat(
                        Stream.of("doctor", "--certificates"), members.connectionArguments(LoginAccount.OPS).stream())
                .toList();
        assertThat(program.run(list).expect(ExitCode.CHANGES).stdout())
                .containsPattern("cp1, cp2, cp3: \\d+ certificates have expired")
                .contains("runbook apply renew-certificates -i ")
                .containsPattern("expired +/etc/kubernetes/admin.conf");
    }
}
