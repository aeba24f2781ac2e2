package dev.runbook.etcd.backup;

import dev.runbook.api.step.RunIdentity;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name that all parts of a backup share, such as {@code prod-20261218T145500Z-r12345-5f3a9c1e}. The names of one
 * cluster's backups sort by time.
 *
 * @param cluster the last directory in the store's URL
 * @param taken the time of the backup, in whole seconds
 * @param revision the revision of the snapshot, or {@link #UNKNOWN_REVISION}
 * @param writer eight hexadecimal digits that distinguish the backups of the same second, because some servers let one
 *     writer overwrite another. It is empty in the names of earlier versions.
 */
public record BackupName(String cluster, Instant taken, long revision, String writer) {
    /**
     * The revision of a name such as {@code prod-20261218T145500Z-rX}, which stands for the backup of that time. etcd does
     * not report the revision of a snapshot, so the revision is known only after the last byte. Plans use this
     * name, and so do the objects that must be named earlier.
     */
    public static final long UNKNOWN_REVISION = -1;

    public static final Comparator<BackupName> OLDEST_FIRST = Comparator.comparing(BackupName::taken)
            .thenComparingLong(BackupName::revision)
            .thenComparing(BackupName::writer);

    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final Pattern CLUSTER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");
    private static final Pattern STEM =
            Pattern.compile("(" + CLUSTER + ")-(\\d{8}T\\d{6}Z)-r(?:X|(\\d{1,18}))(?:-([0-9a-f]{8}))?");

    /** Creates the name of a new backup from the cluster name in the store URL and the time. */
    public static BackupName generateForNewBackup(String store, Instant taken) {
        return generate(store, taken, UUID.randomUUID().toString());
    }

    /** Creates the name of the backup of a run, which is the same for all its steps. The token of a run is random. */
    public static BackupName generateForRun(String store, RunIdentity run) {
        return generate(store, run.planned(), run.token());
    }

    private static BackupName generate(String store, Instant taken, String seed) {
        var writer =
                StreamDigest.of(seed.getBytes(StandardCharsets.UTF_8)).sha256().substring(0, 8);
        return new BackupName(parseClusterName(store), taken.truncatedTo(ChronoUnit.SECONDS), UNKNOWN_REVISION, writer);
    }

    /** Returns whether this name, which may omit the revision or the writer, stands for a backup. */
    public boolean selects(BackupName backup) {
        return prefix().equals(backup.prefix())
                && (!hasRevision() || revision == backup.revision)
                && (writer.isEmpty() || writer.equals(backup.writer));
    }

    /**
     * Returns the name for one of the sides that a run saves. Each further side is dated one second earlier, because objects
     * are named before the revision is known, and two sides may have the same revision.
     */
    public BackupName forSide(int index) {
        return new BackupName(cluster, taken.minusSeconds(index), revision, writer);
    }

    public boolean hasRevision() {
        return revision != UNKNOWN_REVISION;
    }

    public BackupName withRevision(long snapshotRevision) {
        return new BackupName(cluster, taken, snapshotRevision, writer);
    }

    public BackupName withoutRevision() {
        return withRevision(UNKNOWN_REVISION);
    }

    /**
     * Checks that a cluster name can be derived from a store's URL or directory.
     *
     * @throws IllegalArgumentException if the store is invalid. The message gives the reason.
     */
    public static void validateStoreUrl(String store) {
        if (!store.startsWith("/") && !store.matches("[a-z][a-z0-9+.-]*://.+")) {
            throw new IllegalArgumentException(
                    "a backup store must be a URL such as s3://bucket/prod or an absolute directory path, but got "
                            + store);
        }
        if (!CLUSTER.matcher(parseClusterName(store)).matches()) {
            throw new IllegalArgumentException("invalid backup store " + store
                    + ": the last directory is used as the cluster name, so it may contain only letters,"
                    + " digits, dots, underscores and dashes (example: s3://bucket/prod)");
        }
    }

    /** Returns the cluster name, which is the last directory in the store's URL. */
    public static String parseClusterName(String store) {
        var directory = store.replaceFirst("[?#].*", "").replaceFirst("/+$", "");
        return directory.substring(directory.lastIndexOf('/') + 1);
    }

    /** Appends a relative path to the URL or the directory of a store, and keeps the options of the URL at the end. */
    public static String resolveInStore(String store, String path) {
        return store.replaceFirst("/*(?=\\?|$)", Matcher.quoteReplacement("/" + path));
    }

    /** Returns the name of the backup without any file extension. */
    public String baseName() {
        return prefix() + (hasRevision() ? Long.toString(revision) : "X") + (writer.isEmpty() ? "" : "-" + writer);
    }

    /** Returns the name up to the revision, with which every object of the backup begins. */
    public String prefix() {
        return cluster + "-" + TIMESTAMP_FORMAT.format(taken) + "-r";
    }

    /** Parses a backup name. Returns empty if the text is not a valid backup name. */
    public static Optional<BackupName> parse(String stem) {
        var matcher = STEM.matcher(stem);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BackupName(
                    matcher.group(1),
                    TIMESTAMP_FORMAT.parse(matcher.group(2), Instant::from),
                    matcher.group(3) == null ? UNKNOWN_REVISION : Long.parseLong(matcher.group(3)),
                    Objects.requireNonNullElse(matcher.group(4), "")));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
