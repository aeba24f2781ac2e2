package dev.runbook.cli.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.ExpectedRestoreState;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests restore and revert with an unusual setup: member names that differ from the host names, IPv6 peer URLs, a
 * dedicated disk as the data directory, the WAL on another disk, and a unit that names its user by UID.
 */
@Tag("fleet")
@Tag("thorough")
class TopologyExternalTest {
    private static final List<String> NAMES = List.of("alpha", "beta", "gamma");

    /** A script that lists the mode and owner of directories that no run created, and the owners of all files. */
    private static final String OWNERS = """
        find /srv/etcd /srv/wal -name '*runbook-*' -prune -o -type d -printf '%p %m %U:%G\\n' -o -printf 'files %U:%G\\n' | sort -u
        """;

    @Test
    void restoresAndRevertsMembersWithNonDefaultLayout(@TempDir Path directory) {
        var members = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3));
        try (var fleet = members.fleet()) {
            var nodes = fleet.nodes();
            nodes.forEach(node -> node.exec("systemctl stop etcd").requireSuccess("stop the member on " + node.name()));
            IntStream.range(0, 3).forEach(index -> reconfigureMember(nodes.get(index), index));
            members.awaitHealthy();

            var owners = listOwners(members);
            assertThat(owners.values()).allMatch(each -> each.contains("/srv/etcd/member 700 1001:1001"));
            var program = new CliRunner(directory.resolve("state"));
            var before = members.writeUniqueObject("before");
            var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
            var after = members.writeUniqueObject("after");
            var restored = program.run(members.applyArguments(
                            CliRunner.shippedRunbook("restore.yml"), LoginAccount.ROOT, "snapshot=" + snapshot))
                    .expect(ExitCode.DONE);
            assertThat(members.objectPresence(before)).isEqualTo(members.sameForAllNodes(true));
            assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(false));
            ExpectedRestoreState.read(program, restored).assertMatches(members);
            assertThat(listOwners(members)).isEqualTo(owners);

            program.run(members.argumentsForRun("revert", restored.runId())).expect(ExitCode.DONE);
            assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(true));
            assertThat(listOwners(members)).isEqualTo(owners);
        }
    }

    private static Map<String, String> listOwners(ControlPlane members) {
        return members.mapNodes(node -> node.exec(OWNERS).requireSuccess("owners on " + node.name()));
    }

    private static void reconfigureMember(TestClusterNode node, int index) {
        node.exec("""
            set -eu
            ip -6 address add %1$s/64 dev eth0 nodad
            mkdir -p /srv/etcd /srv/wal
            mount -t tmpfs -o size=200m,mode=0700 tmpfs /srv/etcd
            chown -R 1001:1001 /srv/etcd /srv/wal /etc/etcd/pki
            mkdir -p /etc/systemd/system/etcd.service.d
            printf '[Service]\\nUser=1001\\nGroup=1001\\n' >/etc/systemd/system/etcd.service.d/user.conf
            systemctl daemon-reload
            sed -i -e 's#^ETCD_NAME=.*#ETCD_NAME=%2$s#' \\
                -e 's#^ETCD_DATA_DIR=.*#ETCD_DATA_DIR=/srv/etcd\\nETCD_WAL_DIR=/srv/wal/log#' \\
                -e 's#^\\(ETCD_[A-Z_]*PEER_URLS\\)=.*#\\1=http://[%1$s]:2380#' \\
                -e 's#^ETCD_INITIAL_CLUSTER=.*#ETCD_INITIAL_CLUSTER=%3$s#' /etc/default/etcd
            systemctl start --no-block etcd
            """.formatted(address(index), NAMES.get(index), initialCluster()))
                .requireSuccess("reconfigure the member on " + node.name());
    }

    private static String initialCluster() {
        return IntStream.range(0, NAMES.size())
                .mapToObj(index -> "%s=http://[%s]:2380".formatted(NAMES.get(index), address(index)))
                .collect(Collectors.joining(","));
    }

    private static String address(int index) {
        return "fd00::1" + index;
    }
}
