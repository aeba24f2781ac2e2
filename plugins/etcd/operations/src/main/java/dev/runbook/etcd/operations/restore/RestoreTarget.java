package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.gather.DataDirectoryFactCollector;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import java.util.List;
import java.util.Optional;

/**
 * The directory that a {@code restore} step names in {@code data_dir}, on one host.
 *
 * @param directory the directory, with symbolic links resolved
 * @param isEmpty whether the directory is absent, has only {@code lost+found}, or is a former data directory without
 *     member data
 */
record RestoreTarget(DataDirectoryFacts directory, boolean isEmpty) {
    static final String CODE = "bad-data-dir";

    private static final String WORK_DIRECTORY = ".runbook-";

    /** etcd preallocates the first WAL segment and the next one (server/storage/wal, {@code SegmentSizeBytes}). */
    private static final long INITIAL_WAL_BYTES = 2 * 64_000_000L;

    static RestoreTarget inspect(Node node, String path) throws NodeUnreachableException {
        var host = new CachingHostQueryClient(node);
        var directory = new DataDirectoryFactCollector(host).collect(path, "member", path + "/member/wal");
        var listing = new HostQuery.DirectoryListingQuery(directory.path());
        var siblings = new HostQuery.DirectoryListingQuery(
                directory.path().substring(0, Math.max(1, directory.path().lastIndexOf('/'))));
        host.query(List.of(listing, siblings));
        var workPrefix = RunDirectories.getFileName(directory.path()) + WORK_DIRECTORY;
        boolean isEmpty = !directory.present();
        if (host.getResult(listing) instanceof HostQueryResult.NameList(var names)) {
            // An earlier restore has left other people's files in the former data directory, to which its revert
            // returns.
            boolean isFormerDirectory = directory.mountPoint()
                    ? names.stream().anyMatch(name -> name.startsWith(WORK_DIRECTORY))
                    : host.listNames(siblings).stream().anyMatch(name -> name.startsWith(workPrefix));
            isEmpty = isFormerDirectory
                    ? !directory.memberPresent()
                    : names.stream().allMatch(name -> name.equals("lost+found") || name.startsWith(WORK_DIRECTORY));
        }
        return new RestoreTarget(directory, isEmpty);
    }

    /**
     * Returns the reason why the member cannot get its data in this directory, if there is one.
     *
     * @param copiedBytes the size of the copies of the snapshot that the restore writes
     */
    Optional<Problem> findProblem(ControlPlaneContext context, MemberFacts member, long copiedBytes) {
        var path = directory.path();
        var current = member.data().path();
        var parent = RunDirectories.getParentPath(path);
        var state = context.predictedHostState();
        var chooseAnother = "set `data_dir` to another directory, which must be empty or absent";
        if ((path + "/").startsWith(current + "/")) {
            return refuse(
                    context,
                    path.equals(current)
                            ? "it is the member's current data directory"
                            : "it is inside the member's current data directory",
                    chooseAnother);
        }
        if (!isEmpty) {
            return refuse(context, "it is not an empty directory", chooseAnother);
        }
        if (member.walDir().isPresent()) {
            return refuse(
                    context,
                    "the member has a separate WAL directory",
                    "use the shipped runbook `restore`, which replaces both directories at their current paths");
        }
        if (directory.missingMount().isPresent()) {
            return refuse(
                    context,
                    "the file system " + directory.missingMount().get().mountPoint() + " is not mounted",
                    "mount the file system, or " + chooseAnother);
        }
        if (directory.memoryFileSystem().isPresent()
                && member.data().memoryFileSystem().isEmpty()) {
            return refuse(
                    context,
                    "it is on " + directory.memoryFileSystem().get() + ", so a reboot would erase the data",
                    chooseAnother);
        }
        if (!parent.isEmpty() && !parent.equals("/") && !state.exists(parent) && !state.hasUntrackedChanges()) {
            return refuse(context, parent + " does not exist", "create " + parent + ", or " + chooseAnother);
        }
        var owner = member.data().attributes().uid();
        if (owner != 0
                && state.findPathState(path).orElse(null) instanceof PathState.Directory found
                && found.attributes().uid() != owner) {
            return refuse(
                    context,
                    "it does not belong to the owner of the current data",
                    "give the directory to the user with ID " + owner);
        }
        long needed = copiedBytes + INITIAL_WAL_BYTES;
        if (directory.freeBytes() < needed) {
            return refuse(
                    context,
                    "its file system has " + ByteSizeFormatter.format(directory.freeBytes())
                            + " free, but the restore needs " + ByteSizeFormatter.format(needed),
                    "free up disk space, or " + chooseAnother);
        }
        return Optional.empty();
    }

    private Optional<Problem> refuse(ControlPlaneContext context, String reason, String hint) {
        return Optional.of(Problem.onHost(
                context.host(), CODE, "cannot restore into " + directory.path() + ", because " + reason, hint));
    }
}
