package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.shipping.LogShipper;
import dev.runbook.etcd.history.shipping.ShippingTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FrozenSourceTest {
    @TempDir
    private Path directory;

    @Test
    void shipsRoundFromAnotherMemberBeforeRequestTimesOut() throws Exception {
        var store = new FileSystemBackupStore(Files.createDirectory(directory.resolve("prod")));
        var target = new ShippingTarget(store, List.of(), Optional.empty());
        var notes = new CopyOnWriteArrayList<String>();
        try (var site = new LocalSite(
                        directory, "first", new Random(1), Optional.empty(), new TreeMap<>(Map.of(1L, Map.of())));
                var background = Executors.newCachedThreadPool();
                var shipper = new LogShipper(
                        site.asShippedCluster(() -> backUp(site, store.url())),
                        target,
                        Clock.systemUTC(),
                        background,
                        notes::add)) {
            site.write();
            // The next member must stream this part of its segment.
            site.getAnyMember().fillLog(Collections.nCopies(5, new byte[1_300_000]));
            assertThat(shipper.runRound()).as("%s", notes).isTrue();
            var source = notes.stream()
                    .filter(note -> note.startsWith("Shipping"))
                    .findFirst()
                    .orElseThrow()
                    .replaceFirst("Shipping the log of (\\w+) .*", "$1");
            site.write();

            site.getMember(source).signal("STOP");
            try {
                var watch = Stopwatch.createStarted();
                assertThat(shipper.runRound()).as("%s", notes).isTrue();
                assertThat(watch.elapsed()).isLessThan(JetcdMemberDialer.DEADLINE);
            } finally {
                site.getMember(source).signal("CONT");
            }

            assertThat(notes).contains("The member on " + source + " is busy or not responding.");
            assertThat(store.list(LogPiece.DIRECTORY))
                    .anyMatch(piece -> piece.name().contains("-r" + site.states.lastKey() + "-"));
        }
    }

    private void backUp(LocalSite site, String store) {
        var endpoint = "--endpoints=http://127.0.0.1:" + site.getAnyMember().clientPort;
        new CliRunner(directory.resolve("state"))
                .run(directory, Map.of(), List.of("backups", "create", store, "--allow-unencrypted", endpoint))
                .expect(ExitCode.DONE);
    }
}
