package dev.runbook.etcd.cluster.model;

import dev.runbook.api.step.HostStateFlag;

/** The conditions of a control plane that determine which step orders are valid. */
public enum ControlPlaneFlag implements HostStateFlag {
    /** The preflight checks have run on the host. */
    CHECKED(HostScope.MEMBERS),
    /** A snapshot of the cluster's current data has been saved as a precaution. */
    SNAPSHOT_SAVED(HostScope.CLUSTER),
    /** A new data directory has been restored from the snapshot and is ready next to the old data directory. */
    NEW_DATA(HostScope.MEMBERS),
    /** The API server is stopped and prevented from restarting. */
    API_STOPPED(HostScope.API_SERVERS),
    /** The etcd member is stopped and prevented from restarting. */
    MEMBER_STOPPED(HostScope.MEMBERS),
    /** The etcd member will use the new data directory when it next starts. */
    SWITCHED(HostScope.MEMBERS),
    /** The running member has been verified to have the IDs, hash and revision predicted from the snapshot. */
    VERIFIED(HostScope.MEMBERS),
    /** The user has been warned about pre-existing etcd alarms, so these alarms do not fail verification. */
    ALARMS_ACCEPTED(HostScope.CLUSTER),
    /** The user has accepted that a member or an API server may be unable to start. */
    RESTART_FAULTS_ACCEPTED(HostScope.CLUSTER),
    /** The user has accepted that the members which the run excludes may be running. */
    EXCLUDED_MEMBERS_ACCEPTED(HostScope.CLUSTER),
    /** The cluster has been verified to have no alarms and to accept writes. */
    WRITES_VERIFIED(HostScope.CLUSTER),
    /** Every API server can decrypt with the run's new encryption key. */
    KEY_ADDED(HostScope.CLUSTER),

    /** A rollback would remove the run's new encryption key, because no checkpoint has followed its addition. */
    KEY_REMOVABLE(HostScope.CLUSTER),

    /** Every API server encrypts with the run's new encryption key. */
    KEY_IN_USE(HostScope.CLUSTER),

    /** The host has the static pod manifests of an earlier version. */
    MANIFESTS_SWITCHED(HostScope.CLUSTER),
    /** The members run another version of etcd than before the run. */
    VERSION_CHANGED(HostScope.CLUSTER);

    /**
     * Specifies on which hosts a condition, such as "etcd is stopped", must be true before a step that requires the
     * condition can run.
     */
    public enum HostScope {
        /** Every host in the inventory group {@code etcd}. */
        MEMBERS,
        /** Every host in the inventory group {@code kube_control_plane}. */
        API_SERVERS,
        /**
         * The cluster as a whole. A cluster-wide condition, such as "writes are verified", becomes true as soon as a
         * step establishes it on any one host.
         */
        CLUSTER
    }

    private final HostScope scope;

    ControlPlaneFlag(HostScope scope) {
        this.scope = scope;
    }

    /** Returns the scope of a condition. A condition of the engine or of another plugin applies to the whole cluster. */
    public static HostScope scopeOf(HostStateFlag flag) {
        return flag instanceof ControlPlaneFlag state ? state.scope : HostScope.CLUSTER;
    }

    @Override
    public boolean mustChangeOnAllHostsTogether() {
        return this == NEW_DATA
                || this == API_STOPPED
                || this == MEMBER_STOPPED
                || this == SWITCHED
                || this == VERSION_CHANGED;
    }

    @Override
    public boolean isClearedByCheckpoint() {
        return this == KEY_REMOVABLE;
    }
}
