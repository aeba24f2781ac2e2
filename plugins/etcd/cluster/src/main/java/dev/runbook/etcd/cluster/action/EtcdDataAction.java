package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.MemberDataLocation;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** An action that runs etcdctl or etcdutl on a host to create or change data directories and snapshots. */
public sealed interface EtcdDataAction extends ControlPlaneAction {
    @Override
    default boolean reattachesToProcess() {
        return this instanceof RestoreSnapshot || this instanceof SaveSnapshot;
    }

    @Override
    default boolean requiresFreeDiskSpace() {
        return true;
    }

    /**
     * Creates the data directory of a new member from a snapshot. The directory must not exist, but its parent must.
     *
     * @param replaces the location, before the run, of the data that the new directory will replace. Empty if the
     *     member has no data. The action does not touch this data, but {@code runbook revert} needs the location.
     */
    @StoredName("data.restore")
    record RestoreSnapshot(
            EtcdTool tool,
            String snapshot,
            String dataDir,
            Optional<String> walDir,
            RestoredMemberSpec member,
            PathAttributes attributes,
            boolean skipHashCheck,
            Duration deadline,
            Optional<MemberDataLocation> replaces)
            implements EtcdDataAction {

        @Override
        public String describe() {
            return "restore " + member.name() + " into " + dataDir;
        }

        @Override
        public List<String> command() {
            var command = new ArrayList<>(tool.buildDisplayCommand());
            command.addAll(buildArguments(dataDir));
            return List.copyOf(command);
        }

        /**
         * Returns the {@code snapshot restore} arguments. Flags follow the subcommand, as etcdctl and etcdutl require.
         *
         * @param target the directory to restore into, which is {@code dataDir} or a temporary directory next to it
         */
        public List<String> buildArguments(String target) {
            var arguments = new ArrayList<>(List.of(
                    "snapshot",
                    "restore",
                    snapshot,
                    "--name=" + member.name(),
                    "--initial-cluster=" + member.initialCluster(),
                    "--initial-cluster-token=" + member.token(),
                    "--initial-advertise-peer-urls=" + String.join(",", member.peerUrls()),
                    "--data-dir=" + target));
            walDir.ifPresent(wal -> arguments.add("--wal-dir=" + wal));
            member.bump().ifPresent(bump -> arguments.addAll(List.of("--bump-revision=" + bump, "--mark-compacted")));
            if (skipHashCheck) {
                arguments.add("--skip-hash-check");
            }
            return List.copyOf(arguments);
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RemoveRestoredData(dataDir, walDir));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            // Add both the data directory and its member/ subdirectory to the predicted host state. Later actions move
            // only the subdirectory if the data directory is a mount point.
            var directory = new PathState.Directory(attributes, Optional.of(member));
            return before.withPath(dataDir, directory).withPath(dataDir + "/member", directory);
        }
    }

    /**
     * Deletes the data written by {@link RestoreSnapshot}. If the path holds other data, nothing is deleted and the
     * action succeeds.
     */
    @StoredName("data.remove-restored")
    record RemoveRestoredData(String dataDir, Optional<String> walDir) implements EtcdDataAction {
        @Override
        public String describe() {
            return "delete the restored data in " + dataDir;
        }

        @Override
        public boolean requiresFreeDiskSpace() {
            return false;
        }

        /** Returns a timeout of five minutes, because deleting a large file is slow on some disks. */
        @Override
        public Duration deadline() {
            return Duration.ofMinutes(5);
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(dataDir, new PathState.AbsentPath())
                    .withPath(dataDir + "/member", new PathState.AbsentPath());
        }
    }

    /** Saves a snapshot by running etcdctl on the host. */
    @StoredName("data.save-snapshot")
    record SaveSnapshot(EtcdTool tool, EtcdConnectionConfig access, String path, Duration deadline)
            implements EtcdDataAction {
        @Override
        public String describe() {
            return "save a snapshot of " + access.url() + " to " + path;
        }

        /** Returns no undo, because snapshots are retained. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(path, new PathState.FileWithUnknownContent(PathAttributes.PRIVATE_FILE));
        }
    }

    /** Writes and deletes keys in the data that this run restored, in one idempotent etcdctl transaction. */
    @StoredName("data.put-and-delete-keys")
    record PutAndDeleteKeys(
            EtcdTool.EtcdBinary etcdctl, EtcdConnectionConfig access, Map<String, String> written, List<String> removed)
            implements EtcdDataAction {
        public PutAndDeleteKeys {
            written = Collections.unmodifiableMap(new TreeMap<>(written));
            removed = List.copyOf(removed);
        }

        @Override
        public String describe() {
            if (written.isEmpty()) {
                return "delete " + CountFormatter.format(removed.size(), "key") + " in the etcd cluster at "
                        + access.url();
            }
            return "write " + CountFormatter.format(written.size(), "key") + " and delete "
                    + CountFormatter.format(removed.size(), "key") + " in the etcd cluster at "
                    + access.url();
        }

        @Override
        public Duration deadline() {
            return Duration.ofMinutes(1);
        }

        /** Returns no undo, because a rollback discards the restored data. */
        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.NONE;
        }
    }
}
