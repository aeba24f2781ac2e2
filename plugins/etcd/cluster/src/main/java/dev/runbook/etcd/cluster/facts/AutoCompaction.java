package dev.runbook.etcd.cluster.facts;

import java.util.Optional;

/** What compacts the history of a cluster. Without compaction, old revisions fill the database. */
public enum AutoCompaction {
    BY_MEMBERS,
    BY_API_SERVERS,
    /** Only the leader compacts, so the history grows while a member without the setting leads. */
    BY_SOME_MEMBERS,
    TURNED_OFF_IN_API_SERVERS,
    NONE;

    private static final String RETENTION = "auto-compaction-retention";

    public static AutoCompaction of(ClusterFacts cluster) {
        long compacting = cluster.members().stream()
                .filter(member -> !isZero(member.flags().getOrDefault(RETENTION, "0")))
                .count();
        if (compacting > 0 && compacting == cluster.members().size()) {
            return BY_MEMBERS;
        }
        var intervals = cluster.hosts().values().stream()
                .flatMap(host -> ApiServerFacts.of(host).stream())
                .map(server -> server.flag("etcd-compaction-interval").orElse("5m"))
                .toList();
        // An API server outside the inventory shows only by its lease, and is assumed to have the default.
        boolean hasLease =
                cluster.memberStatuses().anyMatch(status -> !status.apiServers().isEmpty());
        if (intervals.isEmpty() ? hasLease : !intervals.stream().allMatch(AutoCompaction::isZero)) {
            return BY_API_SERVERS;
        }
        if (compacting > 0) {
            return BY_SOME_MEMBERS;
        }
        return intervals.isEmpty() ? NONE : TURNED_OFF_IN_API_SERVERS;
    }

    private static boolean isZero(String durationOrCount) {
        return !durationOrCount.matches(".*[1-9].*");
    }

    /** Returns why the database will fill again, and the setting that prevents it, without a final period. */
    public Optional<String> describeGap() {
        var remedy = "set --" + RETENTION + " (ETCD_AUTO_COMPACTION_RETENTION), for example to 1h, on every member,"
                + " and restart the members one at a time";
        return switch (this) {
            case BY_MEMBERS, BY_API_SERVERS -> Optional.empty();
            case BY_SOME_MEMBERS ->
                Optional.of("auto-compaction is off on some members, and only the leader compacts the history. To keep"
                        + " the database from filling again, " + remedy);
            case TURNED_OFF_IN_API_SERVERS ->
                Optional.of(
                        "nothing compacts the history, because auto-compaction is off in etcd and every API server"
                                + " has --etcd-compaction-interval=0. To keep the database from filling again, remove that flag");
            case NONE ->
                Optional.of("nothing is known to compact the history, because auto-compaction is off and no API server"
                        + " was found. To keep the database from filling again, " + remedy);
        };
    }
}
