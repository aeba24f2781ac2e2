package dev.runbook.etcd.cluster.checks;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.Optional;

/**
 * Creates the errors that both the preflight step and the restore step report. Both steps use the same messages, so the
 * user sees each error only once.
 */
public final class RestorePreflightErrors {
    private RestorePreflightErrors() {}

    /** Reports alarms in the snapshot, which survive a restore. Only the first host reports the problem. */
    public static Optional<Problem> checkSnapshotAlarms(ControlPlaneContext context, SnapshotFacts snapshot) {
        if (snapshot.alarms().isEmpty() || !context.isFirstHost()) {
            return Optional.empty();
        }
        return Optional.of(Problem.onCommandLine(
                "snapshot-has-alarms",
                "the snapshot contains alarms, which will also be active in the restored cluster and block"
                        + " writes: "
                        + String.join(", ", snapshot.alarms()),
                "use a different snapshot, or accept the alarms with `-e allow=snapshot-has-alarms`"
                        + " (or `allow` on this step) and run "
                        + EtcdctlHints.formatCommand(context.cluster(), "alarm disarm") + " after the run. For NOSPACE,"
                        + " first compact and defragment, or increase --quota-backend-bytes"));
    }

    public static Problem createMissingToolProblem(ControlPlaneContext context) {
        return Problem.onHost(
                context.host(),
                "no-restore-tool",
                "no snapshot restore tool found: the host has no etcdutl or etcdctl that matches the member's version,"
                        + " and " + ContainerRuntime.explainMissingImageTool(context.facts()),
                "upload a binary of the member's minor version from the controller with "
                        + SuggestedCommands.formatApplyCommand(context.cluster(), "install-etcdutl", "binary=FILE"));
    }

    /**
     * Returns a problem if the member runs a different minor version than the one that wrote the snapshot.
     *
     * <p>etcd can restore snapshots of the previous minor version, so an upgrade can be reverted (tested: 3.4.23 on
     * 3.5.16 and 3.5.30, 3.5.30 on 3.6.14, 3.6.14 on 3.7.1). With a snapshot of a newer version, the restore tool exits
     * with status 0 but the member does not start (3.7.1 on 3.6.14).
     */
    public static Optional<Problem> checkSnapshotVersion(String host, SnapshotFacts snapshot, EtcdVersion member) {
        return snapshot.storageVersion()
                .or(snapshot::clusterVersion)
                // A new cluster records this version until every member has answered once (seen with etcd 3.5.16).
                .filter(version -> !version.equals("3.0.0"))
                .flatMap(EtcdVersion::find)
                .filter(written -> !written.hasSameMinorVersion(member))
                .map(written -> written.isOneMinorVersionBefore(member)
                        ? Problem.onHost(
                                        host,
                                        "snapshot-version-older",
                                        "the snapshot was taken before an upgrade: it is from etcd " + written
                                                + ", but the member runs " + member
                                                + ". The restore is supported, and the member stays on its current"
                                                + " version",
                                        "no action is needed for etcd; as with any restore, writes made after"
                                                + " the snapshot are lost")
                                .asNote()
                        : Problem.onHost(
                                host,
                                "snapshot-version-mismatch",
                                "the snapshot is from etcd " + written + ", but the member runs " + member
                                        + "; a member can restore only snapshots from the same or the previous"
                                        + " minor version",
                                "restore with the etcd version that wrote the snapshot. If you know that the"
                                        + " formats are compatible, use a custom runbook with"
                                        + " `allow_other_version: true` on the `restore` step and `allow:"
                                        + " [snapshot-version-mismatch]` on the `preflight` step"));
    }
}
