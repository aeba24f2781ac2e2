package dev.runbook.etcd.history.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.LogPiece;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogCopierTest {
    private static final BackupName NAME = SampleBackups.name("2026-12-18T12:00:00Z");

    @TempDir
    private Path directory;

    private FileSystemBackupStore open(String name) throws IOException {
        return new FileSystemBackupStore(Files.createDirectories(directory.resolve(name)));
    }

    private LogPiece add(long first, long last, boolean encrypted) throws IOException {
        var content = (first + "-" + last).getBytes(UTF_8);
        var digest = new StreamDigest();
        digest.wrapStream(OutputStream.nullOutputStream()).write(content);
        var piece = new LogPiece(
                new LogPiece.History(NAME.taken(), new ClusterId(1)),
                new LogPiece.Position(first - 1, 0),
                new LogPiece.Position(last, 0),
                last,
                NAME.taken().plusSeconds(last),
                content.length,
                LogPiece.abbreviateHash(digest),
                encrypted);
        open("prod").put(piece.name(), (first + "-" + last + " signature").getBytes(UTF_8));
        return piece;
    }

    /** A copy of the pieces that a store had when this object was created. */
    private record Copy(StoreCopier copier, StoredLog log, List<LogPiece> pieces) {
        boolean hasUnencryptedPiece() {
            return copier.findUnencrypted(new StoreContents(List.of(), new LinkedHashMap<>(Map.of(log, pieces))))
                    .isPresent();
        }

        StoreCopier.Result copy() throws IOException {
            return copier.copy(log, pieces);
        }
    }

    private Copy createCopier() throws IOException {
        return createCopier(open("prod"));
    }

    private Copy createCopier(BackupStore source) throws IOException {
        var log = new StoreSource(source, Optional.empty(), SampleBackups.NOW).readOwnLog();
        return new Copy(
                new StoreCopier(source, open("second"), (_, _, _) -> {}),
                log,
                log.points().listHistories().getFirst());
    }

    @Test
    void copiesMissingPiecesWithTheirSignaturesAndTheRecordOfMissingKeys() throws IOException {
        var first = add(1, 2, true);
        open("prod").put("log/missing-keys-5", new byte[0]);
        assertThat(createCopier().hasUnencryptedPiece()).isFalse();
        assertThat(createCopier().copy().objects()).isOne();
        add(3, 4, false);

        assertThat(createCopier().hasUnencryptedPiece()).isTrue();
        assertThat(createCopier().copy().objects()).isOne();
        assertThat(createCopier().hasUnencryptedPiece()).isFalse();
        assertThat(open("second").list(""))
                .extracting(StoredObject::name)
                .isEqualTo(
                        open("prod").list("").stream().map(StoredObject::name).toList());
        assertThat(directory.resolve("second").resolve(first.name())).hasContent("1-2 signature");
    }

    @ParameterizedTest
    @ValueSource(strings = {"prod", "second"})
    void refusesToCopyNextToAnotherClusterIfEitherHasLog(String withLog) throws Exception {
        new SampleBackups(open("prod"), directory).add(NAME);
        var backup = new StoreSource(open("prod"), Optional.empty(), SampleBackups.NOW)
                .readOwnCluster()
                .backups()
                .getFirst();
        var other = new BackupName("staging", NAME.taken(), 1, "").baseName() + ".db.zst";
        open("second").put(other, new byte[1]);
        open(withLog).put("log/missing-keys-5", new byte[0]);
        var copier = new StoreCopier(open("prod"), open("second"), (_, _, _) -> {});

        assertThatThrownBy(() -> copier.copy(backup))
                .hasMessageContaining("has backups of staging")
                .isInstanceOfSatisfying(
                        BackupStoreException.class, e -> assertThat(e.hint()).contains("second/prod"));
        assertThat(open("second").list("prod-")).isEmpty();

        open("prod").put(other, new byte[1]);
        assertThat(copier.copy(backup).objects()).isPositive();
    }

    @Test
    void refusesToCopyClusterIntoSecondDirectoryOfStore() throws Exception {
        new SampleBackups(open("prod"), directory).add(NAME);
        var backup = new StoreSource(open("prod"), Optional.empty(), SampleBackups.NOW)
                .readOwnCluster()
                .backups()
                .getFirst();
        new StoreCopier(open("prod"), open("second/prod"), (_, _, _) -> {}).copy(backup);

        assertThatThrownBy(() -> new StoreCopier(open("prod"), open("second"), (_, _, _) -> {}).copy(backup))
                .isInstanceOfSatisfying(
                        BackupStoreException.class, e -> assertThat(e.hint()).endsWith("second/prod instead"));
        assertThat(open("second").list("prod-")).isEmpty();
    }

    @Test
    void failsOnlyForPiecesThatNoLargerPieceReplaces() throws IOException {
        var pruned = add(1, 2, true);
        var large = add(1, 4, true);
        var damaged = add(5, 6, true);
        var last = add(7, 8, true);
        var copier = createCopier();
        open("prod").delete(pruned.name());
        open("prod").delete(damaged.name());
        open("prod").put(damaged.name(), "other".getBytes(UTF_8));

        assertThat(copier.copy().failures())
                .singleElement()
                .asString()
                .contains(damaged.name(), "does not match the hash");
        assertThat(open("second").list("")).extracting(StoredObject::name).containsExactly(large.name(), last.name());
    }

    @Test
    void copiesTheRestOfLogWithUnreadablePiece() throws IOException {
        var source = new MemoryStore();
        var pieces = List.of(add(1, 2, true), add(3, 4, true), add(5, 6, true));
        for (var piece : pieces) {
            source.put(
                    piece.name(), Files.readAllBytes(directory.resolve("prod").resolve(piece.name())));
        }
        source.unreadable.add(pieces.get(1).name());
        var result = createCopier(source).copy();

        assertThat(result.failures())
                .singleElement()
                .asString()
                .contains(pieces.get(1).name(), "InvalidObjectState");
        assertThat(open("second").list(""))
                .extracting(StoredObject::name)
                .containsExactly(pieces.getFirst().name(), pieces.getLast().name());
    }
}
