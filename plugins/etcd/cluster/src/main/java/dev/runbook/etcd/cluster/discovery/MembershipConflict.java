package dev.runbook.etcd.cluster.discovery;

/**
 * Evidence that the discovered hosts may not be exactly one cluster.
 *
 * @param host the host that the evidence is about, as an inventory would list it
 * @param evidence one line that says what was observed, and which sources name the host
 */
public record MembershipConflict(Kind kind, DiscoveredHost host, String evidence) {
    public enum Kind {
        /** The host serves separately, although one side still lists the other, or is configured as its peer. */
        SPLIT,
        /** The host is set up as a peer of a discovered host, but has no leader. It may have been removed. */
        INACTIVE,
        /** The host's member lists none of the discovered hosts, so its data may be somebody else's. */
        OTHER_CLUSTER,
        /** The host could not be examined. */
        UNCHECKED,
        /** The host was discovered, and has signs of a peer whose address is unknown. */
        UNIDENTIFIED_PEER
    }

    /** Returns whether the host was examined and is, or was, a part of the cluster. */
    public boolean isConfirmedPeer() {
        return kind == Kind.SPLIT || kind == Kind.INACTIVE;
    }
}
