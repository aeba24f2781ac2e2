package dev.runbook.etcd.cluster.lint;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.lint.LintFinding;
import dev.runbook.engine.language.lint.LintTargetStep;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lint rules that find steps that cause control plane downtime without declaring it. The rules use only the runbook and
 * the inventory, not host facts.
 */
final class AvailabilityLintRules {
    private final ControlPlaneLintScope scope;
    private final Consumer<LintFinding> findings;
    private final HostStateTracker state = new HostStateTracker();

    AvailabilityLintRules(ControlPlaneLintScope scope, Consumer<LintFinding> findings) {
        this.scope = scope;
        this.findings = findings;
    }

    void checkForUndeclaredOutages() {
        for (var step : scope.steps()) {
            boolean hadApi = hasRunningApiServer();
            boolean hadQuorum = hasQuorum();
            boolean declaresOutage = step.definition().call().type().hasRole(StepExecutionRole.DECLARES_OUTAGE);
            if (!declaresOutage && !canDetermineStoppedHosts(step)) {
                continue;
            }
            state.apply(step);
            if (declaresOutage || !hadApi || !hadQuorum) {
                continue;
            }
            if (!hasQuorum()) {
                reportUnplannedDowntime(
                        step,
                        "the \"" + step.type() + "\" step stops enough etcd members for the cluster to lose quorum",
                        "stop-etcd");
            } else if (!hasRunningApiServer()) {
                reportUnplannedDowntime(
                        step, "the \"" + step.type() + "\" step stops every API server", "stop-apiserver");
            }
        }
    }

    /**
     * Returns whether the linter can tell on which hosts a step stops a service. Returns true if the step stops no
     * service. The planner checks the cases that the linter cannot decide.
     */
    private boolean canDetermineStoppedHosts(LintTargetStep step) {
        var sets = step.effects().sets();
        if (!sets.contains(ControlPlaneFlag.MEMBER_STOPPED) && !sets.contains(ControlPlaneFlag.API_STOPPED)) {
            return true;
        }
        var definition = step.definition();
        if (scope.knowsHosts()) {
            return definition.when().stream()
                    .flatMap(condition -> condition.references().stream())
                    .noneMatch(name -> name.startsWith("steps.") || name.startsWith("run."));
        }
        return definition.when().isEmpty()
                && !definition.runOnce()
                && Set.of("all", ControlPlaneGroups.ETCD, ControlPlaneGroups.CONTROL_PLANE)
                        .containsAll(HostSelectionLintRules.splitHostPattern(step));
    }

    private boolean hasQuorum() {
        var members = scope.expectedHosts(ControlPlaneFlag.MEMBER_STOPPED);
        return 2
                        * state.findHostsWithoutCondition(ControlPlaneFlag.MEMBER_STOPPED, members)
                                .size()
                > members.size();
    }

    /** Returns whether at least one API server is running. Also returns true if the inventory has no API servers. */
    private boolean hasRunningApiServer() {
        var servers = scope.expectedHosts(ControlPlaneFlag.API_STOPPED);
        return servers.isEmpty()
                || !state.findHostsWithoutCondition(ControlPlaneFlag.API_STOPPED, servers)
                        .isEmpty();
    }

    private void reportUnplannedDowntime(LintTargetStep step, String cause, String stopStep) {
        findings.accept(LintFinding.of(
                ControlPlaneLintRules.UNDECLARED_OUTAGE,
                step,
                cause + ", but only a \"" + stopStep + "\" step may cause this downtime",
                "use `state: restarted` for a rolling restart, or use a \"" + stopStep
                        + "\" step if the downtime is intended"));
    }
}
