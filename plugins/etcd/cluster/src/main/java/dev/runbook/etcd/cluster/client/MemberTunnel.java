package dev.runbook.etcd.cluster.client;

import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;

/** The SSH tunnel of one connection to an etcd member. Explains a lost connection, and keeps a working one for reuse. */
public final class MemberTunnel {
    private final EtcdConnectionConfig access;
    private final PortForwardTunnel tunnel;
    private final MemberConnectionCache connectionCache;
    private volatile boolean failed;

    MemberTunnel(EtcdConnectionConfig access, PortForwardTunnel tunnel, MemberConnectionCache connectionCache) {
        this.access = access;
        this.tunnel = tunnel;
        this.connectionCache = connectionCache;
    }

    /**
     * Records a failed request, and replaces a connection failure with the tunnel's error, which is more specific. TLS
     * errors and timeouts are unchanged, because they show that the connection was established.
     */
    MemberUnreachableException recordFailure(MemberUnreachableException failure) {
        failed = true;
        boolean lost = failure.reason() == MemberUnreachableReason.OTHER
                || failure.reason() == MemberUnreachableReason.NOTHING_LISTENS;
        if (!lost) {
            return failure;
        }
        return tunnel.lastFailure()
                .map(trouble -> new MemberUnreachableException(
                        "etcd at " + access.host() + ":" + access.port() + " is unreachable: " + trouble.message(),
                        toReason(trouble.kind())))
                .orElse(failure);
    }

    /** Returns the connection to the cache for reuse, or closes it if a request has failed. */
    void release(JetcdMemberClient client) {
        if (failed) {
            client.closeConnection();
        } else {
            connectionCache.put(access, client);
        }
    }

    private static MemberUnreachableReason toReason(TunnelFailure.Kind kind) {
        return switch (kind) {
            case NOTHING_LISTENS -> MemberUnreachableReason.NOTHING_LISTENS;
            case FORWARDING_REFUSED -> MemberUnreachableReason.FORWARDING_REFUSED;
            case SESSION_LIMIT -> MemberUnreachableReason.SESSION_LIMIT;
            case TIMED_OUT -> MemberUnreachableReason.TIMED_OUT;
            case OTHER -> MemberUnreachableReason.TUNNEL_FAILED;
        };
    }
}
