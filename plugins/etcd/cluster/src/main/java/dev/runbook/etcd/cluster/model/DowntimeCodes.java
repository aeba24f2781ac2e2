package dev.runbook.etcd.cluster.model;

/** The codes of the warnings with which a plan announces downtime. */
public final class DowntimeCodes {
    /** The warning code for an etcd cluster of one or two members, which loses quorum while a member restarts, and for an accepted outage. */
    public static final String ETCD_DOWNTIME = "etcd-downtime";

    /** The warning code for the downtime that occurs when a cluster's only API server restarts, and for an accepted outage. */
    public static final String API_DOWNTIME = "api-downtime";

    private DowntimeCodes() {}
}
