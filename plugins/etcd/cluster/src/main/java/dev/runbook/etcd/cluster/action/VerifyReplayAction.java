package dev.runbook.etcd.cluster.action;

import dev.runbook.api.model.StoredName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Compares a replayed snapshot on the controller with the prediction. The file gets its final name only if it matches,
 * and is deleted otherwise.
 *
 * @param digest the predicted checksum of all keys, values, revisions and leases
 * @param acceptsDifference whether a result that differs from the prediction is accepted. A result beyond the revision
 *     is never accepted.
 */
@StoredName("data.verify-replay")
public record VerifyReplayAction(
        Path target, long revision, long digest, Duration deadline, Optional<Boolean> acceptsDifference)
        implements ControlPlaneAction {
    /** Returns the location of the snapshot before it is verified. */
    public Path unverifiedPath() {
        return target.resolveSibling(target.getFileName() + ".unverified");
    }

    @Override
    public String describe() {
        return (acceptsDifference.orElse(false)
                        ? "verify that the data is not beyond revision "
                        : "verify the keys, values and leases at revision ")
                + revision + ", and save the snapshot as " + target;
    }

    @Override
    public boolean changesHostState() {
        return false;
    }
}
