package dev.runbook.cli.members;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestClusterImages;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Test helpers for the etcd binaries on the controller and on the hosts of a test cluster. */
public final class EtcdTestBinaries {
    public static final String NEXT_PATCH_VERSION = "3.5.17";

    private EtcdTestBinaries() {}

    /** Copies the binaries of an etcd version into a new directory, laid out as in the release archive. */
    public static Path extract(DebianSuite suite, Path directory) throws IOException {
        var binaries = Files.createDirectory(directory.resolve("etcd-" + suite.etcdVersion()));
        var image = TestClusterImages.ensureExternalEtcdImage(suite, _ -> {});
        var log = directory.resolve("copy.log");
        var copied = new ProcessBuilder("sh", "-euc", """
            container=$(docker create "$1" unused)
            for program in etcd etcdctl etcdutl; do
                docker cp "$container:/usr/bin/$program" "$0/" || [ "$program" = etcdutl ]
            done
            docker rm "$container"
            """, binaries.toString(), image)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(copied.onExit().join().exitValue()).as(Files.readString(log)).isZero();
        return binaries;
    }

    /**
     * Copies the binaries of etcd 3.5.16, and changes the version that they report to {@link #NEXT_PATCH_VERSION}. Only
     * Debian testing has a second patch version of 3.5, and it can move to another minor version on any day.
     */
    public static Path extractAsNextPatchVersion(Path directory) throws IOException {
        var binaries = extract(DebianSuite.TRIXIE, Files.createDirectory(directory.resolve("relabelled")));
        for (var name : List.of("etcd", "etcdctl", "etcdutl")) {
            var binary = binaries.resolve(name);
            var content = Files.readString(binary, ISO_8859_1);
            Files.writeString(
                    binary, content.replace(DebianSuite.TRIXIE.etcdVersion(), NEXT_PATCH_VERSION), ISO_8859_1);
        }
        return binaries;
    }

    /** Builds the image for static pods with the binaries of {@link #extractAsNextPatchVersion}, and returns its name. */
    public static String buildImageOfNextPatchVersion(Path directory) throws IOException {
        var binaries = extractAsNextPatchVersion(directory);
        var base = TestClusterImages.ensureEtcdImage(DebianSuite.TRIXIE, _ -> {});
        var image = base.replace(DebianSuite.TRIXIE.etcdVersion(), NEXT_PATCH_VERSION);
        Files.writeString(binaries.resolve("Dockerfile"), "FROM " + base + "\nCOPY etcd* /usr/local/bin/\n");
        // BuildKit would look for the base image in a registry.
        new ClusterShell(directory, Map.of("DOCKER_BUILDKIT", "0", "binaries", binaries.toString()))
                .run("docker build -q -t " + image + " \"$binaries\"");
        return image;
    }

    /** Copies an image from the container engine to kubeadm hosts, which have no registry. */
    public static void importImage(String image, List<TestClusterNode> hosts, Path directory) throws IOException {
        var shell = new ClusterShell(directory, Map.of());
        shell.run("docker save -o image.tar " + image);
        for (var host : hosts) {
            shell.run("docker exec -i " + host.containerId() + " ctr -n k8s.io images import - <image.tar");
        }
    }

    /** Returns the etcd version installed on each host. */
    public static Map<String, String> readVersions(ControlPlane members) {
        return members.mapNodes(node -> node.exec("/usr/bin/etcd --version | sed -n 's/^etcd Version: //p'")
                .requireSuccess("read the etcd version on " + node.name())
                .strip());
    }
}
