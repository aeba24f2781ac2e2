package dev.runbook.etcd.cluster.checks;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.engine.runtime.plan.PlannerFlag;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Looks up the keys of a {@code verify} step in the snapshot, if nothing can write them between the restore and the step. */
record RestoredKeyCheck(KeyspaceView keys) {
    /** Returns empty if the snapshot does not show which keys the member has. */
    static Optional<RestoredKeyCheck> create(ControlPlaneContext context, RestoredMemberSpec restored) {
        var snapshot = findSnapshot(context, restored);
        if (snapshot.isEmpty() || context.isStateFlagSetByEarlierStep(PlannerFlag.OTHER_STEP_IN_CHANGE)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new RestoredKeyCheck(
                    CachingSnapshotReader.of(context.files()).readKeyNames(snapshot.get())));
        } catch (InvalidSnapshotException _) {
            // The keys of this snapshot cannot be read here. The step still checks them on the members.
            return Optional.empty();
        }
    }

    /** Returns a refusal if the restored data is certain to fail the check. */
    Optional<StepPlan> findRefusal(List<String> present, List<String> absent) {
        try {
            for (var key : present) {
                if (keys.findKey(key.getBytes(StandardCharsets.UTF_8)).isEmpty()) {
                    return Optional.of(refuse(key + " must be present, but the snapshot lacks that key"));
                }
            }
            for (var key : absent) {
                // The lease of a key can expire.
                if (keys.findKey(key.getBytes(StandardCharsets.UTF_8))
                        .filter(found -> found.lease() == 0)
                        .isPresent()) {
                    return Optional.of(refuse(key + " must be absent, but the snapshot has that key"));
                }
            }
        } catch (InvalidSnapshotException _) {
            // The step still checks the keys on the members.
        }
        return Optional.empty();
    }

    /** Returns the file that the member was restored from, if the controller has read it. */
    private static Optional<Path> findSnapshot(ControlPlaneContext context, RestoredMemberSpec restored) {
        var snapshots = context.snapshots();
        var expected = new SnapshotReader.ExpectedRevisionAndHash(restored.revision(), restored.hash());
        return snapshots.listSnapshots().stream()
                .map(SnapshotFacts::path)
                .filter(path -> !snapshots.remoteOnlyBackups().contains(path))
                .filter(path ->
                        snapshots.predictRevisionAndHash(path, restored.bump()).equals(expected))
                .findFirst();
    }

    private static StepPlan refuse(String contradiction) {
        return StepPlan.PlanningFailure.createFailure(
                Problem.onCommandLine(
                        PlanRule.CANNOT_PASS,
                        "the verification would fail during the outage: " + contradiction,
                        "use another snapshot, or correct the key. If a client changes the key after the restore, verify it after the API servers have started"));
    }
}
