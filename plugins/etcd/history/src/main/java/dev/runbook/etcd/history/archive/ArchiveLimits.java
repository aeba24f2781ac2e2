package dev.runbook.etcd.history.archive;

/** The limits of the continuous backup on one host. A megabyte has 1,000,000 bytes. */
record ArchiveLimits(int days, int maxSizeMb, int minFreePercent) {
    static final ArchiveLimits DEFAULT = new ArchiveLimits(7, 10_000, 15);

    /** The open segment and one finished segment. */
    private static final long SEGMENTS_MB = 150;

    /** Returns the size limit that holds two snapshots, even if the database grows by a tenth and does not compress. */
    static long computeMinSizeMb(long databaseBytes) {
        return Math.ceilDiv(2 * (databaseBytes + databaseBytes / 10), 1_000_000) + SEGMENTS_MB;
    }

    String describe() {
        return "days=" + days + ", max_size_mb=" + maxSizeMb + ", min_free_percent=" + minFreePercent;
    }
}
