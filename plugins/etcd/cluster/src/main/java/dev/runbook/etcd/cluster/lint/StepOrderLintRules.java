package dev.runbook.etcd.cluster.lint;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.lint.LintFinding;
import dev.runbook.engine.language.lint.LintTargetStep;
import dev.runbook.engine.language.lint.RunbookLintRule;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag.HostScope;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lint rules for the order of steps. The rules simulate each step and then check the preconditions of the next step.
 */
final class StepOrderLintRules {
    private static final RawStepParameter NO_PARAMETERS = new RawStepParameter.MappingValue(Map.of());
    /** The conditions that must hold after the last step of a runbook, such as that no member is left stopped. */
    private static final List<Precondition> POSTCONDITIONS = List.of(
            Precondition.onlyAfter(ControlPlaneFlag.SWITCHED, HostStateFlag.COMMITTED),
            Precondition.onlyAfter(ControlPlaneFlag.NEW_DATA, ControlPlaneFlag.SWITCHED),
            Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED),
            Precondition.requireFalse(ControlPlaneFlag.API_STOPPED));

    private final ControlPlaneLintScope scope;
    private final Catalog catalog;
    private final Consumer<LintFinding> findings;
    private final HostStateTracker state = new HostStateTracker();

    StepOrderLintRules(ControlPlaneLintScope scope, Catalog catalog, Consumer<LintFinding> findings) {
        this.scope = scope;
        this.catalog = catalog;
        this.findings = findings;
    }

    void check() {
        for (var step : scope.steps()) {
            step.effects().needs().stream()
                    .filter(StepOrderLintRules::concernsControlPlane)
                    .forEach(precondition -> check(step, precondition));
            if (step.effects().sets().contains(HostStateFlag.COMMITTED)) {
                check(step, Precondition.onlyAfter(ControlPlaneFlag.SWITCHED, ControlPlaneFlag.VERIFIED));
            }
            state.apply(step);
        }
        POSTCONDITIONS.forEach(this::checkPostcondition);
    }

    /** Excludes the conditions of other plugins, and "not yet committed", which the engine checks. */
    private static boolean concernsControlPlane(Precondition precondition) {
        return precondition.effect() instanceof ControlPlaneFlag
                || (precondition.effect().equals(HostStateFlag.COMMITTED) && precondition.holds());
    }

    private Set<String> findHostsFailingPrecondition(Precondition precondition, Set<String> hosts) {
        if (precondition.onlyAfter().isPresent()
                && !state.isSetOnAnyHost(precondition.onlyAfter().get())) {
            return Set.of();
        }
        return precondition.holds()
                ? state.findHostsWithoutCondition(precondition.effect(), hosts)
                : state.findHostsWithCondition(precondition.effect(), hosts);
    }

    private void check(LintTargetStep step, Precondition precondition) {
        var hosts = scope.expectedHosts(precondition.effect());
        if (precondition.onOwnHosts()) {
            hosts = new LinkedHashSet<>(hosts);
            hosts.retainAll(step.hosts());
        }
        var unmet = findHostsFailingPrecondition(precondition, hosts);
        if (unmet.isEmpty()) {
            return;
        }
        var later = findLaterStepThatSatisfiesPrecondition(step, precondition, unmet);
        var partial = later.isEmpty()
                ? findStepThatTargetsTooFewHosts(precondition, hosts, unmet)
                : Optional.<LintTargetStep>empty();
        if (partial.isPresent() && precondition.effect() != ControlPlaneFlag.CHECKED) {
            findings.accept(createFindingForUntargetedHosts(
                    partial.get(), ControlPlaneFlag.scopeOf(precondition.effect()), unmet));
        } else {
            findings.accept(createStepOrderViolation(step, precondition, unmet, later));
        }
        if (precondition.holds() && (!precondition.effect().equals(HostStateFlag.COMMITTED) || later.isEmpty())) {
            // Report an unmet precondition only once, not again for each later step that has it.
            state.assumeConditionHolds(precondition.effect(), unmet);
        }
    }

    /** Returns the first step after the given step that would satisfy the given precondition. */
    private Optional<LintTargetStep> findLaterStepThatSatisfiesPrecondition(
            LintTargetStep step, Precondition precondition, Set<String> unmet) {
        return scope.steps().stream()
                .filter(other -> other.index() > step.index())
                .filter(other -> (precondition.holds()
                                ? other.effects().sets()
                                : other.effects().clears())
                        .contains(precondition.effect()))
                .filter(other -> ControlPlaneLintScope.getCoveredHosts(other, precondition.effect()).stream()
                        .anyMatch(unmet::contains))
                .findFirst();
    }

    /** Returns an earlier step that satisfied the precondition on only some of the required hosts. */
    private Optional<LintTargetStep> findStepThatTargetsTooFewHosts(
            Precondition precondition, Set<String> hosts, Set<String> unmet) {
        if (ControlPlaneFlag.scopeOf(precondition.effect()) == HostScope.CLUSTER) {
            return Optional.empty();
        }
        return precondition.holds()
                ? state.findLastStepClearingCondition(precondition.effect(), unmet)
                                .isPresent()
                        ? Optional.empty()
                        : state.findLastStepSettingCondition(precondition.effect())
                : state.findLastStepClearingCondition(precondition.effect(), hosts);
    }

    private LintFinding createStepOrderViolation(
            LintTargetStep step, Precondition precondition, Set<String> unmet, Optional<LintTargetStep> later) {
        record Violation(RunbookLintRule rule, String description) {}
        var effect = precondition.effect();
        var hosts = formatHosts(effect, unmet);
        var hint = buildHintForStep(step, precondition, later, state.findLastStepClearingCondition(effect, unmet));

        if (!(effect instanceof ControlPlaneFlag condition)) {
            return later.isPresent()
                    ? LintFinding.of(
                            ControlPlaneLintRules.BEFORE_COMMIT,
                            step,
                            step.type() + " runs before the commit step",
                            hint)
                    : LintFinding.of(
                            ControlPlaneLintRules.COMMIT_MISSING,
                            step,
                            step.type()
                                    + " runs after the etcd data directories are replaced, but the runbook has no"
                                    + " commit step",
                            hint);
        }
        var violation = switch (condition) {
            case API_STOPPED ->
                precondition.holds()
                        ? new Violation(
                                ControlPlaneLintRules.API_SERVER_RUNNING,
                                step.type() + " starts while an API server may still be running" + hosts)
                        : new Violation(
                                ControlPlaneLintRules.VERIFY_WHILE_STOPPED,
                                step.type() + " would wait for API servers that are stopped");
            case MEMBER_STOPPED -> {
                if (!precondition.holds()) {
                    yield new Violation(
                            ControlPlaneLintRules.VERIFY_WHILE_STOPPED,
                            step.type() + " would wait for members that are stopped");
                }
                yield step.effects().clears().contains(effect)
                        ? new Violation(
                                ControlPlaneLintRules.START_BEFORE_STOP,
                                step.type() + " starts members before all members are stopped" + hosts)
                        : new Violation(
                                ControlPlaneLintRules.MEMBER_RUNNING,
                                step.type() + " starts while a member may still be running" + hosts);
            }
            case NEW_DATA ->
                new Violation(
                        ControlPlaneLintRules.NOT_PREPARED,
                        step.type() + " runs before the snapshot has been restored for every member" + hosts);
            case SWITCHED ->
                new Violation(
                        ControlPlaneLintRules.NOT_SWITCHED,
                        step.type() + " starts members with their old data, although new data has been prepared"
                                + hosts);
            case VERIFIED, WRITES_VERIFIED ->
                new Violation(
                        ControlPlaneLintRules.NOT_VERIFIED,
                        step.type() + " runs before the restored members are verified" + hosts);
            case CHECKED, ALARMS_ACCEPTED, RESTART_FAULTS_ACCEPTED, EXCLUDED_MEMBERS_ACCEPTED ->
                new Violation(
                        ControlPlaneLintRules.NO_PREFLIGHT,
                        step.type() + " starts before pre-flight checks have run on every member" + hosts);
            case KEY_ADDED, KEY_REMOVABLE, KEY_IN_USE, MANIFESTS_SWITCHED, VERSION_CHANGED ->
                throw new IllegalStateException(effect + " is checked when a step is planned, and has no lint rule");
            case SNAPSHOT_SAVED ->
                new Violation(
                        ControlPlaneLintRules.NO_SNAPSHOT,
                        step.type() + " runs without an earlier step that saves a snapshot of the cluster");
        };
        return LintFinding.of(violation.rule(), step, violation.description(), hint);
    }

    private void checkPostcondition(Precondition precondition) {
        var hosts = scope.expectedHosts(precondition.effect());
        var unmet = findHostsFailingPrecondition(precondition, hosts);
        var cause = precondition.holds()
                ? precondition
                        .onlyAfter()
                        .flatMap(once -> state.findLastStepSettingCondition(once, scope.expectedHosts(once)))
                : state.findLastStepSettingCondition(precondition.effect(), unmet);
        if (unmet.isEmpty() || cause.isEmpty()) {
            return;
        }
        var partial = findStepThatTargetsTooFewHosts(precondition, hosts, unmet);
        if (partial.isPresent()) {
            findings.accept(createFindingForUntargetedHosts(
                    partial.get(), ControlPlaneFlag.scopeOf(precondition.effect()), unmet));
            return;
        }
        var step = cause.get();
        var types = describeStepTypesThatSatisfyPrecondition(precondition);
        var hint = types.isEmpty() ? "" : "add " + types;
        if (precondition.effect().equals(HostStateFlag.COMMITTED)) {
            var summary = "this step replaces the etcd data directories, but the runbook has no commit step";
            findings.accept(LintFinding.of(ControlPlaneLintRules.COMMIT_MISSING, step, summary, hint));
        } else if (precondition.effect() == ControlPlaneFlag.SWITCHED) {
            var summary = "this step prepares a new data directory, but no later step makes etcd use that directory";
            findings.accept(LintFinding.of(ControlPlaneLintRules.UNUSED_DATA, step, summary, hint));
        } else {
            var summary = "the \"" + step.type() + "\" step stops a service that no later step starts";
            findings.accept(LintFinding.of(ControlPlaneLintRules.LEFT_STOPPED, step, summary, hint));
        }
    }

    private LintFinding createFindingForUntargetedHosts(LintTargetStep step, HostScope hostScope, Set<String> hosts) {
        var isMember = hostScope == HostScope.MEMBERS;
        var rule = isMember ? ControlPlaneLintRules.MEMBER_EXCLUDED : ControlPlaneLintRules.API_SERVER_EXCLUDED;
        var component = isMember ? "an etcd member" : "an API server";
        var reason = step.definition().runOnce()
                ? "remove \"run_once\", which limits the step to one host"
                : step.definition().when().isPresent()
                        ? "check the hosts and the condition of the step"
                        : "run the step on the entire "
                                + (isMember ? ControlPlaneGroups.ETCD : ControlPlaneGroups.CONTROL_PLANE)
                                + " group, and do not use --limit";
        return LintFinding.of(
                rule,
                step,
                step.hostsPosition(),
                "the \"" + step.type() + "\" step does not run on " + String.join(", ", hosts)
                        + (scope.knowsHosts() ? ", where " + component + " is running" : ""),
                reason);
    }

    /** Formats the offending hosts as a message suffix, or returns an empty string if their names are unknown. */
    private String formatHosts(HostStateFlag effect, Set<String> hosts) {
        var known = scope.knowsHosts() && ControlPlaneFlag.scopeOf(effect) != HostScope.CLUSTER
                ? hosts.stream()
                        .filter(host -> !host.equals(ControlPlaneLintScope.UNKNOWN_HOST))
                        .toList()
                : List.<String>of();
        return known.isEmpty() ? "" : ": " + String.join(", ", known);
    }

    /**
     * Returns a hint for a step that runs before its precondition is met.
     *
     * @param later a later step that would satisfy the precondition
     * @param clearedBy an earlier step that invalidated the precondition
     */
    private String buildHintForStep(
            LintTargetStep step,
            Precondition precondition,
            Optional<LintTargetStep> later,
            Optional<LintTargetStep> clearedBy) {
        if (later.isPresent()) {
            return "move " + later.get().formatReference(step) + " before this step";
        }
        var types = describeStepTypesThatSatisfyPrecondition(precondition);
        if (clearedBy.isPresent() && precondition.holds()) {
            return clearedBy.get().formatReference(step) + " undoes this precondition"
                    + (types.isEmpty() ? "" : "; add " + types + " after that step");
        }
        return types.isEmpty() ? "" : "add " + types + " before this step";
    }

    /**
     * Lists the step types that satisfy a precondition when they are used with default parameters. Some preconditions
     * apply only after a certain change, such as a restore. In that case, step types that also require that change are
     * preferred.
     */
    private String describeStepTypesThatSatisfyPrecondition(Precondition precondition) {
        var names = new ArrayList<String>();
        var preferred = new ArrayList<String>();
        for (StepType<?> type : catalog.types()) {
            var effects = type.declarePreAndPostconditions(NO_PARAMETERS);
            if ((precondition.holds() ? effects.sets() : effects.clears()).contains(precondition.effect())) {
                names.add(type.name());
                if (precondition.onlyAfter().isPresent()
                        && effects.needs()
                                .contains(
                                        Precondition.of(precondition.onlyAfter().get()))) {
                    preferred.add(type.name());
                }
            }
        }
        return names.isEmpty()
                ? ""
                : "a step of type \"" + String.join("\" or \"", preferred.isEmpty() ? names : preferred) + "\"";
    }
}
