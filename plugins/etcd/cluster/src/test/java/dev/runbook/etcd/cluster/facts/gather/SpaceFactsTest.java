package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.containers.UnitAccountQuery;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.core.client.LocalEtcd;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the facts about space usage in a database and on its disk. */
class SpaceFactsTest {
    @TempDir
    private Path directory;

    @Test
    void findsTemporaryDatabaseCreatedByDefragmentation() throws Exception {
        var data = directory.toRealPath().resolve("data");
        var snap = Files.createDirectories(data.resolve("member/snap"));
        Files.writeString(snap.resolve("db"), "database");
        var leftover = Files.writeString(snap.resolve("db.tmp.123"), "part");

        assertThat(collectFacts(data).temporaryDatabases().orElseThrow()).containsOnlyKeys(leftover.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"member", "member/wal"})
    void findsLinkToDataOnAnotherDisk(String name) throws Exception {
        var data = directory.toRealPath().resolve("data");
        var disk = directory.resolve("disk");
        var wal = Files.createDirectories(disk.resolve("member/wal"));
        Files.write(wal.resolve("0.tmp"), new byte[1]);
        Files.createDirectories(data.resolve(name).getParent());
        Files.createSymbolicLink(data.resolve(name), disk.resolve(name));

        var facts = collectFacts(data);

        assertThat(facts.innerMount()).contains(data + "/" + name);
        assertThat(facts.walBytes())
                .isPositive()
                .isEqualTo(collectFacts(disk.toRealPath()).walBytes());
    }

    @Test
    @Tag("root")
    void assignsMissingDirectoryToUserOfUnitUnlessLinkLeadsToIt() throws Exception {
        Files.writeString(directory.resolve("systemctl"), "#!/bin/sh\n");
        Files.setAttribute(directory.resolve("systemctl"), "unix:mode", 0755);
        var missing = directory.toRealPath().resolve("missing");
        var link = Files.createSymbolicLink(directory.resolve("link"), missing);

        assertThat(collectFacts(missing).attributes().uid()).isPositive();
        assertThat(collectFacts(link).attributes().uid()).isZero();
    }

    private DataDirectoryFacts collectFacts(Path data) throws Exception {
        var shell = ShellSettings.forDirectory(directory + "/state", directory.toString());
        var account = Optional.of(new UnitAccountQuery("etcd.service", "daemon"));
        try (var node = new NodeFactory(SshSettings.defaults(directory), shell, new JetcdMemberDialer())
                .createNode(
                        "here",
                        new HostConnectionConfig.LocalConnection(
                                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()))) {
            return new DataDirectoryFactCollector(new CachingHostQueryClient(node), account)
                    .collect(data.toString(), "member", data + "/member/wal");
        }
    }

    @Test
    void findsKeyPrefixOfResourceThatUsesMostSpace() throws Exception {
        var snapshot = directory.resolve("snapshot.db");
        try (var etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "space")
                .awaitReady()) {
            etcd.etcdctl("put", "/registry/events/scan/history", "x".repeat(5000));
            etcd.etcdctl("put", "/registry/events/scan/history", "x");
            etcd.etcdctl("put", "/registry/example.org/reports/scan/r1", "x".repeat(1000));
            etcd.etcdctl("snapshot", "save", snapshot.toString());
        }

        assertThat(new CachingSnapshotReader()
                        .analyzeSpaceUsage(snapshot)
                        .heaviest()
                        .orElseThrow()
                        .prefix())
                .isEqualTo("/registry/example.org/reports/scan/");
    }
}
