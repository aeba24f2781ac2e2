package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatOwner;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.getParentDirectory;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.transport.shell.script.ScriptArguments;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.MemberDataLocation;
import dev.runbook.etcd.cluster.model.MemberDataRestore;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import dev.runbook.etcd.cluster.simulation.ControlPlaneLatencies;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.SimulatedEtcdStore;
import dev.runbook.etcd.cluster.simulation.TimedAction;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.snapshot.RestoreEdits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Creates the data directory of a new member from a snapshot. The directory must not exist, but its parent must.
 *
 * @param replaces the location, before the run, of the data that the new directory will replace. Empty if the
 *     member has no data. The action does not touch this data, but {@code runbook revert} needs the location.
 * @param origin the file on the controller that the step has named, if a decompressed copy is uploaded in its place,
 *     or nothing is uploaded
 * @param database how the snapshot becomes the database, or empty if the restore tool writes the database
 */
@StoredName("data.restore")
public record RestoreSnapshot(
        EtcdTool tool,
        String snapshot,
        String dataDir,
        Optional<String> walDir,
        RestoredMemberSpec member,
        PathAttributes attributes,
        boolean skipHashCheck,
        Duration deadline,
        Optional<MemberDataLocation> replaces,
        Optional<String> origin,
        OptionalLong sizeInPlace,
        Optional<DatabaseSource> database)
        implements ControlPlaneAction, TimedAction, MemberDataRestore, AttemptForTrial.Preparation {
    /** The suffix of the file next to the data directory that records a completed restore. */
    static final String RESTORE_MARKER_SUFFIX = ".restored";

    private static final String STUB_SUFFIX = ".part.stub";

    /** The file that receives the edits of a {@link SingleWriteRestore}. */
    public enum DatabaseSource {
        /** The snapshot itself, which must be an upload of the run. It no longer exists after the action. */
        MOVED_SNAPSHOT,
        /** A copy, because the snapshot is still needed. */
        COPIED_SNAPSHOT
    }

    /** Creates an action in which the restore tool writes the database. */
    public RestoreSnapshot(
            EtcdTool tool,
            String snapshot,
            String dataDir,
            Optional<String> walDir,
            RestoredMemberSpec member,
            PathAttributes attributes,
            boolean skipHashCheck,
            Duration deadline,
            Optional<MemberDataLocation> replaces,
            Optional<String> origin,
            OptionalLong sizeInPlace) {
        this(
                tool,
                snapshot,
                dataDir,
                walDir,
                member,
                attributes,
                skipHashCheck,
                deadline,
                replaces,
                origin,
                sizeInPlace,
                Optional.empty());
    }

    /** Returns an action that edits the snapshot or its copy, if the edits are verified for the version of the tool. */
    RestoreSnapshot preferEditing(DatabaseSource source, EtcdVersion toolVersion) {
        var verified = Optional.of(source).filter(_ -> RestoreEdits.isVerifiedFor(toolVersion));
        return new RestoreSnapshot(
                tool,
                snapshot,
                dataDir,
                walDir,
                member,
                attributes,
                skipHashCheck,
                deadline,
                replaces,
                origin,
                sizeInPlace,
                verified);
    }

    boolean movesSnapshot() {
        return database.equals(Optional.of(DatabaseSource.MOVED_SNAPSHOT));
    }

    /** Says what writes the database, for the plan. */
    String describeMethod() {
        return database.map(source ->
                        (source == DatabaseSource.MOVED_SNAPSHOT ? "the uploaded snapshot" : "a copy of the snapshot")
                                + " becomes its database, and " + tool.program() + " writes only its log")
                .orElse(tool.program() + " writes its database and its log");
    }

    /** Returns the restore of a temporary member, whose data directory has the member's name. */
    static RestoreSnapshot intoTemporaryDirectory(
            RemoteTemporaryDirectory scratch,
            EtcdTool tool,
            String snapshot,
            RestoredMemberSpec member,
            boolean skipHashCheck,
            Duration deadline) {
        return new RestoreSnapshot(
                tool,
                snapshot,
                scratch.path() + "/" + member.name(),
                Optional.empty(),
                member,
                PathAttributes.PRIVATE_DIRECTORY,
                skipHashCheck,
                deadline,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    @Override
    public String describe() {
        return "restore " + member.name() + " into " + dataDir;
    }

    @Override
    public String describeProgress() {
        return "restoring " + member.name() + " into " + dataDir;
    }

    @Override
    public List<String> command() {
        var command = new ArrayList<>(tool.buildDisplayCommand());
        command.addAll(buildArguments(database.isPresent() ? dataDir + STUB_SUFFIX : snapshot, dataDir));
        return List.copyOf(command);
    }

    /**
     * Returns the {@code snapshot restore} arguments. Flags follow the subcommand, as etcdctl and etcdutl require.
     *
     * @param target the directory to restore into, which is {@code dataDir} or a temporary directory next to it
     */
    private List<String> buildArguments(String source, String target) {
        var arguments = new ArrayList<>(List.of(
                "snapshot",
                "restore",
                source,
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
        var after = before.withPath(dataDir, directory).withPath(dataDir + "/member", directory);
        return movesSnapshot() ? after.withPath(snapshot, new PathState.AbsentPath()) : after;
    }

    @Override
    public boolean requiresFreeDiskSpace() {
        return true;
    }

    @Override
    public boolean reattachesToProcess() {
        return true;
    }

    @Override
    public Execution execution(ActionId id) {
        var container = EtcdToolScriptRenderer.formatContainerName(id);
        var dataPath = normalizePath(dataDir);
        var walPath = walDir.map(ScriptArguments::normalizePath);
        var directories = new LinkedHashSet<String>();
        directories.add(getParentDirectory(snapshot));
        directories.add(getParentDirectory(dataPath));
        walPath.ifPresent(wal -> directories.add(getParentDirectory(wal)));

        var arguments = new ArrayList<>(List.of(
                normalizePath(snapshot),
                dataPath,
                walPath.orElse(""),
                member.token(),
                attributes.mode(),
                formatOwner(attributes),
                EtcdToolScriptRenderer.runsInContainer(tool) ? container : "",
                formatSeconds(deadline)));
        var program = EtcdToolScriptRenderer.buildCommandPrefix(tool, container, directories, false);
        var partial = dataPath + ".part";
        arguments.addAll(concat(program, buildArguments(snapshot, partial)));
        var withTool = RestoreScript.SCRIPT.call("rb_restore_data", arguments);
        if (database.isEmpty()) {
            return withTool;
        }
        var stubCommands = List.of(
                concat(program, buildArguments(dataPath + STUB_SUFFIX, partial)),
                concat(program, List.of("snapshot", "status", partial + "/member/snap/db", "--write-out=simple")));
        return new SingleWriteRestore(this, database.get(), withTool, stubCommands);
    }

    private static List<String> concat(List<String> program, List<String> arguments) {
        return Stream.concat(program.stream(), arguments.stream()).toList();
    }

    /**
     * Restores a snapshot as etcdutl does. The member and cluster IDs are derived from the initial cluster and its
     * token, and the data comes from the uploaded file. The values that the plan predicts are deliberately not used.
     */
    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        var tree = host.fileSystem();
        var cluster = host.cluster();
        var before = checkRestorePreconditions(tree);
        if (before.isPresent()) {
            return before.get();
        }
        var sha256 = tree.findContent(snapshot).orElseThrow();
        var sent = tree.findUpload(sha256);
        if (sent.isEmpty()) {
            return createFailedResult(
                    "a simulated host cannot read " + snapshot + " because the file was not uploaded by a run");
        }
        try {
            var loaded = cluster.snapshots().read(sent.get().source(), sha256);
            if (!loaded.intact() && !skipHashCheck) {
                return createFailedResult(snapshot + ": expected sha256 does not match");
            }
            var initial = InitialCluster.parse(member.initialCluster());
            var membership = initial.computeClusterAndMemberIds(member.token());
            var store = loaded.store().predictHashKv(member.bump());
            var members = initial.members().entrySet().stream()
                    .map(entry -> new EtcdMemberClient.MemberListEntry(
                            membership.getMemberId(entry.getKey()).toString(),
                            entry.getKey(),
                            entry.getValue().stream().map(Object::toString).toList(),
                            List.of(),
                            false))
                    .toList();
            var memberKey = membership.getMemberId(member.name()) + "@" + membership.clusterId();
            cluster.putStore(
                    memberKey,
                    new SimulatedEtcdStore(
                            loaded.version().orElse("3.5.0"),
                            members,
                            loaded.alarms(),
                            new SimulatedEtcdStore.InitialData(store.revision(), store.hash(), Optional.of(loaded)),
                            List.of()));
            var restored = createRestoredData(tree, memberKey, host.node().isActionInterrupted());
            findDataInode(tree, dataDir).ifPresent(host.restoredInodes()::add);
            walDir.flatMap(wal -> findDataInode(tree, wal)).ifPresent(host.restoredInodes()::add);
            return restored;
        } catch (InvalidSnapshotException | IllegalArgumentException e) {
            return createFailedResult("etcdutl snapshot restore: " + e.getMessage());
        }
    }

    @Override
    public Duration simulatedDuration() {
        return ControlPlaneLatencies.RESTORE;
    }

    /**
     * Checks the preconditions of a snapshot restore. Returns empty if the restore can proceed. Otherwise, returns a
     * result that says the restore was rejected or was already done.
     */
    private Optional<ActionResult> checkRestorePreconditions(SimulatedFileSystem tree) {
        if (tree.exists(dataDir)) {
            return Optional.of(
                    tree.findContent(dataDir + RESTORE_MARKER_SUFFIX).equals(Optional.of(member.token()))
                            ? createUnchangedResult()
                            : createPreconditionFailedResult(dataDir + " already exists"));
        }
        return tree.exists(snapshot) && tree.exists(SimulatedFileSystem.getParentPath(dataDir))
                ? Optional.empty()
                : Optional.of(createPreconditionFailedResult(
                        snapshot + " or the parent directory of " + dataDir + " does not exist"));
    }

    /** Creates the restored data directory of the member {@code memberId@clusterId}. */
    private ActionResult createRestoredData(SimulatedFileSystem tree, String memberKey, boolean partial) {
        if (partial) {
            tree.putEntry(dataDir + ".part", SimulatedFileSystem.DIRECTORY, attributes);
            return createSuccessResult();
        }
        tree.putEntry(dataDir, SimulatedFileSystem.DIRECTORY, attributes);
        tree.putEntry(dataDir + "/member", SimulatedFileSystem.DIRECTORY + ":" + memberKey, attributes);
        walDir.ifPresent(wal -> tree.putEntry(wal, SimulatedFileSystem.DIRECTORY + ":" + memberKey, attributes));
        tree.putEntry(dataDir + RESTORE_MARKER_SUFFIX, member.token(), PathAttributes.PRIVATE_FILE);
        if (movesSnapshot()) {
            var _ = tree.removeAll(List.of(snapshot));
        }
        return createSuccessResult();
    }

    /**
     * Returns an inode that identifies an etcd data directory even after it is moved. Prefers the {@code member}
     * subdirectory, because a mount point itself is never moved.
     */
    static Optional<Integer> findDataInode(SimulatedFileSystem tree, String directory) {
        return tree.findEntry(directory + "/member")
                .or(() -> tree.findEntry(directory))
                .map(SimulatedFileSystem.FileEntry::inode);
    }
}
