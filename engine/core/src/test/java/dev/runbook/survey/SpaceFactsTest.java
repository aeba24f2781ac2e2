package dev.runbook.survey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.client.LocalEtcd;
import dev.runbook.model.Connection;
import dev.runbook.node.etcd.JetcdMembers;
import dev.runbook.node.open.NodeFactory;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.node.ssh.SshSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Facts about what takes space in a database and on its disk. */
class SpaceFactsTest {
    @TempDir
    private Path folder;

    @Test
    void findsTheTemporaryDatabaseOfADefragmentation() throws Exception {
        var data = folder.toRealPath().resolve("data");
        var snap = Files.createDirectories(data.resolve("member/snap"));
        Files.writeString(snap.resolve("db"), "database");
        var leftover = Files.writeString(snap.resolve("db.tmp.123"), "part");
        var shell = new ShellSettings(folder + "/state", List.of(), Duration.ofSeconds(10), Duration.ofSeconds(5));
        try (var node = new NodeFactory(SshSettings.usual(folder), shell, new JetcdMembers())
                .node("here", new Connection.Local(new Connection.Become.No()))) {
            var facts = new DataSurvey(new QueryingNode(node)).survey(data.toString(), "member", data + "/member/wal");

            assertThat(facts.temporaryDatabases().orElseThrow()).containsOnlyKeys(leftover.toString());
        }
    }

    @Test
    void findsThePrefixOfTheResourceWithTheLargestCurrentObjects() throws Exception {
        var snapshot = folder.resolve("snapshot.db");
        try (var etcd =
                LocalEtcd.start(folder, "data", LocalEtcd.newPeerUrl(), "space").ready()) {
            etcd.etcdctl("put", "/registry/events/scan/history", "x".repeat(5000));
            etcd.etcdctl("put", "/registry/events/scan/history", "x");
            etcd.etcdctl("put", "/registry/example.org/reports/scan/r1", "x".repeat(1000));
            etcd.etcdctl("snapshot", "save", snapshot.toString());
        }

        assertThat(new SnapshotLibrary()
                        .filling(snapshot)
                        .heaviest()
                        .orElseThrow()
                        .prefix())
                .isEqualTo("/registry/example.org/reports/scan/");
    }
}
