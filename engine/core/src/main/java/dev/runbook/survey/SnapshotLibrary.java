package dev.runbook.survey;

import dev.runbook.etcd.atrest.EncryptedObjects;
import dev.runbook.etcd.atrest.EncryptionConfiguration;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.bbolt.Trailer;
import dev.runbook.etcd.identity.Member;
import dev.runbook.etcd.objects.SnapshotAge;
import dev.runbook.etcd.objects.SpaceUse;
import dev.runbook.etcd.snapshot.SnapshotFile;
import dev.runbook.etcd.snapshot.SnapshotSummary;
import dev.runbook.etcd.snapshot.StoreView;
import dev.runbook.model.Problem;
import dev.runbook.model.Secret;
import dev.runbook.model.StoredFile;
import dev.runbook.step.RemoteFiles;
import dev.runbook.step.SnapshotFacts;
import dev.runbook.step.Snapshots;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Reads snapshot files on this machine, each once; they stay open until the process ends. */
public final class SnapshotLibrary implements Snapshots {
    private sealed interface Entry {
        record Good(SnapshotFacts facts, StoreView keys) implements Entry {}

        /** It stays in its store. */
        record Described(SnapshotFacts facts) implements Entry {}

        record Bad(Problem problem) implements Entry {}
    }

    /** By their paths as they are on this machine, decompressed. */
    private final Map<Path, Entry> entries = new ConcurrentHashMap<>();

    private final Map<Path, Optional<Problem>> missing = new ConcurrentHashMap<>();
    private final Map<Path, Filling> fillings = new ConcurrentHashMap<>();
    private final RemoteFiles remote;

    public SnapshotLibrary() {
        this(RemoteFiles.UNREAD);
    }

    /** For files that may be elsewhere, or compressed. */
    public SnapshotLibrary(RemoteFiles remote) {
        this.remote = remote;
    }

    @Override
    public Optional<StoredFile> stored(Path path) {
        return remote.storedAt(path);
    }

    @Override
    public List<Path> unread() {
        return entries.keySet().stream()
                .filter(path -> entries.get(path) instanceof Entry.Described)
                .toList();
    }

    @Override
    public Read read(Path path) {
        return switch (entry(path)) {
            case Entry.Good good -> new Read.Good(good.facts());
            case Entry.Described described -> new Read.Good(described.facts());
            case Entry.Bad bad -> new Read.Bad(bad.problem());
        };
    }

    private Entry entry(Path path) {
        return missing.computeIfAbsent(path, remote::fetch)
                .<Entry>map(Entry.Bad::new)
                .orElseGet(() -> entries.computeIfAbsent(remote.plain(path), this::load));
    }

    @Override
    public Prediction predict(Path path, OptionalLong bump) {
        return switch (entry(path)) {
            case Entry.Good good -> {
                var prediction = good.keys().restored().predict(bump);
                yield new Prediction(prediction.revision(), OptionalLong.of(prediction.hash()));
            }
            // A manifest has the last write, to which a bump is added; a compaction can only have raised the revision.
            case Entry.Described(var facts) -> new Prediction(facts.revision() + bump.orElse(0), OptionalLong.empty());
            case Entry.Bad bad ->
                throw new IllegalStateException(
                        "no prediction for a bad snapshot: " + bad.problem().summary());
        };
    }

    @Override
    public long largest() {
        return entries.values().stream()
                .mapToLong(entry -> switch (entry) {
                    case Entry.Good good -> good.facts().size();
                    case Entry.Described described -> described.facts().size();
                    case Entry.Bad _ -> 0;
                })
                .max()
                .orElse(0);
    }

    /**
     * The keys of a good file.
     *
     * @throws BadSnapshot when the file cannot be read
     */
    public StoreView keys(Path path) throws BadSnapshot {
        return switch (entry(path)) {
            case Entry.Good good -> good.keys();
            case Entry.Described _ ->
                throw new BadSnapshot(path, new BadSnapshot.Unreadable("--no-download leaves it in its store"));
            case Entry.Bad bad ->
                throw new BadSnapshot(
                        path, new BadSnapshot.Unreadable(bad.problem().summary()));
        };
    }

    @Override
    public Optional<Instant> youngest(Path path) {
        try {
            return SnapshotAge.youngest(keys(path));
        } catch (BadSnapshot unreadable) {
            // Said by read(), which comes first.
            return Optional.empty();
        }
    }

    @Override
    public List<String> keysMissing(Path path, Optional<Secret> configuration) {
        try {
            return EncryptedObjects.in(keys(path))
                    .keysMissing(configuration.map(text -> EncryptionConfiguration.parse(text.reveal())));
        } catch (BadSnapshot unreadable) {
            // Said by read(), which comes first, or by the restore of what stays in its store.
            return List.of();
        }
    }

    @Override
    public Filling filling(Path path) {
        return fillings.computeIfAbsent(path, this::sumUp);
    }

    private Filling sumUp(Path path) {
        if (entry(path) instanceof Entry.Described) {
            return new Filling(0, List.of(), Optional.empty());
        }
        try {
            var uses = SpaceUse.of(keys(path));
            return new Filling(
                    uses.stream().mapToLong(SpaceUse::presentBytes).sum(),
                    uses.stream().limit(5).map(SpaceUse::describe).toList(),
                    uses.stream().max(Comparator.comparingLong(SpaceUse::presentBytes)));
        } catch (BadSnapshot e) {
            throw new IllegalStateException("the file was read whole before", e);
        }
    }

    private Entry load(Path path) {
        var described = remote.described(path);
        if (described.isPresent()) {
            return new Entry.Described(described.get());
        }
        try {
            var contents = SnapshotFile.open(path).read();
            var summary = contents.summary();
            if (summary.storage().trailer() instanceof Trailer.Mismatch mismatch) {
                return new Entry.Bad(Problem.ofCall(
                        "snapshot-hash-mismatch",
                        path + " does not match the SHA-256 at its end (" + mismatch.stored()
                                + "), so it was changed after it was saved",
                        "use another copy of the snapshot"));
            }
            return new Entry.Good(facts(path, summary), contents.keys());
        } catch (BadSnapshot e) {
            return new Entry.Bad(Problem.ofCall(
                    "bad-snapshot", String.valueOf(e.getMessage()), "give a file that `etcdctl snapshot save` wrote"));
        }
    }

    private static SnapshotFacts facts(Path path, SnapshotSummary summary) {
        return new SnapshotFacts(
                path,
                summary.storage().fileSize(),
                summary.storage().sha256().orElseThrow(),
                summary.storage().trailer() instanceof Trailer.TrailerVerified,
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
                // A bump's record counts as a key with the name "".
                summary.status().liveKeys() - (summary.revisions().lastBump().isPresent() ? 1 : 0),
                new SnapshotFacts.Leftovers(
                        summary.leftovers().downgradeTo(),
                        summary.leftovers().authEnabled(),
                        peerUrls(summary, Member::learner),
                        peerUrls(
                                summary, member -> summary.leftovers().removed().contains(member.id()))));
    }

    private static List<String> peerUrls(SnapshotSummary summary, Predicate<Member> wanted) {
        return summary.members().stream()
                .filter(wanted)
                .flatMap(member -> member.peerUrls().stream())
                .toList();
    }
}
