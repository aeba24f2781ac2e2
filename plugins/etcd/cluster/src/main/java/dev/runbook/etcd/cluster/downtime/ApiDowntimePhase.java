package dev.runbook.etcd.cluster.downtime;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.reports.DowntimeTracker;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The phases of API downtime, in chronological order. */
public enum ApiDowntimePhase implements DowntimeTracker.Phase {
    STOP_API("stopping the API servers"),
    STOP_MEMBERS("stopping the etcd members"),
    SWITCH("replacing the data"),
    START_MEMBERS("starting the etcd members"),
    VERIFY("verifying the etcd members"),
    START_API("starting the API servers");

    private final String description;

    ApiDowntimePhase(String description) {
        this.description = description;
    }

    /** Describes this phase of API downtime, for use in a phrase such as "5 s stopping the API servers". */
    @Override
    public String description() {
        return description;
    }

    static ApiDowntimePhase of(Set<StepExecutionRole> roles, Map<String, List<Action>> actions) {
        if (roles.contains(StepExecutionRole.BEGINS_OUTAGE)) {
            return STOP_API;
        }
        if (roles.contains(StepExecutionRole.STOPS_MEMBERS)) {
            return STOP_MEMBERS;
        }
        if (roles.contains(StepExecutionRole.STARTS_MEMBERS)) {
            return START_MEMBERS;
        }
        if (roles.contains(StepExecutionRole.ENDS_OUTAGE) || roles.contains(ControlPlaneRoles.STARTS_KUBELET)) {
            return START_API;
        }
        if (roles.contains(StepExecutionRole.VERIFIES_CLUSTER)) {
            return checksApiReadiness(actions) ? START_API : VERIFY;
        }
        // Any other step during API downtime runs while etcd is stopped. Such a step either replaces etcd's
        // configuration or data, or is a custom step.
        return SWITCH;
    }

    static boolean checksApiReadiness(Map<String, List<Action>> actions) {
        return !findHostsWithApiProbe(actions).isEmpty();
    }

    /** Returns the hosts whose API servers are probed for readiness. */
    static Set<String> findHostsWithApiProbe(Map<String, List<Action>> actions) {
        var hosts = new HashSet<String>();
        actions.forEach((host, hostActions) -> {
            if (hostActions.stream().anyMatch(ApiDowntimePhase::checksApiReadiness)) {
                hosts.add(host);
            }
        });
        return hosts;
    }

    static boolean checksApiReadiness(Action action) {
        return action.direction().appliesToNormalRun()
                && action instanceof WaitForProbeAction await
                && checksApiReadiness(await.probe());
    }

    static boolean checksApiReadiness(Probe probe) {
        return probe instanceof AuthenticatedApiRequestProbe || probe instanceof Probe.HttpsHealthProbe;
    }
}
