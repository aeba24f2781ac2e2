package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Execution;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.action.ControllerAction;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.KeyspaceDigest;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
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
        implements ControllerAction {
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
    public String describeProgress() {
        return "verifying the replayed snapshot";
    }

    @Override
    public ActionResult run(Execution.Context context) {
        var watch = Stopwatch.createStarted();
        // An earlier attempt may already have renamed the file.
        var path = Files.exists(unverifiedPath()) ? unverifiedPath() : target;
        try (var file = SnapshotFile.open(path)) {
            var keys = KeyspaceView.openAtLatestRevision(file);
            boolean isBeyond = keys.revision() > revision;
            if (isBeyond
                    || (!acceptsDifference.orElse(false)
                            && (keys.revision() != revision
                                    || KeyspaceDigest.of(keys).content() != digest))) {
                Files.deleteIfExists(unverifiedPath());
                return ActionResultParser.createFailedResult(
                        "the replayed data at revision " + keys.revision()
                                + " differs from the prediction for revision " + revision
                                + ". Try again, because a short lease may have expired before the temporary member stopped. "
                                + (isBeyond
                                        ? "A result beyond the target is never accepted. If the failure repeats, choose an earlier revision"
                                        : "To accept etcd's result, pass -e allow=replay-differs"),
                        watch);
            }
            SnapshotOnHost.moveRecord(unverifiedPath(), target);
            if (!path.equals(target)) {
                DurableFile.publish(path, target);
            }
            return new ActionResult.SuccessResult(watch.elapsed());
        } catch (IOException | InvalidSnapshotException e) {
            return ActionResultParser.createFailedResult(
                    "cannot verify and save the replayed snapshot: " + e.getMessage(), watch);
        }
    }
}
