package dev.runbook.step;

import dev.runbook.etcd.objects.SpaceUse;
import dev.runbook.model.Problem;
import dev.runbook.model.Secret;
import dev.runbook.model.StoredFile;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads snapshot files on this machine; the same path gives the same answer within one plan. */
public interface Snapshots {
    /** The file's facts, or the reason why it cannot be restored. */
    Read read(Path path);

    /**
     * Predicts HashKV and revision of every member that is restored from a file.
     *
     * @param bump revisions added with --mark-compacted; empty for none
     */
    Prediction predict(Path path, OptionalLong bump);

    /** Of the backups that were asked for so far, those that stay in their store: only the manifest is read, as over a slow link. */
    List<Path> unread();

    /** Bytes of the largest good file that was read so far; 0 for none. */
    long largest();

    /** Where a good file was fetched from, if others can fetch the same there; empty for what is on this machine alone. */
    Optional<StoredFile> stored(Path path);

    /** When the youngest object of a good file was created: about when it was saved. Empty when no object tells. */
    Optional<Instant> youngest(Path path);

    /**
     * Keys with which API servers encrypted objects of a good file, and that a configuration does not have, a line each.
     *
     * @param configuration text of an EncryptionConfiguration; empty for none
     */
    List<String> keysMissing(Path path, Optional<Secret> configuration);

    /** What fills the database of a good file. */
    Filling filling(Path path);

    /**
     * What fills a database.
     *
     * @param presentBytes of the keys and values that a compaction leaves
     * @param largest resources by namespace, a line each
     * @param heaviest the resource and namespace whose current objects take the most space
     */
    record Filling(long presentBytes, List<String> largest, Optional<SpaceUse> heaviest) {}

    /** Result of reading a file. */
    sealed interface Read {
        /** It can be restored. */
        record Good(SnapshotFacts facts) implements Read {}

        /** It is missing, damaged or no snapshot. */
        record Bad(Problem problem) implements Read {}
    }

    /**
     * Predicted state of the restored store.
     *
     * @param hash HashKV at {@code revision}, unsigned 32 bits; empty for a backup that stays in its store
     */
    record Prediction(long revision, OptionalLong hash) {}
}
