package dev.runbook.etcd.cluster.client;

import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;

/** Thrown when a member does not respond or returns an error. The one-line message distinguishes the two cases. */
public final class MemberUnreachableException extends Exception {
    private final MemberUnreachableReason reason;

    public MemberUnreachableException(String summary, MemberUnreachableReason reason) {
        super(summary);
        this.reason = reason;
    }

    public MemberUnreachableException(String summary) {
        this(summary, MemberUnreachableReason.OTHER);
    }

    public MemberUnreachableReason reason() {
        return reason;
    }
}
