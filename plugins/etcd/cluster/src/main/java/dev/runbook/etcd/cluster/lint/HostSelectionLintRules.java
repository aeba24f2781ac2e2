package dev.runbook.etcd.cluster.lint;

import dev.runbook.engine.language.lint.LintFinding;
import dev.runbook.engine.language.lint.LintTargetStep;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag.HostScope;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lint rules for host selection. {@link StepOrderLintRules} reports steps that omit some of the required hosts. */
record HostSelectionLintRules(ControlPlaneLintScope scope, Consumer<LintFinding> findings) {

    void check() {
        if (scope.knowsHosts()) {
            warnIfMemberCountIsEven();

        } else {
            warnIfHostPatternsDiffer(HostScope.MEMBERS);
            warnIfHostPatternsDiffer(HostScope.API_SERVERS);
        }
    }

    private void warnIfMemberCountIsEven() {
        var members = scope.expectedHosts(ControlPlaneFlag.NEW_DATA);
        if (members.size() % 2 == 0) {
            scope.steps().stream()
                    .filter(step -> step.effects().sets().contains(ControlPlaneFlag.NEW_DATA))
                    .findFirst()
                    .ifPresent(step -> findings.accept(LintFinding.of(
                            ControlPlaneLintRules.EVEN_MEMBERS,
                            step,
                            step.hostsPosition(),
                            "the restored cluster would have an even number of members (" + members.size() + "): "
                                    + String.join(", ", members),
                            "restore to an odd number of members")));
        }
    }

    /**
     * Warns if the steps of a restore use different host patterns. This is only a warning, because without an inventory
     * the linter cannot tell whether two patterns select the same hosts.
     */
    private void warnIfHostPatternsDiffer(HostScope scopeOfEffect) {
        var steps = scope.steps().stream()
                .filter(step -> ControlPlaneLintScope.changesComponent(step, scopeOfEffect))
                .toList();
        steps.stream()
                .filter(step -> !splitHostPattern(step).equals(splitHostPattern(steps.getFirst())))
                .forEach(step -> findings.accept(LintFinding.of(
                        ControlPlaneLintRules.HOSTS_DIFFER,
                        step,
                        step.hostsPosition(),
                        "the \"" + step.type() + "\" step runs on \""
                                + step.definition().hosts() + "\", but "
                                + steps.getFirst().formatReference(step) + " runs on \""
                                + steps.getFirst().definition().hosts() + "\"",
                        "pass an inventory with -i to check whether both patterns select the same hosts")));
    }

    static List<String> splitHostPattern(LintTargetStep step) {
        return Stream.of(step.definition().hosts().text().split("[,:\\s]+"))
                .filter(part -> !part.isEmpty())
                .sorted()
                .toList();
    }
}
