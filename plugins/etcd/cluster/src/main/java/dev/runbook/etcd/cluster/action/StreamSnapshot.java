package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Streams a snapshot from an etcd member to the runbook controller, and verifies the trailing SHA-256 checksum.
 *
 * @param database the path of the member's database file on the host, if known
 */
@StoredName("transfer.stream-snapshot")
public record StreamSnapshot(EtcdConnectionConfig access, Optional<String> database, Path target, Duration deadline)
        implements ControlPlaneAction {
    public static Duration computeSnapshotTimeout(long databaseBytes) {
        return Duration.ofSeconds(600 + databaseBytes / TransferAction.SLOWEST_BYTES_PER_SECOND);
    }

    @Override
    public boolean isTransfer() {
        return true;
    }

    @Override
    public String describe() {
        return "stream a snapshot of " + access.url() + " to " + target;
    }

    @Override
    public boolean changesHostState() {
        return false;
    }
}
