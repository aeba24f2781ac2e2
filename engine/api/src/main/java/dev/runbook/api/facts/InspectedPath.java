package dev.runbook.api.facts;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.Sha256;
import java.util.Optional;

/**
 * The state of a path that a step may reach, as inspected before the run. Symbolic links are never followed, so a path
 * below a link is absent.
 *
 * @param readOnlyReason the reason why the user cannot modify the path, if there is one
 * @param sharedInode an ID that all hard links to the file have in common, if the file has more than one name
 * @param mount a mount point at or below the path, if there is one and a step names the path
 */
public record InspectedPath(
        String host,
        String path,
        PathState state,
        Optional<HostQueryResult.ReadOnlyPathReason> readOnlyReason,
        Optional<String> sharedInode,
        Optional<String> mount) {
    /** The size limit for files whose text is read for a diff. */
    public static final int MAX_TEXT_BYTES = 64 * 1024;

    /** Returns a copy of the inspected path in which the file's content is replaced by its SHA-256 hash. */
    public InspectedPath withContentReplacedByHash() {
        return state instanceof PathState.TextFile(var text, var attributes)
                ? new InspectedPath(
                        host,
                        path,
                        new PathState.HashedFile(Sha256.hashText(text), attributes),
                        readOnlyReason,
                        sharedInode,
                        mount)
                : this;
    }
}
