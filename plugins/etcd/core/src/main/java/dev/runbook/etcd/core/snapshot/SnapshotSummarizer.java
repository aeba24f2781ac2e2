package dev.runbook.etcd.core.snapshot;

import dev.runbook.etcd.core.bbolt.BboltCursor;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.BboltPageReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.bbolt.PageBitmap;
import dev.runbook.etcd.core.bbolt.SnapshotFileHash;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.store.Crc32c;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Summarizes a snapshot in one pass over its buckets, while another thread hashes the file. */
final class SnapshotSummarizer {
    private final SnapshotFile file;
    private final BboltFile database;
    private final MetadataBuckets metadata = new MetadataBuckets();
    private long entries;
    private long statusHash;

    SnapshotSummarizer(SnapshotFile file, BboltFile database) {
        this.file = file;
        this.database = database;
    }

    /**
     * Reads the snapshot and computes its SHA-256 in parallel. Hashing occupies one core for about as long as the scan
     * takes.
     */
    SnapshotContents readWithChecksum() throws InvalidSnapshotException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var hash = threads.submit(database::computeHash);
            try {
                return read(() -> awaitHash(hash));
            } catch (InvalidSnapshotException | RuntimeException | Error failure) {
                threads.shutdownNow();
                throw failure;
            }
        }
    }

    SnapshotContents read() throws InvalidSnapshotException {
        return read(() -> SnapshotFileHash.NONE);
    }

    private SnapshotContents read(BboltFile.ReadOperation<SnapshotFileHash> hash) throws InvalidSnapshotException {
        var visited = PageBitmap.forTraversal(database.pageReader().meta());
        var pages = database.pageReader().withVisitTracking(visited);
        var keys = database.readWithCorruptionCheck(() -> {
            var view = walkBuckets(pages);
            visited.checkFreelist(pages);
            return view;
        });
        return new SnapshotContents(buildSummary(hash.read(), keys), keys);
    }

    private static SnapshotFileHash awaitHash(Future<SnapshotFileHash> hash) throws InvalidSnapshotException {
        try {
            return hash.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof InvalidSnapshotException invalid) {
                throw invalid;
            }
            throw new IllegalStateException("failed to compute the snapshot checksum", failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while computing the snapshot checksum", interrupted);
        }
    }

    private KeyspaceView walkBuckets(BboltPageReader pages) throws InvalidSnapshotException {
        Optional<KeyspaceView> keys = Optional.empty();
        BboltCursor buckets = BboltCursor.openRootBucket(database, pages);
        while (buckets.advanceWithoutCorruptionCheck()) {
            String name = MappedMemoryReader.decodeUtf8(buckets.key());
            BboltCursor bucket = buckets.openBucket();
            statusHash = Crc32c.extendChecksum(statusHash, buckets.key());
            if (name.equals("key")) {
                keys = Optional.of(KeyspaceView.buildFromKeyBucket(file, bucket, Long.MAX_VALUE));
                var scan = keys.get().scan();
                statusHash = Crc32c.combineChecksums(statusHash, scan.checksum, scan.bytes);
            } else {
                walkBucket(name, bucket);
            }
        }
        return keys.orElseThrow();
    }

    private void walkBucket(String name, BboltCursor cursor) {
        while (cursor.advanceWithoutCorruptionCheck()) {
            entries++;
            statusHash = Crc32c.extendChecksum(statusHash, cursor.currentKeyAndValue());
            metadata.read(name, new MetadataBuckets.Entry(cursor.key(), cursor.value(), cursor::createCorruptionError));
        }
    }

    private SnapshotSummary buildSummary(SnapshotFileHash hash, KeyspaceView keys) {
        var scan = keys.scan();
        var meta = database.pageReader().meta();

        long liveKeys = keys.restoredKeyspaceSummary().liveKeys() + (scan.bump.isPresent() ? 1 : 0);
        return metadata.toSummary(
                new SnapshotSummary.StorageInfo(
                        file.size(), hash.sha256(), hash.trailer(), meta.pageSize(), meta.transaction()),
                scan.lastRevision,
                scan.bump,
                new SnapshotSummary.SnapshotStatus(
                        statusHash, entries + scan.entryCount(), liveKeys, meta.usedBytes()));
    }
}
