package dev.runbook.etcd.cluster.model;

/** An action that creates a member's data directory from a snapshot. */
public interface MemberDataRestore {
    /** Returns the absolute path of the new data directory. */
    String dataDir();
}
