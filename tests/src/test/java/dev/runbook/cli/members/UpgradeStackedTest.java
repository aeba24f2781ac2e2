package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterImages;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests etcd version changes on a kubeadm cluster. Each test leaves the cluster on its original version. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Tag("thorough")
class UpgradeStackedTest {
    private static final String IMAGES = "ctr -n k8s.io images ";

    @TempDir
    private Path directory;

    @Test
    void upgradesAndDowngradesEtcdWithoutLosingWrites() throws IOException {
        var members = ControlPlanes.stacked();
        members.awaitSettled();
        var nodes = members.fleet().nodes();
        EtcdTestBinaries.importImage(TestClusterImages.ensureEtcdImage(DebianSuite.FORKY, _ -> {}), nodes, directory);
        var writes = NumberedKeyWriter.startOn(nodes.getFirst(), nodes.get(1), nodes.getLast());
        long acknowledged;
        try {
            changeVersion(members, "upgrade-etcd.yml", DebianSuite.FORKY);
            changeVersion(members, "downgrade-etcd.yml", DebianSuite.TRIXIE);
        } finally {
            acknowledged = writes.stop();
        }

        assertThat(acknowledged).isPositive();
        members.awaitHealthy();
    }

    private void changeVersion(ControlPlane members, String runbook, DebianSuite target) {
        new CliRunner(directory.resolve("state"))
                .run(members.applyArguments(
                        CliRunner.shippedRunbook(runbook), LoginAccount.OPS, "version=" + target.etcdVersion()))
                .expect(ExitCode.DONE);
        assertThat(members.mapNodes(node -> members.fleet()
                                .runEtcdctl(node, "endpoint", "status")
                                .requireSuccess("status"))
                        .values())
                .allSatisfy(status -> assertThat(status).contains(", " + target.etcdVersion() + ","));
    }

    @Test
    void restoresDataAndManifestsFromBeforeAnUpgrade() throws IOException, GeneralSecurityException {
        var members = ControlPlanes.stacked();
        members.awaitSettled();
        var program = new CliRunner(directory.resolve("state"));
        var store = SampleStore.create(directory);
        var before = members.writeUniqueObject("before");
        var earlier = hashManifests(members);
        program.run(members.applyArguments(
                        CliRunner.shippedRunbook("backup-offsite.yml"),
                        LoginAccount.OPS,
                        "to=" + store.directory().toUri(),
                        "-e",
                        "encrypt_to=" + store.recipient()))
                .expect(ExitCode.DONE);
        var after = members.writeUniqueObject("after");
        // Upgrade the scheduler, because restarting it interrupts no requests.
        members.mapNodes(node -> node.exec("""
            set -e; cd /etc/kubernetes
            image=$(sed -n 's/^ *image: //p' manifests/kube-scheduler.yaml)
            %s tag "$image" "$image-next"
            sed 's/^ *image: .*/&-next/' manifests/kube-scheduler.yaml >next
            mv next manifests/kube-scheduler.yaml
            """.formatted(IMAGES)).requireSuccess("upgrade the scheduler"));

        program.run(members.applyArguments(
                        CliRunner.shippedRunbook("restore-before-upgrade.yml"),
                        LoginAccount.OPS,
                        "snapshot=" + store.directory().toUri() + "latest",
                        "-e",
                        "allow=unsigned-host-files",
                        "--identity",
                        store.identity().toString()))
                .expect(ExitCode.DONE);

        assertThat(hashManifests(members)).isEqualTo(earlier);
        assertThat(members.objectPresence(before)).isEqualTo(members.sameForAllNodes(true));
        assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(false));
        members.awaitHealthy();
    }

    @Test
    void rollsBackEveryMemberWhenLastMemberFailsToStart() throws IOException {
        var image = TestClusterImages.ensureEtcdImage(DebianSuite.FORKY, _ -> {});
        var members = ControlPlanes.stacked();
        members.awaitSettled();
        var nodes = members.fleet().nodes();
        // Make the last host the leader, because the leader is upgraded last. Send move-leader to every member, because
        // only the current leader accepts it.
        var last = Objects.requireNonNull(members.memberIds().get("cp3"));
        nodes.forEach(node -> members.fleet().runEtcdctl(node, "move-leader", last));
        var before = ControlPlaneState.of(members);
        EtcdTestBinaries.importImage(image, nodes.subList(0, 2), directory);
        nodes.getLast()
                .exec(IMAGES + "tag --force $(" + IMAGES + "ls -q | grep /pause:) " + image)
                .requireSuccess("give the last host an image without etcd");
        var runbook = RunbookText.shipped("upgrade-etcd.yml")
                .withTimeout("Upgrade the members", "60s")
                .writeTo(directory);

        var run = new CliRunner(directory.resolve("state"))
                .run(members.applyArguments(runbook, LoginAccount.OPS, "version=" + DebianSuite.FORKY.etcdVersion()))
                .expect(ExitCode.ROLLED_BACK);

        assertThat(run.stdout())
                .containsPattern("failed on cp3, step \\d+ \\(Upgrade the members \\(3 of 3: cp3\\)\\)");
        before.assertUnchanged(members);
    }

    private static Map<String, String> hashManifests(ControlPlane members) {
        return members.mapNodes(
                node -> node.exec("sha256sum /etc/kubernetes/manifests/*").requireSuccess("read the manifests"));
    }
}
