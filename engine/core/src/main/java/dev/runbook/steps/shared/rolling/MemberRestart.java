package dev.runbook.steps.shared.rolling;

import dev.runbook.facts.ApiServerFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.MemberSource;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ApiServerAddress;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.EtcdVersion;
import dev.runbook.steps.shared.OriginalMember;
import dev.runbook.steps.shared.PodRestart;
import dev.runbook.steps.shared.ServerProgram;
import dev.runbook.steps.shared.StartAgain;
import dev.runbook.steps.shared.UnitControl;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The restart of one member around a change, while the others serve. A rollback restarts it as it was, on the same data. The cluster's
 * version rises within seconds once the last member runs a new MINOR, and the old one does not start after that: so a rollback asks first.
 */
public final class MemberRestart {
    /** etcd's own: a leader hands over, and the rest takes milliseconds. */
    static final PodRestart.Stop MEMBER =
            new PodRestart.Stop(List.of(ControlPlaneComponent.ETCD), Duration.ofSeconds(30));

    /** For requests under way; with open watches it would not end by itself. */
    static final PodRestart.Stop API_SERVER =
            new PodRestart.Stop(List.of(ControlPlaneComponent.API_SERVER), Duration.ofSeconds(2));

    private final ServingMember serving;
    private final StepContext context;
    private final MemberFacts member;
    private final Duration deadline;

    public MemberRestart(ServingMember serving) {
        this.serving = serving;
        this.context = serving.context();
        this.member = serving.member();
        this.deadline = context.membersTimeoutOr(Duration.ofMinutes(3));
    }

    public StepPlan around(MemberChange change) {
        var api = dependentApiServer();
        var pod = new PodRestart(context, api.isPresent() ? List.of(API_SERVER, MEMBER) : List.of(MEMBER), deadline);
        if (member.source() instanceof MemberSource.StaticPod && !pod.applies(new Actions(context.state()))) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "kubelet-stopped",
                    "its kubelet or its member's container does not run",
                    "start the kubelet: systemctl start kubelet"));
        }
        return change.plan((actions, edit) -> {
            before(actions, api.isPresent());
            switch (member.source()) {
                case MemberSource.StaticPod _ -> pod.around(actions, edit);
                case MemberSource.Unit unit -> new UnitControl(context, unit.unit(), deadline).restart(actions, edit);
            }
            actions.add(
                    runs(change.release().map(NextRelease::version).orElse(configuredVersion()), Direction.FORWARD));
            serving.awaitAll(actions, deadline);
            serving.tryWrite(ServingMember.SLOWEST_WRITE).ifPresent(actions::add);
            api.ifPresent(server -> actions.add(
                    new Await(server.ready(), context.membersTimeoutOr(Duration.ofMinutes(5)), Direction.FORWARD)));
        });
    }

    /**
     * The API server that has this member alone, and so stops with it. Else it would hold every request for 34 s, also the one for the mirror pod
     * that the kubelet makes before it starts the member (Kubernetes 1.34.3). Where writes are refused it stays, as it may not get ready again.
     */
    private Optional<ApiServerAddress> dependentApiServer() {
        boolean depends = member.source() instanceof MemberSource.StaticPod
                && context.facts().runsContainer(ControlPlaneComponent.API_SERVER)
                && usesSingleMember(context.facts());
        return ApiServerAddress.of(context.facts())
                .filter(_ -> depends && !serving.isFull() && ReadyBefore.keptItsLease(context));
    }

    /** Returns whether the host's API server is configured with a single etcd endpoint. */
    static boolean usesSingleMember(HostFacts host) {
        return ApiServerFacts.of(host)
                .flatMap(api -> api.flag("etcd-servers"))
                .filter(urls -> !urls.contains(","))
                .isPresent();
    }

    /** Nothing stops before all members serve; and what a rollback waits for, and asks. */
    private void before(Actions actions, boolean withApiServer) {
        StartAgain.check(
                context,
                actions,
                withApiServer
                        ? List.of(ControlPlaneComponent.ETCD, ControlPlaneComponent.API_SERVER, "kubelet")
                        : List.of(ControlPlaneComponent.ETCD, "kubelet"));
        serving.awaitAll(actions, deadline);
        serving.handOver().filter(_ -> context.facts().leads()).ifPresent(actions::add);
        if (withApiServer) {
            ReadyBefore.await(context).forEach(actions::add);
        }
        actions.add(runs(configuredVersion(), Direction.BACKWARD));
        OriginalMember.await(context, member).ifPresent(actions::add);
        var others = context.cluster().members().stream()
                .filter(other -> !other.equals(member))
                .map(MemberFacts::fromOthers)
                .toList();
        actions.add(new Await(
                new Probe.CanRollBack(
                        member.access(), others, configuredVersion().ofCluster()),
                deadline,
                Direction.BACKWARD));
    }

    /** Returns the version that starts without the change. It differs from the running version if the binary was replaced. */
    private EtcdVersion configuredVersion() {
        return ServerProgram.versionAfterRestart(context.facts()).orElseThrow();
    }

    private Await runs(EtcdVersion version, Direction direction) {
        return new Await(
                new Probe.MemberRuns(member.access(), version.toString(), Optional.empty()), deadline, direction);
    }
}
