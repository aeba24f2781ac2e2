package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupJsonCodec;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.BackupContinuity;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RecoverablePoints;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the backups and the shipped log of a cluster to a store in memory, through random losses, restores, splits and damage. */
public final class SimulatedSite {
    private static final byte[] DATA = {1, 2, 3};

    /** A cluster of one member. It has the sampled writes up to its revision. */
    private record Cluster(
            String id, String host, long revision, long index, List<SampledWrite> writes, List<ClusterRecord> records) {
        ObservedMember observe() {
            var urls = List.of("https://" + host + ":2380");
            return ObservedMember.ofStatus(
                    host,
                    id,
                    "1",
                    urls,
                    Optional.of("1"),
                    List.of(new ObservedMember.ListedMember("1", urls)),
                    revision);
        }
    }

    public enum Event {
        BACKUP,
        SNAPSHOT,
        SHIPPING,
        LOSS,
        RESTORE,
        SPLIT,
        BACKUP_OF_OTHER_SIDE,
        ACCEPTANCE,
        PASSED_CHECK,
        FAILED_CHECK,
        DAMAGED_BACKUP,
        DAMAGED_PIECE,
        WRONG_CLOCK,
        INTERRUPTED_UPLOAD,
        DAMAGED_LARGE_PIECE
    }

    public MemoryStore store = new MemoryStore();

    /** The pieces whose content does not match their name. */
    public final Set<LogPiece> damagedPieces = new HashSet<>();

    /** The events so far, which describe a failed test. */
    public final List<String> events = new ArrayList<>();

    private final Random random;

    private final List<Cluster> backedUp = new ArrayList<>();
    private final List<LogPiece> shipped = new ArrayList<>();
    private Cluster cluster = new Cluster("a", "cp1", 1, 1, List.of(), List.of());
    private Optional<Cluster> otherSide = Optional.empty();
    private int clusterIds = 0xa;

    /** The backups as the next writer finds them, or null if the store must be read again. */
    private @Nullable List<Backup> known;

    public SimulatedSite(Random random) throws IOException {
        this.random = random;

        store.now = Instant.parse("2026-06-01T00:00:00Z");
        write();
        backUp(cluster, store.now, true);
    }

    public static StoreSource open(MemoryStore store) {
        return new StoreSource(store, Optional.empty(), store.now);
    }

    /** Makes the next backup read the store again, after something else has changed it. */
    public void forget() {
        known = null;
    }

    /** Lets time pass, in which clients write and one of the given events happens. */
    public void advance(List<Event> choices) throws IOException {
        store.now = store.now.plusSeconds(random.nextBoolean() ? random.nextInt(60, 280) : random.nextInt(600, 90_000));
        write();
        if (!shipped.isEmpty() && random.nextInt(8) > 0) {
            ship();
        }
        var event = choices.get(random.nextInt(choices.size()));
        events.add(store.now + " " + event);
        switch (event) {
            case BACKUP, SNAPSHOT -> backUp(cluster, store.now, event == Event.BACKUP);
            case SHIPPING -> {
                // The shipper begins a history after a gap, and otherwise uploads a larger piece.
                if (shipped.isEmpty() || random.nextInt(3) == 0) {
                    beginHistory();
                } else {
                    merge();
                }
            }
            case LOSS -> lose();
            case RESTORE -> restore();
            case SPLIT -> split();
            case BACKUP_OF_OTHER_SIDE -> backUp(otherSide.orElse(cluster), store.now, random.nextBoolean());
            case ACCEPTANCE -> accept();
            case PASSED_CHECK, FAILED_CHECK -> recordCheck(event == Event.PASSED_CHECK);
            case DAMAGED_BACKUP -> damageBackup();
            case DAMAGED_PIECE -> damagePiece();
            case DAMAGED_LARGE_PIECE -> {
                if (!shipped.isEmpty()) {
                    merge();
                    store.overwrite(shipped.getLast().name(), new byte[DATA.length]);
                    damagedPieces.add(shipped.getLast());
                }
            }
            case WRONG_CLOCK -> backUp(cluster, store.now.plusSeconds(random.nextInt(4) > 0 ? 45 : 9_000_000), false);
            case INTERRUPTED_UPLOAD -> interruptUpload();
        }
    }

    private void write() {
        cluster = write(cluster);
        otherSide = otherSide.map(this::write);
    }

    private Cluster write(Cluster before) {
        long revision = before.revision() + random.nextInt(1, 900);
        var writes = new ArrayList<>(before.writes());
        writes.add(new SampledWrite(revision, 1, random.nextInt(), 0));
        if (writes.size() > 5) {
            writes.remove(1);
        }
        return new Cluster(
                before.id(),
                before.host(),
                revision,
                before.index() + revision - before.revision(),
                writes,
                before.records());
    }

    private List<Backup> listBackups() throws IOException {
        if (known == null) {
            known = new ArrayList<>(open(store).readOwnCluster().backups());
        }
        return known;
    }

    private <T> T pickRecent(List<T> newestFirst) {
        return newestFirst.get(random.nextBoolean() ? 0 : random.nextInt(newestFirst.size()));
    }

    private void backUp(Cluster source, Instant taken, boolean hasHostFiles) throws IOException {
        var seen = Stream.concat(Stream.of(cluster), otherSide.stream())
                .filter(other -> other.equals(source)
                        || cluster.records().equals(otherSide.orElse(cluster).records()))
                .map(Cluster::observe)
                .toList();
        var answer = CurrentCluster.decide(seen, source.records(), Optional.empty());
        var side = Optional.of(
                BackupSide.of(answer, answer.findSideOf(source.host()).orElseThrow()));
        boolean isOldFormat = random.nextInt(25) == 0;
        var plain = new BackupManifest.Snapshot(
                source.host(),
                "3.6.0",
                source.id(),
                List.of(new BackupManifest.Member(
                        "1", source.host(), source.observe().peerUrls())),
                source.revision(),
                Optional.empty(),
                new TreeMap<>(),
                Optional.of(source.writes()).filter(_ -> !isOldFormat),
                Optional.empty(),
                side.filter(_ -> !isOldFormat),
                Optional.of(source.index()).filter(_ -> !isOldFormat),
                Optional.empty());
        var earlier = ClusterBackups.of("prod", listBackups());
        var log = new StoredLog(open(store), earlier, "").list(store).points();
        var snapshot = isOldFormat || random.nextInt(25) == 0
                ? plain
                : new BackupContinuity(earlier.listDated(), side)
                        .compare(plain, log::describeWritesAfter, _ -> plain.fingerprint());
        var name = new BackupName("prod", taken, source.revision(), "");
        putPart(name, "db", snapshot);
        if (hasHostFiles) {
            var host = source.host() + (random.nextInt(6) == 0 ? "b" : "");
            putPart(name.withoutRevision(), host, new BackupManifest.Files(host, "kubeadm", new TreeMap<>()));
        }
        backedUp.addFirst(source);
        if (taken.isAfter(store.now)) {
            forget();
        } else {
            BackupCatalog.read(open(store), BackupListing.of(store.list(name.prefix())), true)
                    .streamBackups()
                    .forEach(listBackups()::addFirst);
            listBackups().sort(Comparator.comparing(Backup::name, BackupName.OLDEST_FIRST.reversed()));
        }
    }

    private void putPart(BackupName name, String part, BackupManifest.BackupContent content) throws IOException {
        var stem = name.baseName() + "." + part;
        var object = stem + (part.equals("db") ? ".zst" : ".tar.zst");
        var stored = new BackupManifest.StoredObjectInfo(
                object, DATA.length, StreamDigest.of(DATA).sha256(), 0, "", List.of());
        var json = BackupJsonCodec.write(new BackupManifest(
                1,
                name.baseName(),
                part,
                name.taken(),
                stored,
                content,
                new BackupManifest.CreatorInfo("", "", ""),
                Optional.empty()));
        store.overwrite(object, DATA);
        store.overwrite(stem + ".json", json);
    }

    /** Leaves data without a manifest: that of a new backup, of a second attempt, of a copy, or of one host. */
    private void interruptUpload() throws IOException {
        if (listBackups().isEmpty()) {
            return;
        }
        var other = pickRecent(listBackups()).name();
        store.overwrite(
                switch (random.nextInt(4)) {
                    case 0 -> new BackupName("prod", store.now, cluster.revision(), "").baseName() + ".db.zst";
                    case 1 -> other.withRevision(other.revision() + 1).baseName() + ".db.zst";
                    case 2 -> new BackupName("prod", other.taken().minusSeconds(200_000), 1, "").baseName() + ".db.zst";
                    default -> other.baseName() + ".stray.tar.zst";
                },
                DATA);
        forget();
    }

    private void beginHistory() throws IOException {
        backUp(cluster, store.now, random.nextInt(4) > 0);
        shipped.clear();
        shipped.add(putPiece(new LogPiece.History(store.now, ClusterId.parse(cluster.id())), cluster.index()));
    }

    private void ship() throws IOException {
        shipped.add(
                putPiece(shipped.getLast().history(), shipped.getLast().end().index()));
    }

    private void merge() throws IOException {
        var first = shipped.get(random.nextInt(shipped.size()));
        shipped.add(putPiece(first.history(), first.start().index()));
    }

    private LogPiece putPiece(LogPiece.History history, long afterIndex) throws IOException {
        var piece = new LogPiece(
                history,
                new LogPiece.Position(afterIndex, 1),
                new LogPiece.Position(cluster.index(), 1),
                cluster.revision(),
                store.now,
                DATA.length,
                LogPiece.abbreviateHash(StreamDigest.of(DATA)),
                true);
        store.overwrite(piece.name(), DATA);
        damagedPieces.remove(piece);
        return piece;
    }

    /** Erases the cluster, or reverts its disks. */
    private void lose() throws IOException {
        var saved = pickRecent(backedUp);
        boolean isReverted = random.nextBoolean()
                && saved.id().equals(cluster.id())
                && saved.host().equals(cluster.host());
        cluster = isReverted ? saved : new Cluster(cluster.id(), cluster.host(), 1, 1, List.of(), cluster.records());
        if (!shipped.isEmpty() && random.nextBoolean()) {
            store.overwrite(RecoverablePoints.nameDivergence(shipped.getLast().history()), new byte[0]);
        }
        shipped.clear();
        backUp(cluster, store.now, random.nextBoolean());
    }

    /** Restores a backup in place or on a new host, next to which the old site may go on. */
    private void restore() throws IOException {
        var saved = pickRecent(backedUp);
        var id = Integer.toHexString(++clusterIds);
        boolean isInPlace = random.nextBoolean();
        long first = random.nextInt(4) == 0 ? saved.revision() : cluster.revision() + DataFingerprint.RESTORE_BUMP;
        var records = new ArrayList<>(cluster.records());
        var replaced = Stream.concat(Stream.of(cluster), otherSide.stream())
                .filter(_ -> isInPlace)
                .map(Cluster::id)
                .toList();
        records.add(new ClusterRecord(
                "run-%04x".formatted(clusterIds),
                id,
                replaced,
                List.of(),
                records.stream().map(ClusterRecord::run).toList(),
                Optional.of(new ClusterRecord.RestoredRevisions(saved.revision(), first))));
        otherSide = Optional.of(cluster).filter(_ -> !isInPlace);
        cluster = new Cluster(id, isInPlace ? cluster.host() : "new" + id, first, 1, saved.writes(), records);
        shipped.clear();
        if (random.nextBoolean()) {
            beginHistory();
        }
    }

    /** Starts a second side, of which no record says whether it is current. */
    private void split() throws IOException {
        var id = Integer.toHexString(++clusterIds);
        otherSide = Optional.of(new Cluster(
                id, "split" + id, cluster.revision(), cluster.index(), cluster.writes(), cluster.records()));
        backUp(otherSide.get(), store.now.minusSeconds(1), random.nextBoolean());
        backUp(cluster, store.now, random.nextBoolean());
    }

    private void accept() throws IOException {
        var backups = ClusterBackups.of("prod", listBackups());
        for (var newest : backups.listDated().stream().limit(1).toList()) {
            backups.losses()
                    .listOpen(newest)
                    .forEach(lost -> store.overwrite(lost.resolveAcceptanceName(), new byte[0]));
        }
        forget();
    }

    private void recordCheck(boolean passed) throws IOException {
        if (!listBackups().isEmpty()) {
            var backup = pickRecent(listBackups());
            var kind = passed && random.nextInt(2) == 1
                    ? BackupCheckResult.CheckLevel.DRILLED
                    : BackupCheckResult.CheckLevel.VERIFIED;
            BackupVerifier.saveCheckResult(
                    store,
                    backup,
                    new BackupCheckResult(
                            1,
                            backup.name().baseName(),
                            kind,
                            store.now,
                            passed,
                            "result",
                            Optional.empty(),
                            Optional.empty()));
            forget();
        }
    }

    private void damageBackup() throws IOException {
        if (!listBackups().isEmpty()) {
            var objects = pickRecent(listBackups()).objects();
            var name = objects.get(random.nextInt(objects.size())).name();
            switch (random.nextInt(5)) {
                case 0 -> store.delete(name);
                case 1 -> store.overwrite(name, new byte[] {'{'});
                case 2 -> store.unreadable.add(name);
                case 3 -> objects.forEach(object -> store.unreadable.add(object.name()));
                default -> objects.forEach(object -> store.hide(object.name()));
            }
            forget();
        }
    }

    private void damagePiece() {
        if (!shipped.isEmpty()) {
            var piece = pickRecent(shipped.reversed());
            if (!store.list(piece.name()).isEmpty()) {
                switch (random.nextInt(5)) {
                    case 0 -> store.hide(piece.name());
                    case 1 -> store.overwrite(piece.name(), new byte[1]);
                    case 2 -> store.unreadable.add(piece.name());
                    default -> store.overwrite(piece.name(), new byte[DATA.length]);
                }
                damagedPieces.add(piece);
            }
        }
    }
}
