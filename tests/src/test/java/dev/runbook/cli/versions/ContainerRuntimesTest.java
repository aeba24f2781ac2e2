package dev.runbook.cli.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.RuntimeKind;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Recovers a member whose host has etcd only as an image, with each runtime and each form of image name. */
@Tag("fleet")
@Tag("kubernetes")
class ContainerRuntimesTest {
    @TempDir
    private Path directory;

    @Test
    void keepsWritesInLogIfImageHasTagAndDigest() throws IOException {
        try (var fleet = TestCluster.startStaticPod(RuntimeKind.DIGEST)) {
            recoverFromCrash(fleet, openShell(fleet));
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(RuntimeKind.class)
    void keepsEveryAcknowledgedWrite(RuntimeKind kind) throws IOException {
        try (var fleet = TestCluster.startStaticPod(kind)) {
            var shell = openShell(fleet);
            fleet.putKey("/before", "backup");
            shell.run("runbook apply backup HOSTS -e to=backup.db");

            var drill = shell.run(
                    "runbook apply drill HOSTS -e snapshot=backup.db -e members=1 -e present=/before --details");
            assertThat(drill.stdout()).contains(kind == RuntimeKind.PODMAN ? "podman run " : "ctr run ");

            // Revision 3 is the last good one.
            fleet.putKey("/after", "backup");
            fleet.putKey("/after", "accident");
            shell.run("runbook apply restore HOSTS -e snapshot=backup.db -e until=3");
            assertThat(fleet.getValue("/after")).contains("backup");

            shell.run("runbook apply restore HOSTS -e snapshot=backup.db");
            assertThat(fleet.getValue("/before")).contains("backup");
            assertThat(fleet.getValue("/after")).isEmpty();

            recoverFromCrash(fleet, shell);
            assertThat(fleet.getValue("/before")).contains("backup");
        }
    }

    @Tag("thorough")
    @Test
    void dropsWritesInLogOnRequest() throws IOException {
        try (var fleet = TestCluster.startStaticPod(RuntimeKind.DIGEST)) {
            fleet.putKey("/kept", "committed");
            fleet.runEtcdctl(fleet.nodes().getFirst(), "defrag").requireSuccess("commit the database");
            crashAfterWrite(fleet);

            var restored = openShell(fleet).run("runbook apply restore-lost-quorum HOSTS -e database_only=true");

            assertThat(restored.toString()).contains("log-not-applied");
            assertThat(fleet.getValue("/kept")).contains("committed");
            assertThat(fleet.getValue("/last")).isEmpty();
        }
    }

    private static void crashAfterWrite(TestCluster fleet) {
        fleet.putKey("/last", "acknowledged");
        fleet.nodes()
                .getFirst()
                .exec(
                        "systemctl stop kubelet; pkill -KILL -x etcd; ! grep -q acknowledged /var/lib/etcd/member/snap/db")
                .requireSuccess("kill the member while only its log has the write");
    }

    private OperatorShell openShell(TestCluster fleet) throws IOException {
        var shell = new OperatorShell(directory);
        shell.define(
                "HOSTS",
                "-i " + fleet.inventory() + " --known-hosts "
                        + fleet.directory().resolve("known_hosts"));
        return shell;
    }

    private static void recoverFromCrash(TestCluster fleet, OperatorShell shell) {
        var host = fleet.nodes().getFirst();
        crashAfterWrite(fleet);

        shell.run("runbook apply restore-lost-quorum HOSTS");

        assertThat(fleet.getValue("/last")).contains("acknowledged");
        var leftovers = host.exec("""
            ls /run/containerd/io.containerd.runtime.v2.task/k8s.io /var/lib
            ! command -v podman >/dev/null || podman ps -a
            """);
        assertThat(leftovers.requireSuccess("list the containers")).doesNotContainPattern("\\srunbook-");
    }
}
