package dev.runbook.etcd.cluster.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import java.util.Optional;

/**
 * Checks and hints for clusters with etcd authentication enabled. The runbook tool authenticates with a client
 * certificate, never a password.
 */
public final class EtcdAuthChecks {
    public static final String DISABLE_AUTH_HINT =
            "runbook does not support etcd password authentication. Run `etcdctl --user root auth disable` before the"
                    + " run and `etcdctl auth enable` after it. While authentication is disabled, any client that can"
                    + " reach etcd can read and write all keys";

    private EtcdAuthChecks() {}

    /**
     * Returns whether the etcd member takes the user name from runbook's client certificate. etcd does so only with
     * {@code --client-cert-auth} (etcd: AuthInfoFromCtx in server/etcdserver/v3_server.go).
     */
    public static boolean canAuthenticate(MemberFacts member) {
        return member.access()
                        .tls()
                        .flatMap(EtcdConnectionConfig.TlsFiles::identity)
                        .isPresent()
                && EtcdFlags.normalizeBoolean(member.flags().getOrDefault("client-cert-auth", "false"))
                        .equals(Optional.of("true"));
    }

    /**
     * Returns an error if authentication is enabled in the snapshot, and runbook would therefore be unable to verify
     * the restored members.
     */
    public static Optional<Problem> checkSnapshot(ControlPlaneContext context, SnapshotFacts snapshot) {
        if (!snapshot.leftovers().authEnabled()
                || context.cluster().members().stream().allMatch(EtcdAuthChecks::canAuthenticate)) {
            return Optional.empty();
        }
        return Optional.of(Problem.onCommandLine(
                "snapshot-has-auth",
                "authentication is enabled in the snapshot, and the members do not authenticate clients by"
                        + " certificate, so the restored cluster could not be verified",
                "use a snapshot that was saved after `etcdctl --user root auth disable`; `allow` cannot"
                        + " suppress this error. To convert this snapshot, restore it with etcdutl into a"
                        + " temporary etcd on localhost, disable authentication there, and save a new snapshot."
                        + " Restoring the new snapshot requires -e allow=snapshot-member-mismatch"));
    }
}
