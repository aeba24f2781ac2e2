package dev.runbook.etcd.cluster.components;

import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a member is killed sooner than its unit or its pod specifies. The time is shortened only if the run
 * replaces the member's data and retains it. A member writes each request to its log before the request is
 * acknowledged, and both a rollback and a revert replay that log.
 */
public final class MemberStopGrace {
    /** A healthy member can need 7 s, to transfer leadership or to wait for its clients, and is not to be killed. */
    private static final Duration SHORT_GRACE = Duration.ofSeconds(10);

    private MemberStopGrace() {}

    /** Returns the grace period of a stop that precedes the switch of the data, or empty for the configured period. */
    public static Optional<Duration> findBeforeSwitch(ControlPlaneContext context) {
        return context.isStateFlagSetByLaterStep(ControlPlaneFlag.SWITCHED) && isKillSafe(context)
                ? Optional.of(SHORT_GRACE)
                : Optional.empty();
    }

    /** Returns the grace period of a member whose data is only retained from now on, or empty if a kill is not safe. */
    public static Optional<Duration> findForRetainedData(ControlPlaneContext context) {
        return isKillSafe(context) ? Optional.of(SHORT_GRACE) : Optional.empty();
    }

    /** Returns the grace period with which a rollback stops a member that has started on its new data. */
    public static Optional<Duration> findAfterSwitch(ControlPlaneContext context) {
        return context.isStateFlagSetByEarlierStep(ControlPlaneFlag.SWITCHED) && isKillSafe(context)
                ? Optional.of(SHORT_GRACE)
                : Optional.empty();
    }

    private static boolean isKillSafe(ControlPlaneContext context) {
        // The revert of a run that switches the manifests reads the database without the log, and only a clean
        // shutdown puts the last writes into the database.
        if (context.isStateFlagSetByLaterStep(ControlPlaneFlag.MANIFESTS_SWITCHED)
                || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.MANIFESTS_SWITCHED)) {
            return false;
        }
        return EtcdServerBinary.detectVersion(context.facts())
                .filter(EtcdVersion::isCrashSafe)
                .isPresent();
    }
}
