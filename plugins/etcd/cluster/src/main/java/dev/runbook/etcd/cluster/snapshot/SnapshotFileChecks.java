package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader.SnapshotReadResult.UnusableSnapshot;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Checks the snapshot files that a step reads or writes, before any step is planned. */
public final class SnapshotFileChecks {
    private SnapshotFileChecks() {}

    public static boolean servesV2Api(MemberFacts member) {
        return EtcdFlags.normalizeBoolean(member.flags().getOrDefault("enable-v2", "false"))
                .equals(Optional.of("true"));
    }

    /** Returns a warning if a member serves the v2 API, whose keys are outside the database (etcd issue 6363). */
    public static Optional<Problem> checkV2Api(ClusterFacts cluster) {
        return cluster.members().stream()
                .filter(SnapshotFileChecks::servesV2Api)
                .findFirst()
                .map(member -> Problem.onCommandLine(
                                "v2-keys-not-in-snapshot",
                                "member " + member.name()
                                        + " serves the v2 API, but a snapshot contains no v2 keys, users or roles. A restore deletes them all",
                                "if an application uses the v2 API, export its keys before a restore. They are at /v2/keys/?recursive=true on a member's client URL")
                        .asWarning());
    }

    public static List<Problem> checkSnapshot(SnapshotReader snapshots, Path snapshot) {
        return snapshots.read(snapshot) instanceof UnusableSnapshot(var problem) ? List.of(problem) : List.of();
    }

    /** Rejects a target file that already exists, because a snapshot never overwrites an earlier one. */
    public static List<Problem> checkSnapshotTarget(ControllerFileAccess files, Optional<String> target) {
        return target.filter(path -> files.exists(files.resolvePath(path))).stream()
                .map(path -> Problem.onCommandLine(
                        "snapshot-target-exists",
                        path + " already exists, and snapshots never overwrite existing files",
                        "specify a different path, or move the existing file first"))
                .toList();
    }
}
