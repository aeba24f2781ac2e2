package dev.runbook.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.objects.history.ChangeSelection;
import dev.runbook.etcd.objects.history.RevisionRange;
import dev.runbook.etcd.objects.lookup.CompletedHistory;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import dev.runbook.etcd.objects.search.SnapshotIndexCache;
import dev.runbook.etcd.objects.search.TimestampedSnapshot;
import dev.runbook.etcd.objects.undelete.ApiClient;
import dev.runbook.etcd.objects.undelete.Kubeconfig;
import dev.runbook.etcd.objects.undelete.UndeletePlan;
import dev.runbook.etcd.objects.undelete.UndeleteRisk;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the risks for which an undo with {@code --yes} is refused. */
class UndoRisksTest {
    private static final String KEY = "/registry/namespaces/default";

    @TempDir
    private Path directory;

    /** A history with one change. */
    private record History(LoggedChange change, Optional<KeyspaceView> keyspace) implements ChangeHistory {
        @Override
        public void forEachChange(Consumer<LoggedChange> visitor) {
            visitor.accept(change);
        }

        @Override
        public LogClock clock() {
            return new LogClock(new WriteAheadLog(List.of()).lastSpan(), 0);
        }

        @Override
        public long firstRevision() {
            return change.revision() - 1;
        }

        @Override
        public long lastRevision() {
            return change.revision();
        }
    }

    private static LoggedChange createDeletion(LoggedChange.Source source, long previousRevision) {
        return new LoggedChange(
                1,
                9000,
                source,
                LoggedChange.Kind.DELETION,
                KEY,
                MemorySegment.ofArray(new byte[0]),
                previousRevision,
                Optional.empty());
    }

    @Test
    void findsSelectionWithOnlyEstimatedRevisions() throws Exception {
        for (var source : LoggedChange.Source.values()) {
            var history = new History(createDeletion(source, 1), Optional.empty());
            var selection = new ChangeSelection(history, Optional.empty(), List.of(new RevisionRange(9000, 9000)), "");

            assertThat(selection.hasOnlyEstimatedRevisions())
                    .isEqualTo(source == LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION);
        }
    }

    @Test
    void findsOldValueFromBackupThatLacksLastChange() throws Exception {
        var file = directory.resolve("backup.db");
        try (var in = new GZIPInputStream(
                Objects.requireNonNull(getClass().getResourceAsStream("/snapshot/kube-system.db.gz")))) {
            Files.copy(in, file);
        }
        var cache = new SnapshotIndexCache(directory.resolve("cache"), AgeDecryptionKeys.NONE);
        try (var snapshot = SnapshotFile.open(file);
                var backups =
                        new SnapshotHistory(List.of(TimestampedSnapshot.of(file)), cache, Optional.empty(), _ -> {})) {
            var keys = KeyspaceView.openAtLatestRevision(snapshot);
            long stored = keys.findKey(KEY.getBytes(StandardCharsets.UTF_8))
                    .orElseThrow()
                    .modRevision();
            for (long replaced : List.of(stored, stored + 1)) {
                var history = new CompletedHistory(
                        new History(createDeletion(LoggedChange.Source.LOG, replaced), Optional.of(keys)));
                history.addValuesFrom(backups, _ -> true, _ -> {});

                assertThat(history.describeOutdatedValues(9000, 9000)).hasSize(replaced == stored ? 0 : 1);
            }
        }
    }

    @Test
    void refusesUnattendedRunUntilEachRiskIsAllowed() throws Exception {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        var terminal = new Terminal(
                CommandEnvironment.ofProcess().withStreams(stream, stream),
                OutputStyle.PLAIN,
                false,
                Optional.empty(),
                Optional.empty());
        var plan =
                new UndeletePlan("the log", "test", List.of(), List.of(), new TreeMap<>(), List.of(), Set.of(), false);
        // The plan has no objects, so the client sends no request.
        var kubeconfig = Files.writeString(directory.resolve("kubeconfig"), """
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: test}}]
            clusters: [{name: test, cluster: {server: 'https://api.invalid'}}]
            users: [{name: test, user: {token: test}}]
            """);
        try (var client = ApiClient.create(
                new Kubeconfig(Optional.of(kubeconfig), Optional.empty(), Map.of(), directory, stream))) {
            for (var risk : List.of(
                    UndeleteRisk.OUTDATED_VALUES, UndeleteRisk.ESTIMATED_REVISIONS, UndeleteRisk.OBSOLETE_API_SERVER)) {
                var options = new ApiWriteOptions();
                options.confirm.assumeYes = true;
                options.addRisk(risk);

                assertThat(options.confirmAndExecute(terminal, plan, client)).isEqualTo(ExitCode.PREFLIGHT);
                assertThat(output.toString(StandardCharsets.UTF_8))
                        .contains("[" + risk.code() + "]", "--allow " + risk.code());

                options.allowed.add(risk.code());
                assertThat(options.confirmAndExecute(terminal, plan, client)).isEqualTo(ExitCode.DONE);
            }
        }
    }
}
