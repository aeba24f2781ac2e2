package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.shell.DownloadedFileWriter;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TemporaryMemberClient;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.facts.gather.RemoteDatabase;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.core.bbolt.BboltWriter;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.store.KeyRevision;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.json.JsonMapper;

/**
 * Asks the member that has replayed a log for what the plan of a restore would otherwise read from all pages of a
 * snapshot. A failure only leaves no report, so that {@link RecordSnapshotOnHost} downloads the snapshot.
 *
 * @param report the file on the controller for the {@link Report}
 * @param outline the file on the controller for the keys without their values, or empty if no plan needs them
 * @param compacts whether to drop the history of the keys, as a restore with a bump does. Only then is the member's
 *     HashKV that of such a restore.
 * @param rejectsEncryption whether encrypted values need the download, for the check of their keys
 */
@StoredName("temporary.examine-member")
public record ExamineTemporaryMember(
        RemoteTemporaryDirectory scratch,
        String name,
        int clientPort,
        Path report,
        Optional<Path> outline,
        boolean compacts,
        boolean rejectsEncryption,
        Duration deadline)
        implements TemporaryClusterAction {
    /** The buckets that the preview of a restore compares, and the one that every snapshot has. */
    private static final List<String> OUTLINE_BUCKETS = List.of("auth", "authRoles", "authUsers", "lease", "meta");

    /** Each API server has a lease that expires 15 s after the member has started. */
    private static final int HASH_ATTEMPTS = 3;

    /** etcd commits what it has applied every 100 ms. */
    private static final Duration COMMIT_DELAY = Duration.ofMillis(300);

    /** The size of the values that the member holds for one page of keys, on average. */
    private static final long BYTES_PER_PAGE = 64 << 20;

    /**
     * The HashKV and the number of keys at a revision.
     *
     * @param sourceRevision the revision of the last write of a client. The member's own deletions come after it.
     */
    record Report(
            long sourceRevision,
            long revision,
            long hash,
            long keys,
            boolean isCompacted,
            Optional<SnapshotOnHost.Outline> outline) {}

    @Override
    public String describe() {
        return "read the revision" + (outline.isPresent() ? ", the names of the keys" : "")
                + " and the KV hash from temporary member " + name;
    }

    @Override
    public String describeProgress() {
        return "examining the data";
    }

    @Override
    public boolean changesHostState() {
        return false;
    }

    @Override
    public Execution.ControllerTask execution(ActionId id) {
        return context -> {
            var watch = Stopwatch.createStarted();
            try {
                Files.deleteIfExists(report);
                var notes = new ArrayList<String>();
                var result = examine(TunnelledMemberConnector.of(context.host()).node(), notes);
                DownloadedFileWriter.replaceAtomically(
                        report, file -> file.write(JsonMapper.shared().writeValueAsBytes(result)));
                return new ActionResult.SuccessResult(
                        watch.elapsed(), notes.stream().findFirst());
            } catch (IOException | MemberUnreachableException | CorruptPageException e) {
                return new ActionResult.SuccessResult(
                        watch.elapsed(), Optional.of(RecordSnapshotOnHost.DOWNLOAD_NOTE + e.getMessage()));
            }
        };
    }

    private Report examine(RemoteShellNode node, List<String> notes)
            throws IOException, MemberUnreachableException, NodeUnreachableException {
        var database = new RemoteDatabase(node, directory() + "/" + name + "/member/snap/db");
        var member =
                new TemporaryMemberClient(node, new EtcdConnectionConfig(directory(), clientPort, Optional.empty()));
        var status = member.readStatus();
        long revision = status.revision();
        long allKeys = member.countKeys(revision);
        if (allKeys == 0) {
            // The hash of such a store depends on the progress of its compaction.
            throw new IOException("the data has no keys");
        }
        long sourceRevision = compacts ? checkLastRevision(database, revision) : revision;
        if (rejectsEncryption) {
            var search =
                    node.pollWithShellCall(SCRIPT.call("rb_require_unencrypted_data", directory(), name), deadline);
            if (search.status() != 0) {
                throw new IOException(search.describeFailure());
            }
        }
        Optional<SnapshotOnHost.Outline> written = Optional.empty();
        if (outline.isPresent()) {
            int pageSize = Math.clamp(allKeys * BYTES_PER_PAGE / Math.max(1, status.databaseInUse()), 50, 25_000);
            written = Optional.of(writeOutline(outline.get(), member, revision, pageSize, database));
        }
        long keys = allKeys;
        for (int attempt = 0; attempt < HASH_ATTEMPTS && keys > 0; attempt++) {
            if (compacts) {
                member.compact(revision);
            }
            var hash = member.computeHashAt(0);
            if (hash.hashRevision() == revision
                    && (!compacts || hash.compactRevision() == revision)
                    && member.readStatus().revision() == revision) {
                if (keys < allKeys) {
                    notes.add("the leases of " + CountFormatter.format(allKeys - keys, "key")
                            + " expired during the examination, so the snapshot lacks those keys");
                }
                return new Report(sourceRevision, revision, hash.hash(), keys, compacts, written);
            }
            revision = member.readStatus().revision();
            keys = member.countKeys(revision);
        }
        throw new IOException("leases kept expiring while the KV hash was computed");
    }

    /**
     * Refuses a last revision with mixed changes, which etcd does not always compact correctly (etcd-io/etcd#22376).
     * Returns the revision before the {@link BumpRecordRemoval}.
     */
    private static long checkLastRevision(RemoteDatabase database, long revision)
            throws IOException, NodeUnreachableException {
        var changes = readChanges(database, revision);
        if (changes.isEmpty()) {
            LockSupport.parkNanos(COMMIT_DELAY.toNanos());
            changes = readChanges(database, revision);
        }
        // A tombstone has only its key.
        long deletions =
                changes.stream().filter(change -> change.modRevision() == 0).count();
        if (deletions > 0 && deletions < changes.size()) {
            throw new IOException("the last transaction both deletes and writes keys");
        }
        return changes.size() == 1 && changes.getFirst().name().byteSize() == 0 ? revision - 1 : revision;
    }

    private static List<MvccKeyValue> readChanges(RemoteDatabase database, long revision)
            throws NodeUnreachableException {
        var changes = new ArrayList<MvccKeyValue>();
        database.open().visitEntries("key", new KeyRevision(revision, 0, false).toBytes(), (key, value) -> {
            if (MappedMemoryReader.readBigEndian64(key, 0) != revision) {
                return false;
            }
            changes.add(MvccKeyValue.parseProtobuf(value, reason -> new CorruptPageException(0, 0, reason)));
            return true;
        });
        return changes;
    }

    /** The keys get the order of their names instead of their revisions, as if one transaction had written them all. */
    private static SnapshotOnHost.Outline writeOutline(
            Path path, TemporaryMemberClient member, long revision, int pageSize, RemoteDatabase source)
            throws IOException, MemberUnreachableException, NodeUnreachableException {
        Files.deleteIfExists(path);
        var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (var file = FileChannel.open(path, options, OwnerOnly.FILE)) {
            var writer = new BboltWriter(file::write);
            long count = 0;
            boolean hasDefaultPrefix = false;
            for (var page = member.readKeyPage(revision, pageSize, Optional.empty());
                    !page.isEmpty();
                    page = member.readKeyPage(revision, pageSize, Optional.of(page.getLast()))) {
                for (var key : page) {
                    hasDefaultPrefix = hasDefaultPrefix
                            || MappedMemoryReader.decodeUtf8(key.getBytes(1)).startsWith("/registry/");
                    writer.put(
                            new KeyRevision(revision, count++, false).toBytes(),
                            MappedMemoryReader.copyToByteArray(key.bytes()));
                }
            }
            writer.endBucket("key");
            var database = source.open();
            for (var bucket : OUTLINE_BUCKETS) {
                for (var entry : database.readBucketEntries(bucket).entrySet()) {
                    writer.put(entry.getKey().getBytes(StandardCharsets.ISO_8859_1), entry.getValue());
                }
                writer.endBucket(bucket);
            }
            writer.finish();
            file.force(true);
            return new SnapshotOnHost.Outline(path, hasDefaultPrefix);
        }
    }
}
