package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.history.shipping.LogShipper;
import dev.runbook.etcd.history.shipping.ShippingTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes backups without SSH, and so without a member's log, while the shipper is down. */
@Tag("slow")
class RevertedDisksTest {
    @TempDir
    private Path directory;

    @Test
    void reportsLossOfShippedWritesAfterClusterHasPassedTheirRevision() throws Exception {
        var store = Files.createDirectory(directory.resolve("prod"));
        try (var site = new LocalSite(
                directory, "first", new Random(1), Optional.empty(), new TreeMap<>(Map.of(1L, Map.of())))) {
            site.write();
            ship(site, store);
            site.write();
            backUp(site, store).expect(ExitCode.DONE);
            site.runShell("cp -r --sparse=always data saved");
            var saved = new TreeMap<>(site.states);
            site.write();
            site.write();
            ship(site, store);
            // A restarted shipper ends the log with a piece that has no entries.
            ship(site, store);
            long shipped = site.states.lastKey();

            var all = site.listRunning();
            site.kill(all);
            site.runShell("rm -r data; mv saved data");
            site.states = saved;
            site.start(all, "existing");
            while (site.states.lastKey() <= shipped) {
                site.write();
            }

            assertThat(backUp(site, store).expect(ExitCode.STUCK).stderr()).contains("-e until=" + shipped);
            assertThat(run("backups", "status", store.toString())
                            .expect(ExitCode.CHANGES)
                            .stdout())
                    .contains("the cluster has lost data");
            var group = Files.writeString(directory.resolve("group.ini"), "[etcd]\na\n[kube_control_plane]\n");
            assertThat(run(
                                    "plan",
                                    "restore",
                                    "-i",
                                    LocalHostInventory.create(directory).toString(),
                                    "-i",
                                    group.toString(),
                                    "-e",
                                    "snapshot=" + store + "/latest")
                            .stderr())
                    .contains("[latest-after-loss]", "-e until=" + shipped);
        }
    }

    @Test
    void reportsNoLossAfterCompactionOfTransactionWithSeveralKeys() throws Exception {
        var store = Files.createDirectory(directory.resolve("prod"));
        try (var site = new LocalSite(
                directory, "first", new Random(1), Optional.empty(), new TreeMap<>(Map.of(1L, Map.of())))) {
            var etcdctl = "etcdctl --endpoints=http://127.0.0.1:" + site.getAnyMember().clientPort;
            site.runShell(etcdctl + " put x 1");
            ship(site, store);
            site.runShell(etcdctl + " put a v; printf '\\nput a v\\nput b w\\n\\n\\n' | " + etcdctl + " txn");
            ship(site, store);
            site.runShell("printf 'value(\"a\") = \"no\"\\n\\nput a v\\n\\n\\n' | " + etcdctl + " txn");
            ship(site, store);
            site.runShell(etcdctl + " put a v2; " + etcdctl + " compact --physical 5");

            backUp(site, store).expect(ExitCode.DONE);
        }
    }

    @Test
    void beginsNewHistoryInsteadOfContinuingOneThatIsRecordedAsDiverged() throws Exception {
        var store = Files.createDirectory(directory.resolve("prod"));
        try (var site = new LocalSite(
                directory, "first", new Random(1), Optional.empty(), new TreeMap<>(Map.of(1L, Map.of())))) {
            site.write();
            ship(site, store);
            try (var histories = Files.list(store.resolve("log"))) {
                var history = histories.findFirst().orElseThrow();
                Files.createFile(history.resolveSibling("diverged-" + history.getFileName()));
            }
            // A history is named after the second of its first backup.
            Thread.sleep(1000);
            ship(site, store);
            site.write();
            ship(site, store);

            backUp(site, store).expect(ExitCode.DONE);
        }
    }

    private CliResult run(String... arguments) {
        return new CliRunner(directory.resolve("state")).run(directory, Map.of(), List.of(arguments));
    }

    private CliResult backUp(LocalSite site, Path store) {
        return run(
                "backups",
                "create",
                store.toString(),
                "--allow-unencrypted",
                "--endpoints=http://127.0.0.1:" + site.getAnyMember().clientPort);
    }

    /** Starts a shipper, and stops it after one round. */
    private void ship(LocalSite site, Path store) throws IOException {
        var cluster = site.asShippedCluster(() -> backUp(site, store).expect(ExitCode.DONE));
        var notes = new ArrayList<String>();
        var target = new ShippingTarget(new FileSystemBackupStore(store), List.of(), Optional.empty());
        try (var shipper = new LogShipper(cluster, target, Clock.systemUTC(), Runnable::run, notes::add)) {
            assertThat(shipper.runRound()).as("%s", notes).isTrue();
        }
    }
}
