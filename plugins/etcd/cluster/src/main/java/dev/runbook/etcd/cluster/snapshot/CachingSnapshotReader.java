package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.copies.DatabaseSampler;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.encryption.EncryptedObjects;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.objects.DatabaseSpaceUsage;
import dev.runbook.etcd.core.objects.SnapshotAgeEstimator;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.snapshot.SnapshotSummary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Reads local snapshot files. Each file is read once and stays open until the process exits. */
public final class CachingSnapshotReader implements SnapshotReader {
    private sealed interface CacheEntry {
        record LoadedSnapshot(SnapshotFacts facts, SnapshotFile.SnapshotContents contents) implements CacheEntry {}

        /** A snapshot that was not downloaded and is known only from its manifest in the store. */
        record RemoteSnapshot(SnapshotFacts facts) implements CacheEntry {}

        /** A snapshot that is only on a host, where an isolated etcd has examined it. */
        record ExaminedSnapshot(String host, SnapshotOnHost.Contents contents) implements CacheEntry {}

        record InvalidSnapshot(Problem problem) implements CacheEntry {}
    }

    /** The cached snapshots, keyed by the local path of the decompressed snapshot file. */
    private final Map<Path, CacheEntry> entries = new ConcurrentHashMap<>();

    private final Map<Path, Optional<Problem>> missing = new ConcurrentHashMap<>();
    private final Map<Path, SpaceUsageSummary> spaceUsages = new ConcurrentHashMap<>();
    private final Map<Path, EncryptedObjects> encryptedObjects = new ConcurrentHashMap<>();
    private final Map<Path, KeyspaceView> outlines = new HashMap<>();
    private final RemoteFileResolver remote;
    private final BackupResolver backups;

    public CachingSnapshotReader() {
        this(RemoteFileResolver.NO_FETCH);
    }

    public CachingSnapshotReader(RemoteFileResolver remote) {
        this.remote = remote;
        this.backups = BackupResolver.of(remote);
    }

    /** Returns the reader that all steps of a plan share. */
    public static CachingSnapshotReader of(ControllerFileAccess files) {
        return files.getOrCreateReader(CachingSnapshotReader.class, () -> new CachingSnapshotReader(files.remote()));
    }

    @Override
    public Optional<BackupStoreFile> findStoredFile(Path path) {
        return backups.describe(path).stored();
    }

    /** Returns the snapshot as the user named it, because a downloaded or decompressed copy is only temporary. */
    public String describeOrigin(Path path) {
        return backups.describe(path).origin();
    }

    @Override
    public List<Path> remoteOnlyBackups() {
        return entries.keySet().stream()
                .filter(path -> entries.get(path) instanceof CacheEntry.RemoteSnapshot)
                .toList();
    }

    @Override
    public SnapshotReadResult read(Path path) {
        return switch (getOrLoadEntry(path)) {
            case CacheEntry.LoadedSnapshot good -> new SnapshotReadResult.ValidSnapshot(good.facts());
            case CacheEntry.RemoteSnapshot described -> new SnapshotReadResult.ValidSnapshot(described.facts());
            case CacheEntry.ExaminedSnapshot examined ->
                new SnapshotReadResult.ValidSnapshot(examined.contents().facts());
            case CacheEntry.InvalidSnapshot bad -> new SnapshotReadResult.UnusableSnapshot(bad.problem());
        };
    }

    @Override
    public List<SnapshotFacts> listSnapshots() {
        var snapshots = new ArrayList<SnapshotFacts>();
        for (var entry : entries.values()) {
            switch (entry) {
                case CacheEntry.LoadedSnapshot loaded -> snapshots.add(loaded.facts());
                case CacheEntry.RemoteSnapshot described -> snapshots.add(described.facts());
                case CacheEntry.ExaminedSnapshot examined ->
                    snapshots.add(examined.contents().facts());
                case CacheEntry.InvalidSnapshot _ -> {}
            }
        }
        return snapshots;
    }

    private CacheEntry getOrLoadEntry(Path path) {
        return missing.computeIfAbsent(path, remote::fetch)
                .<CacheEntry>map(CacheEntry.InvalidSnapshot::new)
                .orElseGet(() -> entries.computeIfAbsent(backups.describe(path).content(), this::loadSnapshot));
    }

    @Override
    public ExpectedRevisionAndHash predictRevisionAndHash(Path path, OptionalLong bump) {
        return switch (getOrLoadEntry(path)) {
            case CacheEntry.LoadedSnapshot good -> {
                var prediction =
                        good.contents().keys().restoredKeyspaceSummary().predictHashKv(bump);
                yield new ExpectedRevisionAndHash(prediction.revision(), OptionalLong.of(prediction.hash()));
            }
            case CacheEntry.ExaminedSnapshot examined -> examined.contents().predict(bump);
            // Predict the restored revision by adding the revision bump to the revision of the last write, which the
            // backup manifest records. The prediction is a lower bound, because a compaction can make the actual
            // revision higher.
            case CacheEntry.RemoteSnapshot(var facts) ->
                new ExpectedRevisionAndHash(facts.revision() + bump.orElse(0), OptionalLong.empty());
            case CacheEntry.InvalidSnapshot bad ->
                throw new IllegalStateException(
                        "cannot compute the expected revision and KV hash, because the snapshot is invalid: "
                                + bad.problem().summary());
        };
    }

    @Override
    public Optional<SnapshotOnHost> findOnHost(Path path) {
        if (!(read(path) instanceof SnapshotReadResult.ValidSnapshot(var facts))) {
            return Optional.empty();
        }
        // A download appends the checksum.
        return SnapshotOnHost.find(path)
                .filter(file -> Files.exists(path)
                        ? file.contents().isEmpty() && facts.size() == file.size() + 32
                        : file.contents().isPresent());
    }

    /** Like {@link #keys}, but the values are empty if the snapshot is only on a host. */
    public KeyspaceView readKeyNames(Path path) throws InvalidSnapshotException {
        var outline = findOnHost(path).flatMap(SnapshotOnHost::findOutline);
        if (outline.isEmpty()) {
            return keys(path);
        }
        synchronized (outlines) {
            var keys = outlines.get(path);
            if (keys == null) {
                keys = KeyspaceView.openAtLatestRevision(SnapshotFile.open(outline.get()));
                outlines.put(path, keys);
            }
            return keys;
        }
    }

    @Override
    public Optional<List<SampledWrite>> sampleWrites(Path path) {
        if (getOrLoadEntry(path) instanceof CacheEntry.ExaminedSnapshot examined) {
            return examined.contents().writes();
        }
        if (!(getOrLoadEntry(path) instanceof CacheEntry.LoadedSnapshot(var facts, var _))) {
            return Optional.empty();
        }
        try (var file = FileChannel.open(backups.describe(path).content())) {
            return DatabaseSampler.sampleWrites(
                    RemoteBboltFile.open((offset, length) ->
                            Channels.newInputStream(file.position(offset)).readNBytes(length)),
                    facts.revision());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path + " again", e);
        }
    }

    public KeyspaceView keys(Path path) throws InvalidSnapshotException {
        return contents(path).keys();
    }

    public SnapshotFile.SnapshotContents contents(Path path) throws InvalidSnapshotException {
        return switch (getOrLoadEntry(path)) {
            case CacheEntry.LoadedSnapshot good -> good.contents();
            case CacheEntry.ExaminedSnapshot examined ->
                throw InvalidSnapshotException.forUnreadableFile(path, "the snapshot is only on " + examined.host());
            case CacheEntry.RemoteSnapshot _ ->
                throw InvalidSnapshotException.forUnreadableFile(
                        path, "the snapshot was not downloaded from the store because of --no-download");
            case CacheEntry.InvalidSnapshot bad ->
                throw InvalidSnapshotException.forUnreadableFile(
                        path, bad.problem().summary());
        };
    }

    @Override
    public Optional<Instant> findNewestObjectTime(Path path) {
        try {
            return SnapshotAgeEstimator.findNewestCreationTime(keys(path));
        } catch (InvalidSnapshotException unreadable) {
            // Ignore the invalid snapshot here, because read() has already reported it.
            return Optional.empty();
        }
    }

    @Override
    public List<String> findMissingEncryptionKeys(
            Path path, Optional<SensitiveString> configuration, String keyPrefix) {
        try {

            return readEncryptedObjects(path)
                    .findMissingKeys(
                            configuration.map(text -> EncryptionConfiguration.parse(text.reveal())), keyPrefix);
        } catch (InvalidSnapshotException unreadable) {
            // Ignore an unreadable snapshot here. The error is reported by read(), or by the restore itself if the
            // snapshot is not downloaded.
            return List.of();
        }
    }

    /** Collects the encrypted objects once, although every host with an API server is checked against them. */
    public synchronized EncryptedObjects readEncryptedObjects(Path path) throws InvalidSnapshotException {
        var objects = encryptedObjects.get(path);
        if (objects == null) {
            objects = EncryptedObjects.collectFromSnapshot(keys(path));
            encryptedObjects.put(path, objects);
        }
        return objects;
    }

    @Override
    public OptionalLong findAuthFlagOffset(Path path) {
        try {
            return keys(path).findAuthFlagOffset();
        } catch (InvalidSnapshotException e) {
            throw new IllegalStateException("the snapshot file is no longer readable", e);
        }
    }

    @Override
    public SpaceUsageSummary analyzeSpaceUsage(Path path) {
        return spaceUsages.computeIfAbsent(path, this::summarizeSpaceUsage);
    }

    private SpaceUsageSummary summarizeSpaceUsage(Path path) {
        if (getOrLoadEntry(path) instanceof CacheEntry.RemoteSnapshot
                || getOrLoadEntry(path) instanceof CacheEntry.ExaminedSnapshot) {
            return new SpaceUsageSummary(0, List.of(), Optional.empty());
        }
        try {
            var uses = DatabaseSpaceUsage.of(keys(path));
            return new SpaceUsageSummary(
                    uses.stream().mapToLong(DatabaseSpaceUsage::currentBytes).sum(),
                    uses.stream().limit(5).map(DatabaseSpaceUsage::describe).toList(),
                    uses.stream()
                            .max(Comparator.comparingLong(DatabaseSpaceUsage::currentBytes))
                            .map(use -> new ResourceSpaceUsage(
                                    use.resource(), use.namespace(), use.prefix(), use.objects())));
        } catch (InvalidSnapshotException e) {
            throw new IllegalStateException(
                    "the snapshot file is no longer readable; it may have changed since it was first opened", e);
        }
    }

    private CacheEntry loadSnapshot(Path path) {
        var described = backups.describe(path).manifestFacts();
        if (described.isPresent()) {
            return new CacheEntry.RemoteSnapshot(described.get());
        }
        var onHost = SnapshotOnHost.find(path).filter(file -> file.contents().isPresent() && !Files.exists(path));
        if (onHost.isPresent()) {
            var examined = onHost.get().contents().orElseThrow();
            return new CacheEntry.ExaminedSnapshot(onHost.get().host(), examined);
        }
        try {
            var contents = SnapshotFile.open(path).read();
            var summary = contents.summary();
            if (summary.storage().trailer() instanceof SnapshotChecksumResult.Mismatch mismatch) {
                return new CacheEntry.InvalidSnapshot(Problem.onCommandLine(
                        "snapshot-hash-mismatch",
                        path + " does not match its appended SHA-256 checksum (" + mismatch.stored()
                                + "), so it was modified after it was saved",
                        "use another copy of the snapshot"));
            }
            return new CacheEntry.LoadedSnapshot(
                    toSnapshotFacts(
                            path,
                            summary,
                            summary.storage().trailer() instanceof SnapshotChecksumResult.TrailerVerified),
                    contents);
        } catch (InvalidSnapshotException e) {
            return new CacheEntry.InvalidSnapshot(
                    Problem.onCommandLine(
                            "bad-snapshot",
                            String.valueOf(e.getMessage()),
                            Files.isDirectory(path)
                                    ? "for the newest backup in a store, specify "
                                            + path.toAbsolutePath().resolve("latest")
                                            + "; otherwise, specify a file created by `etcdctl snapshot save FILE`"
                                    : "specify a file created by `etcdctl snapshot save FILE`, or a backup's URL or absolute path"));
        }
    }

    /** Converts a summary. {@code isComplete} is whether a checksum shows that the file is complete. */
    public static SnapshotFacts toSnapshotFacts(Path path, SnapshotSummary summary, boolean isComplete) {
        return new SnapshotFacts(
                path,
                summary.storage().fileSize(),
                summary.storage().sha256().orElseThrow(),
                isComplete,
                summary.revisions().latest(),
                summary.clusterVersion(),
                summary.members().stream()
                        .flatMap(member -> member.peerUrls().stream())
                        .toList(),
                summary.alarms().stream()
                        .map(alarm -> alarm.type() + " " + alarm.member())
                        .toList(),
                summary.status().totalSize(),
                summary.storageVersion(),
                // etcdutl's --bump-revision writes an entry with an empty key. Exclude that entry from the key count.
                summary.status().liveKeys() - (summary.revisions().lastBump().isPresent() ? 1 : 0),
                new SnapshotFacts.AuthAndMembershipState(
                        summary.leftovers().downgradeTo(),
                        summary.leftovers().authEnabled(),
                        collectPeerUrls(summary, Member::learner),
                        collectPeerUrls(
                                summary, member -> summary.leftovers().removed().contains(member.id()))));
    }

    private static List<String> collectPeerUrls(SnapshotSummary summary, Predicate<Member> filter) {
        return summary.members().stream()
                .filter(filter)
                .flatMap(member -> member.peerUrls().stream())
                .toList();
    }
}
