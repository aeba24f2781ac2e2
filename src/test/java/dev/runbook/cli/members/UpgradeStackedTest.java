package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.FleetImages;
import dev.runbook.fleet.FleetNode;
import dev.runbook.fleet.Login;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Changes of etcd's version on a kubeadm cluster. Each test ends with the version that the cluster had before. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class UpgradeStackedTest {
    private static final String IMAGES = "ctr -n k8s.io images ";

    @TempDir
    private Path folder;

    @Test
    void upgradesAndDowngradesWithoutLosingAWrite() throws IOException, InterruptedException {
        var members = ControlPlanes.stacked();
        members.awaitSettled();
        var nodes = members.fleet().nodes();
        load(FleetImages.etcd(DebianSuite.FORKY, _ -> {}), nodes);
        var writes = NumberedWrites.on(nodes.getFirst(), nodes.get(1), nodes.getLast());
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
        new Program(folder.resolve("state"))
                .run(members.apply(Program.shipped(runbook), Login.OPS, "version=" + target.etcdVersion()))
                .expect(ExitCode.DONE);
        assertThat(members.onEach(node -> members.fleet()
                                .etcdctl(node, "endpoint", "status")
                                .require("status"))
                        .values())
                .allSatisfy(status -> assertThat(status).contains(", " + target.etcdVersion() + ","));
    }

    @Test
    void restoresDataAndManifestsFromBeforeAnUpgrade() throws IOException, GeneralSecurityException {
        var members = ControlPlanes.stacked();
        members.awaitSettled();
        var program = new Program(folder.resolve("state"));
        var store = SampleStore.make(folder);
        var before = members.writeNew("before");
        var earlier = manifests(members);
        program.run(members.apply(
                        Program.shipped("backup-offsite.yml"),
                        Login.OPS,
                        "to=" + store.folder().toUri(),
                        "-e",
                        "encrypt_to=" + store.recipient()))
                .expect(ExitCode.DONE);
        var after = members.writeNew("after");
        // The scheduler, because its restart interrupts no request.
        members.onEach(node -> node.exec("""
            set -e; cd /etc/kubernetes
            image=$(sed -n 's/^ *image: //p' manifests/kube-scheduler.yaml)
            %s tag "$image" "$image-next"
            sed 's/^ *image: .*/&-next/' manifests/kube-scheduler.yaml >next
            mv next manifests/kube-scheduler.yaml
            """.formatted(IMAGES)).require("upgrade the scheduler"));

        program.run(members.apply(
                        Program.shipped("restore-before-upgrade.yml"),
                        Login.OPS,
                        "snapshot=" + store.folder().toUri() + "latest",
                        "-e",
                        "allow=unsigned-host-files",
                        "--identity",
                        store.identity().toString()))
                .expect(ExitCode.DONE);

        assertThat(manifests(members)).isEqualTo(earlier);
        assertThat(members.have(before)).isEqualTo(members.all(true));
        assertThat(members.have(after)).isEqualTo(members.all(false));
        members.awaitHealthy();
    }

    @Test
    @Tag("thorough")
    void rollsBackEveryMemberWhenTheLastOneCannotStart() throws IOException, InterruptedException {
        var image = FleetImages.etcd(DebianSuite.FORKY, _ -> {});
        var members = ControlPlanes.stacked();
        members.awaitSettled();
        var nodes = members.fleet().nodes();
        // Only the leader accepts the request. The leader is upgraded last.
        var last = Objects.requireNonNull(members.memberIds().get("cp3"));
        nodes.forEach(node -> members.fleet().etcdctl(node, "move-leader", last));
        var before = ControlPlaneState.of(members);
        load(image, nodes.subList(0, 2));
        nodes.getLast()
                .exec(IMAGES + "tag --force $(" + IMAGES + "ls -q | grep /pause:) " + image)
                .require("give the last host an image without etcd");
        var runbook = RunbookText.shipped("upgrade-etcd.yml")
                .timeout("Upgrade the members", "60s")
                .writeTo(folder);

        var run = new Program(folder.resolve("state"))
                .run(members.apply(runbook, Login.OPS, "version=" + DebianSuite.FORKY.etcdVersion()))
                .expect(ExitCode.ROLLED_BACK);

        assertThat(run.stdout()).containsPattern("(?m)^ +cp2 +ok").contains("failed on cp3");
        before.assertUnchanged(members);
    }

    private static Map<String, String> manifests(ControlPlane members) {
        return members.onEach(
                node -> node.exec("sha256sum /etc/kubernetes/manifests/*").require("read the manifests"));
    }

    private void load(String image, List<FleetNode> nodes) throws IOException, InterruptedException {
        var log = folder.resolve("load.log");
        for (var node : nodes) {
            var loaded = new ProcessBuilder(
                            "sh",
                            "-euc",
                            "docker save \"$0\" | docker exec -i \"$1\" " + IMAGES + "import -",
                            image,
                            node.containerId())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            assertThat(loaded.waitFor()).as(Files.readString(log)).isZero();
        }
    }
}
