package dev.runbook.cli.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests recovery after members of a kubeadm cluster lose their data. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Tag("thorough")
class LostMembersStackedTest {
    @TempDir
    private Path directory;

    @Test
    void rejoinsMemberThatLostItsData() {
        var cluster = ControlPlanes.stacked();
        cluster.awaitSettled();
        var written = cluster.writeUniqueObject("written");
        var oldId = cluster.memberIds().get("cp3");
        deleteData(cluster.fleet().node("cp3"));

        new CliRunner(directory.resolve("state"))
                .run(cluster.applyArguments(CliRunner.shippedRunbook("rejoin.yml"), LoginAccount.OPS, "member=cp3"))
                .expect(ExitCode.DONE);

        cluster.awaitHealthy();
        assertThat(cluster.objectPresence(written)).isEqualTo(cluster.sameForAllNodes(true));
        assertThat(cluster.memberIds()).doesNotContainValue(oldId);
    }

    /** The restore-lost-quorum.yml runbook first runs salvage.yml to extract a snapshot from the surviving member. */
    @Test
    void restoresEveryAcknowledgedWriteAfterQuorumLoss() {
        var cluster = ControlPlanes.stacked();
        cluster.awaitSettled();
        var written = Stream.generate(() -> cluster.writeUniqueObject("acknowledged"))
                .limit(3)
                .toList();
        // A follower may not have the last write yet, unless it has served a linearizable read since.
        assertThat(cluster.objectPresence(written.getLast())).isEqualTo(cluster.sameForAllNodes(true));
        cluster.fleet().nodes().subList(1, 3).forEach(LostMembersStackedTest::deleteData);

        new CliRunner(directory.resolve("state"))
                .run(cluster.applyArguments(
                        CliRunner.shippedRunbook("restore-lost-quorum.yml"), LoginAccount.ROOT, "{}"))
                .expect(ExitCode.DONE);

        cluster.awaitHealthy();
        written.forEach(name -> assertThat(cluster.objectPresence(name)).isEqualTo(cluster.sameForAllNodes(true)));
    }

    /**
     * Deletes the member's data. Also stops the kubelet, so that the member stays down and the plan does not depend on
     * restart timing.
     */
    private static void deleteData(TestClusterNode node) {
        node.exec("systemctl stop kubelet && pkill -KILL -x etcd && rm -rf /var/lib/etcd/member")
                .requireSuccess("remove the data of " + node.name());
    }
}
