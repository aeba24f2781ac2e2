package dev.runbook.cli.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.fleet.FleetNode;
import dev.runbook.fleet.Login;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Members of a kubeadm cluster lose their data. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class LostMembersStackedTest {
    @TempDir
    private Path folder;

    @Test
    void rejoinsMemberThatLostItsData() {
        var cluster = ControlPlanes.stacked();
        cluster.awaitSettled();
        var written = cluster.writeNew("written");
        var oldId = cluster.memberIds().get("cp3");
        loseData(cluster.fleet().node("cp3"));

        new Program(folder.resolve("state"))
                .run(cluster.apply(Program.shipped("rejoin.yml"), Login.OPS, "member=cp3"))
                .expect(ExitCode.DONE);

        cluster.awaitHealthy();
        assertThat(cluster.have(written)).isEqualTo(cluster.all(true));
        assertThat(cluster.memberIds()).doesNotContainValue(oldId);
    }

    /** The runbook runs salvage.yml first. */
    @Test
    void restoresEveryAcknowledgedWriteAfterTheQuorumIsLost() {
        var cluster = ControlPlanes.stacked();
        cluster.awaitSettled();
        var written =
                Stream.generate(() -> cluster.writeNew("acknowledged")).limit(3).toList();
        // A follower may not have the last write yet, unless it has served a linearizable read since.
        assertThat(cluster.have(written.getLast())).isEqualTo(cluster.all(true));
        cluster.fleet().nodes().subList(1, 3).forEach(LostMembersStackedTest::loseData);

        new Program(folder.resolve("state"))
                .run(cluster.apply(Program.shipped("restore-lost-quorum.yml"), Login.ROOT, "{}"))
                .expect(ExitCode.DONE);

        cluster.awaitHealthy();
        written.forEach(name -> assertThat(cluster.have(name)).isEqualTo(cluster.all(true)));
    }

    /** Stops the kubelet too, so that the member stays down and the plan does not depend on the moment of a restart. */
    private static void loseData(FleetNode node) {
        node.exec("systemctl stop kubelet && pkill -KILL -x etcd && rm -rf /var/lib/etcd/member")
                .require("remove the data of " + node.name());
    }
}
