package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.MembershipAction.EtcdctlConnection;
import java.time.Duration;
import java.util.Optional;

/**
 * A maintenance operation on a running cluster. The operation runs etcdctl on a host, so it requires that host's lock
 * and is recorded in that host's journal.
 */
public sealed interface MaintenanceAction extends ControlPlaneAction {
    EtcdctlConnection clusterAccess();

    @Override
    default Duration deadline() {
        return Duration.ofMinutes(1);
    }

    /**
     * Lowers the cluster version and waits until every member has migrated its storage to that version. etcd completes
     * the downgrade automatically once all members run that version.
     *
     * @param version the target version as MAJOR.MINOR
     */
    @StoredName("etcd.enable-downgrade")
    record EnableDowngrade(EtcdctlConnection clusterAccess, String version) implements MaintenanceAction {
        @Override
        public String describe() {
            return "enable the downgrade to " + version + " and wait for all members to migrate their storage";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new CancelDowngrade(clusterAccess));
        }
    }

    /** Cancels a downgrade, so that the cluster version is again determined by the member versions. */
    @StoredName("etcd.cancel-downgrade")
    record CancelDowngrade(EtcdctlConnection clusterAccess) implements MaintenanceAction {
        @Override
        public String describe() {
            return "cancel the downgrade";
        }
    }

    /** Compacts the key history up to a revision and waits until the member has freed the database pages. */
    @StoredName("etcd.compact")
    record CompactHistory(EtcdctlConnection clusterAccess, long revision, Duration deadline)
            implements MaintenanceAction {
        @Override
        public String describe() {
            return "compact the key history up to revision " + revision;
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return new RollbackStrategy.PermanentChange("the history before revision " + revision
                    + " may have been compacted; current key values are unchanged");
        }
    }

    /**
     * Rewrites a member's database without its free pages. The member serves no requests during defragmentation.
     *
     * @param longestPause the longest acceptable duration. If defragmentation took longer, the action fails so that no
     *     further member is paused.
     */
    @StoredName("etcd.defragment")
    record DefragmentMember(EtcdctlConnection clusterAccess, Duration deadline, Optional<Duration> longestPause)
            implements MaintenanceAction {
        /** The time after which etcd fails a write: 5 s plus two election timeouts (ServerConfig.ReqTimeout). */
        public static final Duration LONG_PAUSE = Duration.ofSeconds(7);

        @Override
        public String describe() {
            return "defragment the member at "
                    + clusterAccess.members().getFirst().url()
                    + longestPause
                            .map(pause -> " with a pause of at most " + pause.toSeconds() + " s")
                            .orElse("");
        }

        @Override
        public boolean requiresFreeDiskSpace() {
            return true;
        }

        /** Returns no undo, because defragmentation does not change the data. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }
    }

    /** Disarms the NOSPACE alarm. Fails if another alarm is active, because etcdctl disarms all alarms at once. */
    @StoredName("etcd.disarm-nospace")
    record DisarmNoSpaceAlarm(EtcdctlConnection clusterAccess) implements MaintenanceAction {
        @Override
        public String describe() {
            return "disarm the NOSPACE alarm";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return new RollbackStrategy.PermanentChange(
                    "a rollback does not raise a disarmed NOSPACE alarm again; etcd raises the alarm when a database"
                            + " is full");
        }
    }

    /**
     * Tests writes by requesting a 5 s lease. Like any write, the request is subject to the quota and needs quorum, but
     * it creates no key and no revision.
     */
    @StoredName("etcd.check-write-latency")
    record CheckWriteLatency(EtcdctlConnection clusterAccess, Duration within) implements MaintenanceAction {
        @Override
        public String describe() {
            return "wait until a write to " + clusterAccess.members().getFirst().url() + " takes less than "
                    + within.toMillis() + " ms";
        }

        @Override
        public boolean changesHostState() {
            return false;
        }
    }
}
