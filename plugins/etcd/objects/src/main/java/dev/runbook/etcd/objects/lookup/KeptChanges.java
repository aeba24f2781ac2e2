package dev.runbook.etcd.objects.lookup;

import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.ChangeFile;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.SelectedChanges;
import dev.runbook.etcd.history.source.ChangeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The changes of one cluster that the controller keeps with their old values, which may be the only copy. The values are
 * stored as etcd stores them, so encryption at rest still protects them. Files are only added, and never expire.
 */
public final class KeptChanges {
    /** The start of the name of each cluster's directory. That name selects the directory for {@code runs clean}. */
    private static final String PREFIX = "history-";

    private static final String SUFFIX = ".changes";

    private final Path directory;
    private final List<ChangeFile> files = new ArrayList<>();

    KeptChanges(Path parent, String cluster, Consumer<String> notes) throws IOException {
        directory = parent.resolve(PREFIX + cluster);
        for (var file : list(directory, "*" + SUFFIX)) {
            try {
                files.add(ChangeFile.open(file));
            } catch (IOException e) {
                notes.accept("warning: some kept values cannot be read: " + e.getMessage());
            }
        }
    }

    /** Returns the directories of all clusters. */
    public static List<Path> listDirectories(Path parent) throws IOException {
        return list(parent, PREFIX + "*");
    }

    /** Returns the size of a cluster's directory in bytes. */
    public static long measure(Path directory) throws IOException {
        long bytes = 0;
        for (var file : list(directory, "*")) {
            bytes += Files.size(file);
        }
        return bytes;
    }

    /** Removes a cluster's directory. */
    public static void remove(Path directory) throws IOException {
        for (var file : list(directory, "*")) {
            Files.delete(file);
        }
        Files.delete(directory);
    }

    static List<Path> list(Path directory, String glob) throws IOException {
        var paths = new TreeSet<Path>();
        if (Files.isDirectory(directory)) {
            try (var entries = Files.newDirectoryStream(directory, glob)) {
                entries.forEach(paths::add);
            }
        }
        return List.copyOf(paths);
    }

    Path directory() {
        return directory;
    }

    List<ChangeFile> files() {
        return List.copyOf(files);
    }

    /** Durably adds the changes that are new, or whose old value is new. */
    void add(List<LoggedChange> changes, LogClock clock) throws IOException, InvalidSnapshotException {
        var added = new LinkedHashMap<ChangeId, LoggedChange>();
        changes.forEach(change -> added.put(ChangeId.of(change), change));
        for (var file : files) {
            file.forEachChange(kept -> added.computeIfPresent(
                    ChangeId.of(kept),
                    (_, change) -> kept.previousValue().isEmpty()
                                    && change.previousValue().isPresent()
                            ? change
                            : null));
        }
        if (added.isEmpty()) {
            return;
        }
        DurableFile.createPrivateDirectories(directory);
        var target = directory.resolve(UUID.randomUUID() + SUFFIX);
        var part = Files.createTempFile(directory, "new-", ".part", OwnerOnly.FILE);
        try {
            try (var output = Files.newOutputStream(part)) {
                ChangeFile.write(SelectedChanges.of(added.values(), List.of(clock)), new LinkedHashMap<>(), output);
            }
            DurableFile.publish(part, target);
        } finally {
            Files.deleteIfExists(part);
        }
        files.add(ChangeFile.open(target));
    }

    /** Returns the kept changes up to a revision. */
    Optional<SelectedChanges> readUntil(long revision) {
        var changes = new LinkedHashMap<ChangeId, LoggedChange>();
        for (var file : files) {
            file.forEachChange(change -> {
                if (change.revision() <= revision) {
                    changes.merge(
                            ChangeId.of(change),
                            change,
                            (one, other) -> one.previousValue().isPresent() ? one : other);
                }
            });
        }
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(SelectedChanges.of(
                        changes.values(), files.stream().map(ChangeFile::clock).toList()));
    }
}
