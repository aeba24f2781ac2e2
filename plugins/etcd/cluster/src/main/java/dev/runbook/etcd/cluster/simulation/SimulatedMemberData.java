package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import java.util.Optional;

/** Represents a member's data as a simulated directory whose content ends with a colon and the member's identity. */
public final class SimulatedMemberData {

    /**
     * The marker that is appended to a simulated data directory's content if the data is so corrupt that etcd cannot
     * start.
     */
    private static final String UNSTARTABLE = "?";

    private SimulatedMemberData() {}

    public static boolean isMemberData(SimulatedFileSystem.FileEntry entry) {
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

    /** Copies a member's data. The copy has the same identity and content as the original. */
    public static ActionResult copyMemberData(SimulatedFileSystem tree, String from, String to) {
        var member = tree.findEntry(from + "/member").filter(SimulatedMemberData::isMemberData);
        if (member.isEmpty()) {
            return createPreconditionFailedResult(from + " contains no member data");
        }
        if (tree.exists(to)) {
            return createUnchangedResult();
        }
        tree.createEntry(to, member.get().content(), PathAttributes.PRIVATE_DIRECTORY);
        return createSuccessResult();
    }
}
