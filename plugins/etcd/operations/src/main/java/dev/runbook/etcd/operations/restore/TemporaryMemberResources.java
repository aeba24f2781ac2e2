package dev.runbook.etcd.operations.restore;

import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.core.config.startup.BackendQuota;
import java.util.Optional;

/** The disk space, memory and quota that a temporary member needs on a host. */
final class TemporaryMemberResources {
    /** The disk space in bytes that an etcd member needs for two WAL segments, in addition to its database. */
    static final long WAL = 128L << 20;

    static final long MEMORY = 256L << 20;

    /** The disk space in bytes to leave free, because a running etcd member may use the same disk. */
    static final long DISK_MARGIN = 512L << 20;

    /** The number in the name of the first member's client socket. The other sockets use the following numbers. */
    static final int FIRST_PORT = 20_000;

    static final long NO_QUOTA = -1;

    private TemporaryMemberResources() {}

    /**
     * Returns the backend quota in bytes for a temporary member on a host, or -1 for no limit. This is the quota of the
     * host's member, or else of any member. If no member is known, a guessed limit would only cause false alarms.
     */
    static long selectQuota(ClusterFacts cluster, String host) {
        return cluster.of(host)
                .member()
                .or(() -> cluster.members().stream().findFirst())
                .map(member -> BackendQuota.parseQuotaBytes(
                                Optional.ofNullable(member.flags().get("quota-backend-bytes")))
                        .orElse(NO_QUOTA))
                .orElse(NO_QUOTA);
    }

    static void checkDirectory(String directory) {
        if (!directory.startsWith("/") || directory.contains("/../") || directory.endsWith("/..")) {
            throw new IllegalArgumentException(
                    "the working directory must be an absolute path on the host, not " + directory);
        }
    }
}
