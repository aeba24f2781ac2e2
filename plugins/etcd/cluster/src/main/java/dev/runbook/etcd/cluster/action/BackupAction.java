package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.Effect;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.BackupTarget;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Read-only actions that stream backup data from a host through the runbook controller to a backup store. */
public sealed interface BackupAction extends ControlPlaneAction {
    BackupTarget target();

    BackupAction withTarget(BackupTarget other);

    @Override
    default List<Effect> effects() {
        return List.of(new Effect.UsesControllerCredentials());
    }

    @Override
    default boolean changesHostState() {
        return false;
    }

    /** Streams an etcd snapshot to a backup store. {@code database} is the path of the member's database, if known. */
    @StoredName("backup.snapshot")
    record BackUpSnapshot(
            EtcdConnectionConfig access, Optional<String> database, BackupTarget target, Duration deadline)
            implements BackupAction {
        @Override
        public String describe() {
            return "back up a snapshot of " + access.url() + " to " + target;
        }

        @Override
        public BackUpSnapshot withTarget(BackupTarget other) {
            return new BackUpSnapshot(access, database, other, deadline);
        }
    }

    /**
     * Streams files from the host to a backup store as one archive, preserving modes, owners and links.
     *
     * @param profile the host profile, such as {@code kubeadm}
     * @param paths the absolute paths of the required files and directories. The backup fails if any is missing.
     * @param optional additional files and directories that may be missing
     */
    @StoredName("backup.files")
    record BackUpFiles(
            String profile, List<String> paths, List<String> optional, BackupTarget target, Duration deadline)
            implements BackupAction {
        public BackUpFiles {
            paths = List.copyOf(paths);
            optional = List.copyOf(optional);
        }

        @Override
        public String describe() {
            return "back up the host files to " + target;
        }

        @Override
        public BackUpFiles withTarget(BackupTarget other) {
            return new BackUpFiles(profile, paths, optional, other, deadline);
        }
    }
}
