package dev.runbook.etcd.cluster.model;

import java.util.OptionalLong;

/** An action that creates a member's data directory from a snapshot. */
public interface MemberDataRestore {
    /** Returns the absolute path of the new data directory. */
    String dataDir();

    /** Returns the size of the snapshot in bytes, if it was on the host before the run. */
    OptionalLong sizeInPlace();
}
