package dev.runbook.etcd.cluster.lint;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.engine.language.lint.LintFinding;
import dev.runbook.engine.language.lint.LintTargetStep;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag.HostScope;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lint rules for the position of verification steps relative to the steps that change hosts. */
final class VerificationLintRules {
    private final List<LintTargetStep> steps;
    private final Set<String> members;
    private final Consumer<LintFinding> findings;

    VerificationLintRules(ControlPlaneLintScope scope, Consumer<LintFinding> findings) {
        this.steps = scope.steps();
        this.members = scope.expectedHosts(ControlPlaneFlag.VERIFIED);
        this.findings = findings;
    }

    void check() {

        if (checkEndsWithVerification()) {
            checkEndsWithWriteVerification();
        }
    }

    /**
     * Reports a runbook that stops, starts or reconfigures control plane components without verifying them afterwards.
     * Returns false if it reports a violation.
     */
    private boolean checkEndsWithVerification() {
        if (steps.stream()
                .noneMatch(step -> ControlPlaneLintScope.changesComponent(step, HostScope.MEMBERS)
                        || ControlPlaneLintScope.changesComponent(step, HostScope.API_SERVERS))) {
            return true;
        }
        var unchecked = steps.stream()
                .filter(step -> step.effects().nature() == StepCategory.CHANGES
                        || step.effects().nature() == StepCategory.IRREVERSIBLE)
                .reduce((first, second) -> second)
                .filter(last -> steps.stream()
                        .noneMatch(step ->
                                step.index() > last.index() && step.effects().nature() == StepCategory.CHECKS));
        unchecked.ifPresent(last -> findings.accept(LintFinding.of(
                ControlPlaneLintRules.NO_FINAL_CHECK,
                last,
                "no step checks the result of the \"" + last.type()
                        + "\" step, which is the last step that changes hosts",
                "end the runbook with a check of the API or of the last service that was started")));
        return unchecked.isEmpty();
    }

    /** Reports a runbook that changes the control plane without then verifying that etcd accepts writes. */
    private void checkEndsWithWriteVerification() {
        boolean restores = steps.stream().anyMatch(step -> step.effects().sets().contains(ControlPlaneFlag.NEW_DATA));
        // A restored cluster receives its first write after the commit step, so writes must be verified after that step
        // as well.
        steps.stream()
                .filter(step -> isStepThatChangesControlPlane(step)
                        || (restores && step.effects().sets().contains(HostStateFlag.COMMITTED)))
                .reduce((first, second) -> second)
                .filter(last ->
                        steps.stream().noneMatch(step -> step.index() >= last.index() && isWriteVerificationStep(step)))
                .ifPresent(last -> findings.accept(LintFinding.of(
                        ControlPlaneLintRules.WRITES_NOT_VERIFIED,
                        last,
                        "no step verifies that etcd accepts writes after the \"" + last.type() + "\" step",
                        "end the runbook with `verify: {etcd: false, writes: true}` on the etcd hosts")));
    }

    /** Returns whether the step stops, starts or restarts a member or an API server, or changes the member list. */
    private static boolean isStepThatChangesControlPlane(LintTargetStep step) {
        var effects = step.effects();
        return (effects.nature() == StepCategory.CHANGES || effects.nature() == StepCategory.IRREVERSIBLE)
                && Stream.concat(
                                effects.listStateFlagsSetOrCleared().stream(),
                                effects.needs().stream().map(Precondition::effect))
                        .anyMatch(effect ->
                                effect == ControlPlaneFlag.MEMBER_STOPPED || effect == ControlPlaneFlag.API_STOPPED);
    }

    private boolean isWriteVerificationStep(LintTargetStep step) {
        return step.effects().sets().contains(ControlPlaneFlag.WRITES_VERIFIED)
                && (members.contains(ControlPlaneLintScope.UNKNOWN_HOST)
                        || !Collections.disjoint(step.hosts(), members));
    }
}
