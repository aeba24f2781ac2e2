package dev.runbook.api.facts;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathState;
import java.util.Optional;

/**
 * The state of a file or directory that a step refers to, as inspected before the run.
 *
 * @param readOnlyReason the reason why even root cannot modify the path, if there is one
 */
public record InspectedPath(
        String host, String path, PathState state, Optional<HostQueryResult.ReadOnlyPathReason> readOnlyReason) {
    /** Returns a copy of the inspected path in which the file's content is replaced by its SHA-256 hash. */
    public InspectedPath withContentReplacedByHash() {
        return state instanceof PathState.TextFile(var text, var attributes)
                ? new InspectedPath(
                        host, path, new PathState.HashedFile(FileFacts.sha256(text), attributes), readOnlyReason)
                : this;
    }
}
