package dev.runbook.etcd.cluster.availability;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.TargetEtcdVersion;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.components.ServiceRestartChecks;
import dev.runbook.etcd.cluster.components.StaticPodRestart;
import dev.runbook.etcd.cluster.components.StaticPodRestart.ContainerStopBatch;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.probes.MemberRollbackSafetyProbe;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Restarts one member to apply a change while the other members serve requests. A rollback restarts the member with its
 * original configuration and the same data.
 *
 * <p>The cluster version rises within seconds after the last member runs a new minor version, and the old version then
 * cannot start. A rollback therefore checks the cluster version first.
 */
public final class MemberRestart {
    /** The etcd container and its shutdown grace period. Only a leadership transfer takes more than milliseconds. */
    static final ContainerStopBatch MEMBER = new ContainerStopBatch(List.of(ETCD), Duration.ofSeconds(30));

    /**
     * The API server container and its grace period for in-flight requests. An API server with open watches would not
     * exit by itself.
     */
    static final ContainerStopBatch API_SERVER =
            new ContainerStopBatch(List.of(ControlPlaneComponent.API_SERVER), Duration.ofSeconds(2));

    private final MemberOperationPlanner serving;
    private final ControlPlaneContext context;
    private final MemberFacts member;
    private final Duration deadline;

    public MemberRestart(MemberOperationPlanner serving) {
        this.serving = serving;
        this.context = serving.context();
        this.member = serving.member();
        this.deadline = context.computeTimeoutForDatabaseSize(Duration.ofMinutes(3));
    }

    public StepPlan planRestart(MemberConfigChange change) {
        var api = findDependentApiServer();
        var pod = new StaticPodRestart(
                context, api.isPresent() ? List.of(API_SERVER, MEMBER) : List.of(MEMBER), deadline);
        if (member.source() instanceof MemberConfigSource.StaticPodSource
                && !pod.canRestartPod(new ActionListBuilder(context.predictedHostState()))) {
            return context.createPlanningFailure(
                    "kubelet-stopped",
                    "the kubelet or the etcd container is not running",
                    "start the kubelet: systemctl start kubelet");
        }
        return change.buildStepPlan((actions, edit) -> {
            addPreconditions(actions, api.isPresent());
            switch (member.source()) {
                case MemberConfigSource.StaticPodSource _ -> pod.restartWithManifestChange(actions, edit);
                case MemberConfigSource.SystemdUnitSource unit ->
                    new SystemdUnitManager(context, unit.unit(), deadline).restart(actions, edit);
            }
            actions.add(createWaitForVersion(
                    change.target().map(TargetEtcdVersion::version).orElse(findConfiguredVersion()),
                    ActionExecutionPhase.FORWARD));
            serving.addHealthCheckForAllMembers(actions, deadline);
            serving.buildWriteCheck(MemberOperationPlanner.WRITE_TIMEOUT).ifPresent(actions::add);
            api.ifPresent(server -> actions.addWaitForProbe(
                    server.createReadinessProbe(), context.computeTimeoutForDatabaseSize(Duration.ofMinutes(5))));
        });
    }

    /**
     * Returns the API server that uses only this member and must therefore stop with it. If left running, that API
     * server would block every request for 34 s, including the mirror pod request that the kubelet makes before it
     * starts the member (Kubernetes 1.34.3). If etcd rejects writes, the API server is left running, because it may not
     * become ready again.
     */
    private Optional<ApiServerAddress> findDependentApiServer() {
        boolean depends = member.source() instanceof MemberConfigSource.StaticPodSource
                && context.facts().runsContainer(ControlPlaneComponent.API_SERVER)
                && ApiServerFacts.hasSingleEtcdEndpoint(context.facts());
        var api = ApiServerAddress.of(context.facts());
        if (api.isPresent() && depends && !serving.isDatabaseFull() && ServiceRestartChecks.hasActiveLease(context)) {
            return api;
        }
        return Optional.empty();
    }

    /**
     * Adds the health checks of all members that run before any service is stopped. Also adds the checks for a
     * rollback.
     */
    private void addPreconditions(ActionListBuilder actions, boolean withApiServer) {
        ServiceRestartChecks.checkPrerequisites(
                context,
                actions,
                withApiServer ? List.of(ETCD, ControlPlaneComponent.API_SERVER, "kubelet") : List.of(ETCD, "kubelet"));
        serving.addHealthCheckForAllMembers(actions, deadline);
        if (context.facts().isLeader()) {
            serving.buildLeadershipTransfer().ifPresent(actions::add);
        }
        RollingRestart.awaitQuorumWithoutMember(context).ifPresent(actions::add);
        if (withApiServer) {
            ServiceRestartChecks.awaitApiServerInRollback(context, actions);
        }
        actions.add(createWaitForVersion(findConfiguredVersion(), ActionExecutionPhase.BACKWARD));
        ServiceRestartChecks.awaitMemberInRollback(context, actions, member);
        var others = context.cluster().members().stream()
                .filter(other -> !other.equals(member))
                .map(MemberFacts::buildRemoteConnectionConfig)
                .toList();
        actions.waitForProbeDuringRollback(
                new MemberRollbackSafetyProbe(
                        member.access(), others, findConfiguredVersion().toClusterVersion()),
                deadline);
    }

    /**
     * Returns the etcd version at the member's next start. It differs from the running version if the binary was
     * replaced.
     */
    private EtcdVersion findConfiguredVersion() {
        return EtcdServerBinary.predictVersionAfterRestart(context.facts()).orElseThrow();
    }

    private WaitForProbeAction createWaitForVersion(EtcdVersion version, ActionExecutionPhase direction) {
        return new WaitForProbeAction(
                new MemberVersionProbe(member.access(), version.toString(), Optional.empty()), deadline, direction);
    }
}
