package dev.runbook.etcd.cluster.downtime;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.containers.TerminateContainers;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.model.MemberDataRestore;
import dev.runbook.etcd.cluster.probes.ApiServerRedundancyProbe;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import dev.runbook.etcd.cluster.probes.KubeletHeartbeatProbe;
import dev.runbook.etcd.cluster.probes.LeaseRenewalProbe;
import dev.runbook.etcd.cluster.probes.MemberRollbackSafetyProbe;
import dev.runbook.etcd.cluster.probes.PeerPortClosedProbe;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.cluster.probes.QuorumSafetyProbe;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Estimates the duration of a step during API downtime. The figures were measured on a kubeadm 1.36 cluster with three
 * stacked members (etcd 3.6.8, containerd 1.7, 2 cores) and, for systemd, on Debian's etcd.
 */
final class StepDurationEstimator {
    /** An API server with open watches keeps running until the kubelet kills it after a grace period of 30 s. */
    private static final Duration API_SERVER_STOP_BY_KUBELET = Duration.ofMillis(30_800);

    /**
     * The time for the kubelet to stop etcd, including the leader's attempt to transfer leadership to a member that is
     * also stopping.
     */
    private static final Duration MEMBER_STOP_BY_KUBELET = Duration.ofMillis(7_300);

    private static final Duration STOP = Duration.ofMillis(400);
    private static final Duration ROLLING_MEMBER_STOP = Duration.ofMillis(400);
    private static final Duration ROLLING_MEMBER_START = Duration.ofMillis(900);
    private static final Duration CONTAINER_START = Duration.ofSeconds(1);

    /** The expected delay until a running kubelet notices a static pod manifest. The kubelet scans every 20 s. */
    private static final Duration KUBELET_MANIFEST_SCAN = Duration.ofMillis(12_200);

    private static final Duration UNIT_START = Duration.ofMillis(640);

    /**
     * The time from the kubelet's start until the API server accepts authenticated requests. Calibrated on a test
     * cluster with Kubernetes 1.34.3, where a restore causes 12 to 15 s of API downtime.
     */
    private static final Duration API_SERVER_START = Duration.ofMillis(6_500);

    private static final Duration API_SERVER_READY = Duration.ofMillis(7_600);

    /** Kubelets renew their leases every 10 s. */
    private static final Duration LEASE_RENEWAL = Duration.ofSeconds(10);

    private static final Duration VERIFICATION = Duration.ofMillis(600);
    private static final Duration FILE_ACTION = Duration.ofMillis(13);

    /**
     * The rate at which a starting etcd member reads its database, in bytes per second. With a 2 GB database, startup
     * took 10 s and verification 3 s. With an 8 GB database that did not fit in memory, they took 115 s and 40 s.
     */
    private static final long START_BYTES_PER_SECOND = 100_000_000;

    private static final long HASH_BYTES_PER_SECOND = 250_000_000;

    /** Rough rates on a fast network, derived from the backup and the restore of 2 GB in docs/benchmarks.md. */
    private static final long SAVE_BYTES_PER_SECOND = 150_000_000;

    private static final long RESTORE_BYTES_PER_SECOND = 50_000_000;

    private StepDurationEstimator() {}

    /** Returns the estimated duration of the phases in which members read the entire restored database. */
    static Map<ApiDowntimePhase, Duration> estimateDatabaseReadTimes(
            List<DowntimeStepSummary> steps, List<DowntimeStepSummary> outageSteps) {
        var restoreActions = steps.stream()
                .filter(step -> step.roles().contains(ControlPlaneRoles.RESTORES_DATA))
                .flatMap(step -> step.actions().values().stream().flatMap(List::stream))
                .toList();
        long bytes = restoreActions.stream()
                .mapToLong(StepDurationEstimator::findSnapshotSize)
                .max()
                .orElse(0);
        // If the plan has no predicted HashKV, the etcd members are queried for their hashes one at a time.
        long sequentialHashes = restoreActions.stream()
                .filter(action -> action instanceof TransferAction.SendFile send
                        && !send.needsLocalSourceFile()
                        && send.heldBy().isEmpty())
                .count();
        var transfers = Duration.ZERO;
        for (var step : outageSteps) {
            if (step.roles().contains(ControlPlaneRoles.RESTORES_DATA)) {
                transfers = transfers.plusSeconds(Math.ceilDiv(bytes, RESTORE_BYTES_PER_SECOND));
            } else if (step.roles().contains(ControlPlaneRoles.SAVES_SNAPSHOT)) {
                // The current database is assumed to be as large as the restored one.
                transfers = transfers.plusSeconds(Math.ceilDiv(bytes, SAVE_BYTES_PER_SECOND));
            }
        }
        return Map.of(
                ApiDowntimePhase.SWITCH,
                transfers,
                ApiDowntimePhase.START_MEMBERS,
                Duration.ofSeconds(bytes / START_BYTES_PER_SECOND),
                ApiDowntimePhase.VERIFY,
                Duration.ofSeconds(Math.max(1, sequentialHashes) * bytes / HASH_BYTES_PER_SECOND));
    }

    private static long findSnapshotSize(Action action) {
        if (action instanceof MemberDataRestore restore) {
            return restore.sizeInPlace().orElse(0L);
        }
        return action instanceof TransferAction.SendFile send ? send.size() : 0;
    }

    static Duration estimate(DowntimeStepSummary step) {
        return step.actions().values().stream()
                .map(StepDurationEstimator::estimateForHost)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO)
                .plus(ROLLING_MEMBER_STOP.multipliedBy(countHostsWithProbeOfType(step, PeerPortClosedProbe.class)))
                .plus(ROLLING_MEMBER_START.multipliedBy(
                        Math.max(0, countHostsWithProbeOfType(step, PeerPortOpenProbe.class) - 1)));
    }

    private static long countHostsWithProbeOfType(DowntimeStepSummary step, Class<? extends Probe> probe) {
        return step.actions().values().stream()
                .filter(actions -> actions.stream()
                        .anyMatch(action ->
                                action instanceof WaitForProbeAction await && probe.isInstance(await.probe())))
                .count();
    }

    /**
     * Estimates the duration of a step on one host. The durations of sequential actions are added up. Waits overlap, so
     * only the longest wait is counted.
     */
    private static Duration estimateForHost(List<Action> actions) {
        var work = Duration.ZERO;
        var wait = Duration.ZERO;
        boolean kubeletStarts = false;
        for (var action : actions) {
            if (!action.direction().appliesToNormalRun()) {
                continue;
            }
            kubeletStarts |= action instanceof SystemdUnitAction.StartUnit
                    || action instanceof SystemdUnitAction.RestartUnit
                    || action instanceof SystemdUnitAction.SetUnitState;
            if (action instanceof WaitForProbeAction await) {
                var awaited = estimate(await.probe(), kubeletStarts);
                wait = wait.compareTo(awaited) < 0 ? awaited : wait;
                if (await.probe() instanceof AuthenticatedApiRequestProbe) {
                    // API downtime ends when this probe succeeds, so later actions do not count.
                    break;
                }
            } else {
                work = work.plus(estimate(action));
            }
        }
        return work.plus(wait);
    }

    private static Duration estimate(Action action) {
        return switch (action) {
            case StopContainers stop ->
                stop.containers().contains("kube-apiserver") ? stop.grace().plus(STOP) : STOP;
            case TerminateContainers end ->
                end.containers().stream().anyMatch(each -> each.container().equals("kube-apiserver"))
                        ? API_SERVER_STOP_BY_KUBELET
                        : MEMBER_STOP_BY_KUBELET;
            case SystemdUnitAction.StopUnit _ -> STOP;
            case SystemdUnitAction.SetUnitState change ->
                change.state() == SystemdUnitAction.DesiredState.STOPPED ? STOP : UNIT_START;
            case SystemdUnitAction.StartUnit _, SystemdUnitAction.RestartUnit _, SystemdUnitAction.ReloadUnits _ ->
                FILE_ACTION.multipliedBy(8);
            case FileAction _,
                    SystemdUnitAction.RestoreUnitState _,
                    ControllerEvaluatedAction _,
                    RebootHost _,
                    RunCommandAction _,
                    TransferAction _,
                    PluginAction _,
                    WaitForProbeAction _ -> FILE_ACTION;
        };
    }

    private static Duration estimate(Probe probe, boolean kubeletStarts) {
        return switch (probe) {
            case ContainerRunningProbe _ -> kubeletStarts ? CONTAINER_START : KUBELET_MANIFEST_SCAN;
            case Probe.SystemdUnitActiveProbe _ -> UNIT_START;
            case AuthenticatedApiRequestProbe _ -> API_SERVER_START;
            case Probe.HttpsHealthProbe _ -> API_SERVER_READY;
            case LeaseRenewalProbe _, KubeletHeartbeatProbe _ -> LEASE_RENEWAL;
            // Do not count the time that hosts wait for each other in a rolling start or stop. That time is estimated
            // separately for each host.
            case PeerPortOpenProbe _,
                    PeerPortClosedProbe _,
                    QuorumSafetyProbe _,
                    ApiServerRedundancyProbe _,
                    MemberRollbackSafetyProbe _ -> FILE_ACTION;
            case SshTunnelProbe _ -> VERIFICATION;
            case Probe.FileUnlockedProbe _,
                    Probe.PathExistsProbe _,
                    Probe.PathAbsentProbe _,
                    Probe.SystemdUnitInactiveProbe _,
                    Probe.SystemdUnitPropertyProbe _,
                    Probe.ExecProbe _,
                    Probe.ProcessLoadedFileProbe _,
                    PluginProbe _ -> FILE_ACTION;
        };
    }
}
