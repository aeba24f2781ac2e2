package dev.runbook.etcd.cluster.facts;

/** The reason why a member is unreachable. */
public enum MemberUnreachableReason {
    /** Nothing is listening on the member's address, because etcd is down or still starting. */
    NOTHING_LISTENS,
    /** A TLS certificate was rejected by the client or the member, or a certificate or key is unreadable. */
    TLS,
    /** The host's sshd refuses TCP forwarding, and the host has no tool that can relay the connection instead. */
    FORWARDING_REFUSED,
    /** The connection needs an SSH session of its own, and the host's sshd allows no further session. */
    SESSION_LIMIT,
    /** The member accepts connections but times out, because it is hung, overloaded or waiting for quorum. */
    TIMED_OUT,
    /** The member rejects the client's request for lack of permission. */
    DENIED,
    /** The member runs as a learner, which rejects almost all requests until it is promoted. */
    LEARNER,
    /** The member responds, but has compacted the requested revision. */
    COMPACTED,
    /** The SSH tunnel has failed before it reached the member's address, so nothing is known about the member. */
    TUNNEL_FAILED,
    OTHER;

    /** Returns whether this connection problem would remain after a restore and prevent verifying the member. */
    public boolean preventsVerificationAfterRestore() {
        return switch (this) {
            case TLS, FORWARDING_REFUSED, SESSION_LIMIT, DENIED -> true;
            case NOTHING_LISTENS, TIMED_OUT, LEARNER, COMPACTED, TUNNEL_FAILED, OTHER -> false;
        };
    }
}
