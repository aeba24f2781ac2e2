package dev.runbook.lint;

import dev.runbook.step.Effect;
import java.util.Set;
import java.util.function.Consumer;

/** Finds undeclared outages that the runbook and the inventory show without any facts. */
final class AvailabilityRules {
    private final LintScope scope;
    private final Consumer<Finding> findings;
    private final EffectState state = new EffectState();

    AvailabilityRules(LintScope scope, Consumer<Finding> findings) {
        this.scope = scope;
        this.findings = findings;
    }

    void check() {
        for (var step : scope.steps()) {
            boolean hadApi = hasApi();
            boolean hadQuorum = hasQuorum();
            boolean declaresOutage = step.written().call().type().declaresOutage();
            if (!declaresOutage && !hasKnownHosts(step)) {
                continue;
            }
            state.apply(step);
            if (declaresOutage || !hadApi || !hadQuorum) {
                continue;
            }
            if (!hasQuorum()) {
                report(step, "stops so many etcd members that the cluster loses its quorum", "stop-etcd");
            } else if (!hasApi()) {
                report(step, "stops every API server", "stop-apiserver");
            }
        }
    }

    /** Steps that only start services always count. Where the hosts of a stop are uncertain, the plan decides. */
    private boolean hasKnownHosts(StepEffect step) {
        var sets = step.effects().sets();
        if (!sets.contains(Effect.MEMBER_STOPPED) && !sets.contains(Effect.API_STOPPED)) {
            return true;
        }
        var written = step.written();
        if (scope.knowsHosts()) {
            return written.when().stream()
                    .flatMap(condition -> condition.references().stream())
                    .noneMatch(name -> name.startsWith("steps.") || name.startsWith("run."));
        }
        return written.when().isEmpty()
                && !written.runOnce()
                && Set.of("all", LintScope.ETCD, LintScope.CONTROL_PLANE).containsAll(HostRules.parts(step));
    }

    private boolean hasQuorum() {
        var members = scope.expected(Effect.MEMBER_STOPPED);
        return 2 * state.without(Effect.MEMBER_STOPPED, members).size() > members.size();
    }

    /** An inventory without API servers has no API outage. */
    private boolean hasApi() {
        var servers = scope.expected(Effect.API_STOPPED);
        return servers.isEmpty() || !state.without(Effect.API_STOPPED, servers).isEmpty();
    }

    private void report(StepEffect step, String effect, String stopStep) {
        findings.accept(Finding.of(
                Rule.UNDECLARED_OUTAGE,
                step,
                step.position(),
                step.type() + " " + effect + ", and no outage is declared",
                "use `state: restarted` for a rolling restart, or declare the outage with " + stopStep));
    }
}
