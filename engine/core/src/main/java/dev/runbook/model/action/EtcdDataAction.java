package dev.runbook.model.action;

import dev.runbook.model.Attributes;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.EtcdTool;
import dev.runbook.model.MemberSpec;
import dev.runbook.model.NodeState;
import dev.runbook.model.PathState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What etcd's own program does on the node: it makes data folders and snapshots. */
public sealed interface EtcdDataAction extends Action {
    @Override
    default boolean worksOutside() {
        return true;
    }

    @Override
    default boolean needsSpace() {
        return true;
    }

    /** Makes a new member's data folder from a snapshot. The folder must not be there, its parent must. */
    record RestoreData(
            EtcdTool tool,
            String snapshot,
            String dataDir,
            Optional<String> walDir,
            MemberSpec member,
            Attributes attributes,
            boolean skipHashCheck,
            Duration deadline)
            implements EtcdDataAction {
        @Override
        public String describe() {
            return "restore " + member.name() + " into " + dataDir;
        }

        @Override
        public List<String> command() {
            var command = new ArrayList<>(tool.shown());
            command.addAll(arguments(dataDir));
            return List.copyOf(command);
        }

        /**
         * What follows the program's name, flags after the subcommand as etcdctl and etcdutl want them.
         *
         * @param target folder to restore into: {@code dataDir}, or a temporary name beside it
         */
        public List<String> arguments(String target) {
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
        public Compensation compensation() {
            return Compensation.by(new RemoveRestored(dataDir, walDir));
        }

        @Override
        public NodeState effectOn(NodeState before) {
            // Both, because a data folder that is a mount point keeps its place and only member/ moves.
            var folder = new PathState.Folder(attributes, Optional.of(member));
            return before.with(dataDir, folder).with(dataDir + "/member", folder);
        }
    }

    /** Undoes {@link RestoreData}, a part of it too. What else has its name by now stays, and that is success. */
    record RemoveRestored(String dataDir, Optional<String> walDir) implements EtcdDataAction {
        @Override
        public String describe() {
            return "delete what was restored into " + dataDir;
        }

        @Override
        public boolean worksOutside() {
            return false;
        }

        @Override
        public boolean needsSpace() {
            return false;
        }

        /** Some disks take long for a large file. */
        @Override
        public Duration deadline() {
            return Duration.ofMinutes(5);
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("it is a compensation itself");
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(dataDir, new PathState.Absent()).with(dataDir + "/member", new PathState.Absent());
        }
    }

    /** Saves a snapshot with etcdctl on the node. */
    record SaveSnapshot(EtcdTool tool, EtcdAccess access, String path, Duration deadline) implements EtcdDataAction {
        @Override
        public String describe() {
            return "save a snapshot of " + access.url() + " to " + path;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("a snapshot is retained");
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(path, new PathState.OtherFile(Attributes.PRIVATE_FILE));
        }
    }

    /**
     * Writes and removes keys of data that this run restored, in one transaction of etcdctl's, which can be repeated.
     *
     * @param written values by their keys
     */
    record ChangeKeys(EtcdTool.Plain etcdctl, EtcdAccess access, Map<String, String> written, List<String> removed)
            implements EtcdDataAction {
        public ChangeKeys {
            written = Collections.unmodifiableMap(new TreeMap<>(written));
            removed = List.copyOf(removed);
        }

        @Override
        public String describe() {
            return "write " + written.size() + " keys and remove " + removed.size() + " at " + access.url();
        }

        @Override
        public Duration deadline() {
            return Duration.ofMinutes(1);
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("a rollback gives up the restored data");
        }
    }
}
