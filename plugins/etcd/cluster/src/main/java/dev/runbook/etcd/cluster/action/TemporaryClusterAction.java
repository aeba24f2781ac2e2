package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An action on a temporary single-host cluster, which verifies a snapshot or replays a write-ahead log. The cluster
 * keeps all its files in a temporary directory whose name contains the run ID. Its members have no network, and listen
 * only on Unix sockets in that directory, which no other user can enter. Removing the directory also stops the cluster.
 * The temporary directory is the only data that a run deletes.
 */
public sealed interface TemporaryClusterAction extends ControlPlaneAction {
    RemoteTemporaryDirectory scratch();

    default String directory() {
        return scratch().path();
    }

    /** Returns no undo, because the undo of {@link CreateTemporaryDirectory} stops and deletes everything. */
    @Override
    default RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.NONE;
    }

    @Override
    default boolean requiresFreeDiskSpace() {
        return true;
    }

    /**
     * Creates the temporary directory if the host has enough disk space and memory.
     *
     * @param disk the disk space that all subsequent actions need, in bytes
     * @param memory the memory that all members need together, in bytes
     * @param newestObjectTime the creation time of the newest object in the snapshot, for the report
     */
    @StoredName("temporary.create-directory")
    record CreateTemporaryDirectory(
            RemoteTemporaryDirectory scratch, long disk, long memory, Optional<Instant> newestObjectTime)
            implements TemporaryClusterAction {
        private static final long MEBIBYTE = 1 << 20;

        @Override
        public String describe() {
            return "create temporary directory " + directory() + " (requires " + disk / MEBIBYTE
                    + " MiB of free disk space and " + memory / MEBIBYTE + " MiB of free memory)";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new RemoveTemporaryDirectory(scratch));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(directory(), new PathState.Directory(PathAttributes.PRIVATE_DIRECTORY));
        }
    }

    /**
     * Copies the data directory, including the WAL, of a member that is down or has lost quorum. A member that starts
     * on the copy applies every WAL entry that the plan saw.
     *
     * @param name the name of the copy in the temporary directory
     */
    @StoredName("temporary.copy-data")
    record CopyMemberData(RemoteTemporaryDirectory scratch, String name, MemberDataFiles files, Duration deadline)
            implements TemporaryClusterAction {
        @Override
        public String describe() {
            return "copy the member data from " + files.dataDirectory() + " to " + directory() + "/" + name;
        }
    }

    /**
     * Creates a snapshot file from the database of a member that is down or has lost quorum. The database is copied to
     * {@code path} in the temporary directory, and its SHA-256 checksum is appended.
     */
    @StoredName("temporary.copy-database")
    record CopyDatabase(RemoteTemporaryDirectory scratch, String path, MemberDataFiles files, Duration deadline)
            implements TemporaryClusterAction {
        @Override
        public String describe() {
            return "copy " + files.databasePath() + " to " + path + " without the WAL";
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(path, new PathState.FileWithUnknownContent(PathAttributes.PRIVATE_FILE));
        }
    }

    /**
     * Replaces the write-ahead log of a restored temporary member that has not started yet.
     *
     * @param path the new log, in the temporary directory
     */
    @StoredName("temporary.replace-log")
    record ReplaceLog(RemoteTemporaryDirectory scratch, String name, String path) implements TemporaryClusterAction {
        @Override
        public String describe() {
            return "use " + path + " as the write-ahead log of temporary member " + name;
        }
    }

    /**
     * Disables authentication in an uploaded snapshot, whose checksum no longer matches afterwards. The members of the
     * temporary cluster can then be queried without a password or a certificate.
     *
     * @param path the snapshot, in the temporary directory
     * @param offset the position in the file of the byte that enables authentication
     */
    @StoredName("temporary.disable-authentication")
    record DisableAuthentication(RemoteTemporaryDirectory scratch, String path, long offset)
            implements TemporaryClusterAction {
        @Override
        public String describe() {
            return "disable etcd authentication in the temporary copy " + path;
        }
    }

    /**
     * Starts a member on restored data in the temporary directory, with the lowest CPU and I/O weight. The member stops
     * when the directory is removed. It also stops when its lifetime expires, in case the runbook controller fails to
     * clean up.
     *
     * @param name the name of the member and of its data directory
     * @param etcdctl the client for queries from the controller, or empty if the member is never queried
     * @param clientPort the number in the name of the client socket. No TCP port is opened.
     * @param peerPort the number in the name of the peer socket
     * @param quota the backend quota in bytes, or a negative number for no limit
     * @param synced whether the member calls fsync, which is unnecessary here and slows down live members on the same
     *     disk. Before etcd 3.4.10, fsync cannot be disabled.
     * @param memory the memory limit in bytes
     * @param forceNewCluster whether to remove all other members from the cluster, which is required when starting on a
     *     copy of a member's data. Such a member knows the real peers and has their cluster ID, so the action fails if
     *     the host cannot create a network namespace.
     */
    @StoredName("temporary.start-member")
    record StartTemporaryMember(
            RemoteTemporaryDirectory scratch,
            EtcdTool etcd,
            Optional<EtcdTool.EtcdBinary> etcdctl,
            String name,
            int clientPort,
            int peerPort,
            long quota,
            boolean synced,
            long memory,
            Duration lifetime,
            boolean forceNewCluster)
            implements TemporaryClusterAction {
        /** Returns the settings with which the controller queries the member. */
        public EtcdConnectionConfig access() {
            return new EtcdConnectionConfig(directory(), clientPort, Optional.empty());
        }

        public String peerUrl() {
            return EtcdConnectionConfig.formatRelativeSocketUrl(peerPort);
        }

        @Override
        public String describe() {
            return "start temporary member " + name + " without network access, and run it for at most "
                    + lifetime.toMinutes() + " min";
        }

        /**
         * Returns the command-line arguments for etcd. The peers and the cluster token are stored in the restored data.
         */
        public List<String> buildArguments() {
            var clientUrl = EtcdConnectionConfig.formatRelativeSocketUrl(clientPort);
            var arguments = new ArrayList<>(List.of(
                    "--name=" + name,
                    "--data-dir=" + directory() + "/" + name,
                    "--listen-peer-urls=" + peerUrl(),
                    "--initial-advertise-peer-urls=" + peerUrl(),
                    "--initial-cluster=" + name + "=" + peerUrl(),
                    "--listen-client-urls=" + clientUrl,
                    "--advertise-client-urls=" + clientUrl,
                    "--quota-backend-bytes=" + quota,
                    // Log to stderr so that readiness can be detected. By default, etcd 3.4 logs to journald under
                    // systemd.
                    "--logger=zap",
                    "--log-outputs=stderr"));
            if (forceNewCluster) {
                arguments.add("--force-new-cluster");
            }
            if (!synced) {
                arguments.add("--unsafe-no-fsync");
            }
            return List.copyOf(arguments);
        }
    }

    /**
     * Waits until the members of the temporary etcd cluster accept client requests. If a member exits, the action fails
     * immediately and reports the member's log.
     */
    @StoredName("temporary.await-members")
    record AwaitTemporaryMembers(RemoteTemporaryDirectory scratch, List<String> names, Duration deadline)
            implements TemporaryClusterAction {
        public AwaitTemporaryMembers {
            names = List.copyOf(names);
        }

        @Override
        public String describe() {
            return "wait until " + String.join(", ", names)
                    + (names.size() == 1 ? " is serving requests" : " are serving requests");
        }

        @Override
        public boolean changesHostState() {
            return false;
        }

        @Override
        public boolean requiresFreeDiskSpace() {
            return false;
        }
    }

    /**
     * Shuts down a temporary member that has replayed its log, and turns its database into a snapshot file. No client
     * connects to the member, so this also works if etcd authentication is enabled.
     *
     * @param path the snapshot file, in the temporary directory
     * @param fallback the remaining options if the member fails on this data
     */
    @StoredName("temporary.save-member-data")
    record SaveTemporaryMemberData(
            RemoteTemporaryDirectory scratch, String name, String path, Duration deadline, Fallback fallback)
            implements TemporaryClusterAction {
        @Override
        public String describe() {
            return "stop temporary member " + name + " and save its database as " + path;
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(path, new PathState.FileWithUnknownContent(PathAttributes.PRIVATE_FILE));
        }
    }

    /**
     * What to do if a write-ahead log cannot be replayed.
     *
     * @param survivors the other data to try, best first, as values of the input "survivor"
     * @param advice the lines to print if no survivor is left
     */
    record Fallback(List<String> survivors, List<String> advice) {
        public Fallback {
            survivors = List.copyOf(survivors);
            advice = List.copyOf(advice);
        }
    }

    /**
     * Stops all processes in the temporary directory and deletes the directory. The action rejects any path other than
     * a temporary directory created by the same run.
     */
    @StoredName("temporary.remove-directory")
    record RemoveTemporaryDirectory(RemoteTemporaryDirectory scratch) implements TemporaryClusterAction {
        @Override
        public String describe() {
            return "stop all processes in " + directory() + " and delete the directory";
        }

        @Override
        public Duration deadline() {
            return Duration.ofMinutes(2);
        }

        @Override
        public boolean requiresFreeDiskSpace() {
            return false;
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withoutDirectory(directory());
        }
    }
}
