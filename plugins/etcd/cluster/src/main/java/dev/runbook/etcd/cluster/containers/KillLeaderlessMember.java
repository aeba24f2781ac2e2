package dev.runbook.etcd.cluster.containers;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Kills the etcd container if the member reports, at that moment, that it has no leader. Such a member can finish no
 * request and has no leadership to transfer, so a grace period would only delay the recovery.
 *
 * <p>The action changes nothing if the member has a leader or does not answer, so a {@link StopContainers} must follow.
 * The kubelet must be stopped, because it would restart the container.
 */
@StoredName("container.kill-leaderless-member")
public record KillLeaderlessMember(EtcdConnectionConfig access) implements ContainerAction {

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.StopsContainer(ControlPlaneComponent.ETCD));
    }

    @Override
    public String describe() {
        return "kill container etcd if the member at " + access.url() + " still has no leader";
    }

    @Override
    public String describeProgress() {
        return "stopping etcd";
    }

    @Override
    public Duration deadline() {
        return Duration.ofMinutes(2);
    }

    /** Returns no undo, because the kubelet restarts the container when its manifest is moved back. */
    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.NONE;
    }

    @Override
    public ShellCall execution(ActionId id) {
        var request = new ArrayList<>(List.of(access.url() + "/metrics"));
        access.tls()
                .flatMap(EtcdConnectionConfig.TlsFiles::identity)
                .ifPresent(own -> request.addAll(List.of("--cert", own.certificate(), "--key", own.key())));
        return ContainerScript.SCRIPT.call("rb_kill_leaderless_member", request);
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        try (var member = host.createMemberClient(access)) {
            if (member.readStatus().leaderId().isPresent()) {
                return createUnchangedResult();
            }
        } catch (MemberUnreachableException _) {
            return createUnchangedResult();
        }
        var duration =
                host.kubelet().stopPodsThroughContainerRuntime(List.of(ControlPlaneComponent.ETCD), Duration.ZERO);
        host.node().serviceManager().advanceTime(duration);
        return createSuccessResult();
    }
}
