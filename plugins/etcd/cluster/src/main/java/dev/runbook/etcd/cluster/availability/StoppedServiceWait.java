package dev.runbook.etcd.cluster.availability;

import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.system.WaitForStep;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Refuses a {@code wait-for} step for a service that the run itself keeps stopped. The wait would only prolong the outage. */
final class StoppedServiceWait {
    private StoppedServiceWait() {}

    static Optional<StepPlan> findRefusal(WaitForStep.Parameters wait, StepContext context) {
        var cluster = ClusterFacts.from(context.facts());
        if (context.isStateFlagSetByEarlierStep(ControlPlaneFlag.API_STOPPED)
                && waitsFor(
                        wait,
                        ControlPlaneComponent.API_SERVER,
                        context,
                        cluster,
                        host -> ApiServerAddress.of(host).map(ApiServerAddress::url).stream()
                                .toList())) {
            return Optional.of(refuseWait(context, "the API server", "start-apiserver"));
        }
        if (context.isStateFlagSetByEarlierStep(ControlPlaneFlag.MEMBER_STOPPED)
                && waitsFor(
                        wait,
                        ControlPlaneComponent.ETCD,
                        context,
                        cluster,
                        host -> host.member().map(MemberFacts::clientUrls).orElse(List.of()))) {
            return Optional.of(refuseWait(context, "etcd", "start-etcd"));
        }
        return Optional.empty();
    }

    /** Returns whether the step waits for the unit of a component, or for one of its URLs on a host where it is stopped. */
    private static boolean waitsFor(
            WaitForStep.Parameters wait,
            String component,
            StepContext context,
            ClusterFacts cluster,
            Function<HostFacts, List<String>> urls) {
        var service = component.equals(ControlPlaneComponent.ETCD)
                ? ControlPlaneService.ETCD
                : ControlPlaneService.API_SERVER;
        var availability = ControlPlaneAvailability.beforeStep(ControlPlaneContext.of(context));
        for (var host : cluster.hosts().values()) {
            if (availability.getServiceState(host.host(), service).mayBeServing()) {
                continue;
            }
            boolean isOwn = host.host().equals(context.host());
            var unit = wait.unit().map(name -> name.endsWith(".service") ? name : name + ".service");
            if (isOwn && unit.isPresent() && unit.equals(service.findUnit(host))) {
                return true;
            }
            var target = wait.url().map(URI::create);
            if (target.isPresent()
                    && urls.apply(host).stream().anyMatch(url -> isSameServer(target.get(), url, host.host(), isOwn))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSameServer(URI target, String url, String host, boolean isOwn) {
        var name = String.valueOf(target.getHost());
        if (name.matches("localhost|127\\..*|\\[::1]")) {
            return isOwn && url.endsWith(":" + target.getPort());
        }
        return url.endsWith("//" + name + ":" + target.getPort())
                || (name.equals(host) && url.endsWith(":" + target.getPort()));
    }

    private static StepPlan refuseWait(StepContext context, String service, String start) {
        return context.createPlanningFailure(
                PlanRule.CANNOT_PASS,
                "this step waits for " + service + ", which an earlier step keeps stopped",
                "move the step after `" + start + "`");
    }
}
