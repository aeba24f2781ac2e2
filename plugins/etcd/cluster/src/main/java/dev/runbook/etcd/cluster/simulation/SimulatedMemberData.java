package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.etcd.cluster.action.EtcdDataAction;
import java.util.Optional;

/** Represents a member's data as a simulated directory whose content ends with a colon and the member's identity. */
public final class SimulatedMemberData {

    /**
     * The marker that is appended to a simulated data directory's content if the data is so corrupt that etcd cannot
     * start.
     */
    private static final String UNSTARTABLE = "?";

    static final String RESTORE_MARKER_SUFFIX = ".restored";

    private SimulatedMemberData() {}

    static boolean isMemberData(SimulatedFileSystem.FileEntry entry) {
        return entry.isDirectory() && entry.content().contains("@");
    }

    /** Alters an etcd member's restored data so that it no longer matches the snapshot. */
    static void tamperWithData(SimulatedFileSystem tree, String path) {
        tree.findEntryAt(path)
                .ifPresent(entry -> tree.setContent(entry, entry.content() + SimulatedEtcdMember.DAMAGED));
    }

    /** Corrupts a member's database so that etcd fails to start on it. */
    public static void corruptDatabase(SimulatedFileSystem tree, String path) {
        var entry = tree.findEntry(path).orElseThrow();
        tree.setContent(entry, entry.content() + UNSTARTABLE);
    }

    static boolean isCorrupt(Optional<String> content) {
        return content.filter(text -> text.endsWith(UNSTARTABLE)).isPresent();
    }

    /** Creates the restored data directory of the member {@code memberId@clusterId}. */
    static ActionResult createRestoredData(
            SimulatedFileSystem tree, EtcdDataAction.RestoreSnapshot restore, String memberKey, boolean partial) {
        var data = restore.dataDir();
        if (partial) {
            tree.putEntry(data + ".part", SimulatedFileSystem.DIRECTORY, restore.attributes());
            return createSuccessResult();
        }
        tree.putEntry(data, SimulatedFileSystem.DIRECTORY, restore.attributes());
        tree.putEntry(data + "/member", SimulatedFileSystem.DIRECTORY + ":" + memberKey, restore.attributes());
        restore.walDir()
                .ifPresent(wal ->
                        tree.putEntry(wal, SimulatedFileSystem.DIRECTORY + ":" + memberKey, restore.attributes()));
        tree.putEntry(data + RESTORE_MARKER_SUFFIX, restore.member().token(), PathAttributes.PRIVATE_FILE);
        return createSuccessResult();
    }

    /**
     * Checks the preconditions of a snapshot restore. Returns empty if the restore can proceed. Otherwise, returns a
     * result that says the restore was rejected or was already done.
     */
    static Optional<ActionResult> checkRestorePreconditions(
            SimulatedFileSystem tree, EtcdDataAction.RestoreSnapshot restore) {
        var data = restore.dataDir();
        if (tree.exists(data)) {
            return Optional.of(
                    tree.findContent(data + RESTORE_MARKER_SUFFIX)
                                    .equals(Optional.of(restore.member().token()))
                            ? createUnchangedResult()
                            : createPreconditionFailedResult(data + " already exists"));
        }
        return tree.exists(restore.snapshot()) && tree.exists(SimulatedFileSystem.getParentPath(data))
                ? Optional.empty()
                : Optional.of(createPreconditionFailedResult(
                        restore.snapshot() + " or the parent directory of " + data + " does not exist"));
    }
}
