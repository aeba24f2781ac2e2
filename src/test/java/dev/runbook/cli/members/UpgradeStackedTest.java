package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Fleet;
import dev.runbook.fleet.FleetImages;
import dev.runbook.fleet.FleetNode;
import dev.runbook.fleet.Login;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Static pods under real kubelets get two later releases while a client writes, and then return to the evening before. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class UpgradeStackedTest {
    private static final String IMAGES = "ctr -n k8s.io images ";

    @TempDir
    private Path folder;

    @Test
    void upgradedAndBackToTheEveningBefore() throws Exception {
        var members = new ControlPlane(Fleet.stacked(DebianSuite.BOOKWORM, 3), "restore.yml");
        try (var fleet = members.fleet()) {
            var program = new Program(folder.resolve("state"));
            var store = SampleStore.make(folder);
            var before = members.writeNew("before");
            var evening = manifests(members);
            program.run(members.apply(
                            Program.shipped("backup-offsite.yml"),
                            Login.OPS,
                            "to=" + store.folder().toUri(),
                            "-e",
                            "encrypt_to=" + store.recipient()))
                    .expect(ExitCode.DONE);

            var nodes = fleet.nodes();
            var writes = NumberedWrites.on(nodes.getFirst(), nodes.get(1), nodes.getLast());
            for (var release : List.of(DebianSuite.TRIXIE, DebianSuite.FORKY)) {
                load(FleetImages.etcd(release, _ -> {}), nodes);
                var run = program.run(members.apply(
                                Program.shipped("upgrade-etcd.yml"), Login.OPS, "version=" + release.etcdVersion()))
                        .expect(ExitCode.DONE);
                assertThat(run.stdout())
                        .containsPattern("stop.* kube-apiserver.*\\s+stop.* etcd")
                        .containsPattern("3 of 3: cp.\\)\\s+move the leadership")
                        .contains("runs etcd " + release.etcdVersion() + " in a cluster of version 3.5");
            }
            assertThat(writes.stop()).isPositive();
            System.out.println("longest pause of writes: " + writes.longestPause() + " s");

            var after = members.writeNew("after");
            members.onEach(node -> node.exec("""
                cd /etc/kubernetes
                image=$(sed -n 's/^ *image: //p' manifests/kube-apiserver.yaml)
                %s tag "$image" "$image-next"
                sed 's/^ *image: .*/&-next/' manifests/kube-apiserver.yaml >next
                mv next manifests/kube-apiserver.yaml
                """.formatted(IMAGES)).require("upgrade the API server"));
            program.run(members.apply(
                            Program.shipped("restore-before-upgrade.yml"),
                            Login.OPS,
                            "snapshot=" + store.folder().toUri() + "latest",
                            "-e",
                            "allow=unsigned-host-files",
                            "--identity",
                            store.identity().toString()))
                    .expect(ExitCode.DONE);

            assertThat(manifests(members)).isEqualTo(evening);
            assertThat(members.have(before)).isEqualTo(members.all(true));
            assertThat(members.have(after)).isEqualTo(members.all(false));
            assertThat(members.readiness()).isEqualTo(members.all("ok"));
        }
    }

    /** Two run the image, and the third cannot. */
    @Test
    @Tag("thorough")
    void aMemberThatCannotStartPutsAllOfThemBack() throws IOException, InterruptedException {
        var image = FleetImages.etcd(DebianSuite.FORKY, _ -> {});
        var members = new ControlPlane(Fleet.stacked(3), "restore.yml");
        try (var fleet = members.fleet()) {
            var nodes = fleet.nodes();
            // Only the leader takes it, and the leader is upgraded last.
            var last = Objects.requireNonNull(members.memberIds().get("cp3"));
            nodes.forEach(node -> fleet.etcdctl(node, "move-leader", last));
            var before = ControlPlaneState.of(members);
            load(image, nodes.subList(0, 2));
            nodes.getLast()
                    .exec(IMAGES + "tag registry.k8s.io/pause:3.2 " + image)
                    .require("give the last host an image without etcd");
            var runbook = RunbookText.shipped("upgrade-etcd.yml")
                    .timeout("Upgrade the members", "45s")
                    .writeTo(folder);
            var run = new Program(folder.resolve("state"))
                    .run(members.apply(runbook, Login.OPS, "version=" + DebianSuite.FORKY.etcdVersion()))
                    .expect(ExitCode.ROLLED_BACK);

            assertThat(run.stdout()).containsPattern("(?m)^ +cp2 +ok").contains("failed on cp3, step 6");
            before.assertUnchanged(members);
        }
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
