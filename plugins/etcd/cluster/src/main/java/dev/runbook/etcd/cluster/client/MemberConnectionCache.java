package dev.runbook.etcd.cluster.client;

import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Briefly caches connections to etcd members, because opening a connection costs more than the requests sent over it.
 * Caching is disabled once members may be stopped: etcd 3.5.16 took 1.7 and 2.1 s to stop with one idle connection,
 * compared with 1.1 s without any.
 */
final class MemberConnectionCache {
    private static final int IDLE_TIMEOUT_SECONDS = 2;

    private final Map<EtcdConnectionConfig, JetcdMemberClient> connections = new HashMap<>();
    private boolean disabled;

    /**
     * Removes the member's connection from the cache and returns the connection if it still works.
     *
     * @throws MemberUnreachableException if the member hangs, because a new connection would only time out again
     */
    Optional<JetcdMemberClient> takeConnection(EtcdConnectionConfig access) throws MemberUnreachableException {
        var known = remove(access);
        if (known.isEmpty()) {
            return known;
        }
        try {
            known.get().readStatus();
            return known;
        } catch (MemberUnreachableException e) {
            known.get().closeConnection();
            if (e.reason() == MemberUnreachableReason.TIMED_OUT) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private synchronized Optional<JetcdMemberClient> remove(EtcdConnectionConfig access) {
        return Optional.ofNullable(connections.remove(access));
    }

    void put(EtcdConnectionConfig access, JetcdMemberClient reader) {
        if (!tryAddConnection(access, reader)) {
            reader.closeConnection();
            return;
        }
        CompletableFuture.delayedExecutor(IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .execute(() -> {
                    if (evict(access, reader)) {
                        reader.closeConnection();
                    }
                });
    }

    /** Adds a connection unless caching is disabled or the member already has a cached connection. */
    private synchronized boolean tryAddConnection(EtcdConnectionConfig access, JetcdMemberClient reader) {
        return !disabled && connections.putIfAbsent(access, reader) == null;
    }

    private synchronized boolean evict(EtcdConnectionConfig access, JetcdMemberClient reader) {
        return connections.remove(access, reader);
    }

    /** Closes all cached connections and disables caching. */
    synchronized void disableCaching() {
        disabled = true;
        close();
    }

    synchronized void close() {
        connections.values().forEach(JetcdMemberClient::closeConnection);
        connections.clear();
    }
}
