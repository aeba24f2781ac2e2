package dev.runbook.engine.language.lint;

import dev.runbook.api.model.Severity;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.EmptyHostSelectionErrors;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.lint.RunbookLintRule.RuleScope;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The lint rules that need no plugin. {@link LintFindingSuppressor} checks the two rules about {@code allow} entries. */
final class GeneralLintRules implements LintRuleSet {
    static final RunbookLintRule AFTER_COMMIT = new RunbookLintRule(
            "RB109",
            "after-commit",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a step that depends on rollback to recover from a failure, such as restore or switch-data, runs after the"
                    + " commit step",
            "A run cannot be rolled back after the `commit` step, so a failed step is not undone and requires manual"
                    + " intervention. Stop services and replace their data before"
                    + " the `commit` step, when a failure on any host still rolls back all hosts.");
    static final RunbookLintRule DUPLICATE_COMMIT = new RunbookLintRule(
            "RB110",
            "duplicate-commit",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "the runbook has more than one commit step",
            "A run has only one point of no return. A second `commit` step implies that a rollback is still possible"
                    + " when it is not. Keep only the `commit` step that follows the verification.");
    static final RunbookLintRule IRREVERSIBLE_BEFORE_CHECK = new RunbookLintRule(
            "RB112",
            "irreversible-before-check",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "an irreversible step runs before the last verification step",
            "When a check fails, the run should roll back. After an irreversible step, it stops instead, and leaves"
                    + " the hosts in an intermediate state. Run irreversible steps after the commit, or after"
                    + " the last check if the runbook has no commit. Alternatively, define an undo for the command.");
    static final RunbookLintRule NO_HOSTS_SELECTED = new RunbookLintRule(
            "RB205",
            "no-hosts-selected",
            Severity.ERROR,
            RuleScope.INVENTORY,
            "a required step does not select any host",
            "The run reports success although nothing was saved, restored, verified or fetched. For example, a nightly"
                    + " backup could succeed for months without producing a file. Each step that saves, restores,"
                    + " verifies or fetches must run on at least one host, unless a plugin treats its group as"
                    + " optional. If the step is not meant to run on"
                    + " any host, suppress this rule with an `allow` entry that states the reason.");
    static final RunbookLintRule UNUSED_ALLOW = new RunbookLintRule(
            "RB401",
            "unused-allow",
            Severity.WARNING,
            RuleScope.RUNBOOK,
            "an \"allow\" entry suppresses a rule that no step violates",
            "An unused `allow` entry could hide a future violation of the rule. Remove the entry.");
    static final RunbookLintRule UNKNOWN_RULE = new RunbookLintRule(
            "RB402",
            "unknown-rule",
            Severity.ERROR,
            RuleScope.RUNBOOK,
            "a suppressed lint rule does not exist",
            "The `allow` entry has no effect. Run `runbook validate --explain` to list the rules.");

    @Override
    public List<RunbookLintRule> rules() {
        return List.of(
                AFTER_COMMIT,
                DUPLICATE_COMMIT,
                IRREVERSIBLE_BEFORE_CHECK,
                NO_HOSTS_SELECTED,
                UNUSED_ALLOW,
                UNKNOWN_RULE);
    }

    @Override
    public void check(LintScope scope, Consumer<LintFinding> findings) {
        checkStepsAfterCommit(scope.steps(), findings);
        checkIrreversibleSteps(scope.steps(), findings);
        if (scope.knowsHosts()) {
            scope.stepsWithoutHosts().stream()
                    .filter(step -> step.definition().call().type().hasRole(StepExecutionRole.MUST_RUN))
                    .forEach(step -> checkStepWithoutHosts(scope, step, findings));
        }
    }

    private static void checkStepsAfterCommit(List<LintTargetStep> steps, Consumer<LintFinding> findings) {
        LintTargetStep commit = null;
        for (var step : steps) {
            boolean commits = step.effects().sets().contains(HostStateFlag.COMMITTED);
            if (commit != null && step.effects().needs().contains(Precondition.requireFalse(HostStateFlag.COMMITTED))) {
                var reference = commit.formatReference(step);
                findings.accept(
                        commits
                                ? LintFinding.of(
                                        DUPLICATE_COMMIT,
                                        step,
                                        "duplicate commit: the run is already committed by " + reference,
                                        "remove one of the two commit steps")
                                : LintFinding.of(
                                        AFTER_COMMIT,
                                        step,
                                        step.type()
                                                + " runs after the commit, when the run can no longer be rolled back",
                                        "move this step before " + reference));
            }
            if (commits) {
                commit = step;
            }
        }
    }

    private static void checkIrreversibleSteps(List<LintTargetStep> steps, Consumer<LintFinding> findings) {
        var beforeCommit = steps.stream()
                .takeWhile(step -> !step.effects().sets().contains(HostStateFlag.COMMITTED))
                .toList();
        boolean hasOutageBegun = false;
        for (var step : beforeCommit) {
            var type = step.definition().call().type();
            hasOutageBegun |=
                    type.hasRole(StepExecutionRole.BEGINS_OUTAGE) || type.hasRole(StepExecutionRole.STOPS_MEMBERS);
            if (step.effects().nature() != StepCategory.IRREVERSIBLE) {
                continue;
            }
            // Outside an outage, the planner adds a checkpoint before the steps that change a cluster.
            boolean changesCluster = !hasOutageBegun
                    && beforeCommit.stream()
                            .anyMatch(later -> later.index() > step.index()
                                    && later.effects().nature() == StepCategory.CHANGES
                                    && StepSafeguards.worksOnCluster(later.definition()));
            beforeCommit.stream()
                    .filter(later -> later.index() > step.index())
                    .takeWhile(later -> !changesCluster || !StepSafeguards.worksOnCluster(later.definition()))
                    .takeWhile(later -> !later.definition().call().type().hasRole(StepExecutionRole.CHECKPOINT))
                    .filter(later -> later.definition().onFailure() == Step.FailurePolicy.ROLLBACK)
                    .filter(later -> later.effects().nature() == StepCategory.CHECKS)
                    .reduce((first, second) -> second)
                    .ifPresent(check -> findings.accept(LintFinding.of(
                            IRREVERSIBLE_BEFORE_CHECK,
                            step,
                            "this step cannot be undone, but " + check.formatReference(step)
                                    + " can still fail afterwards",
                            "move the irreversible step after " + check.formatReference(step)
                                    + " or after the commit step")));
        }
    }

    /** Reports a required step that runs on no host. */
    private static void checkStepWithoutHosts(LintScope scope, LintTargetStep step, Consumer<LintFinding> findings) {
        var loaded = scope.loaded();
        var hosts = loaded.selectHostsOf(step.definition());
        if (hosts.isEmpty()) {
            if (scope.catalog().extensions(LintRuleSet.class).stream()
                    .noneMatch(rules -> rules.canSelectNoHost(scope, step))) {
                findings.accept(LintFinding.of(
                        NO_HOSTS_SELECTED,
                        step,
                        step.hostsPosition(),
                        "step \"" + step.definition().name() + "\" does not run on any host: "
                                + EmptyHostSelectionErrors.describeReason(
                                        step.definition().hosts(), loaded.inventory(), loaded.limit()),
                        "specify hosts for the step. If the step is optional, suppress this lint rule with an"
                                + " \"allow\" entry"));
            }
        } else if (!dependsOnlyOnInputs(step)) {
            findings.accept(LintFinding.of(
                    NO_HOSTS_SELECTED,
                    step,
                    "step \"" + step.definition().name() + "\" does not run on any host: its condition is false on "
                            + hosts.stream().map(InventoryHost::name).collect(Collectors.joining(", ")),
                    "change the condition. If the step is optional, suppress this lint rule with an \"allow\" entry"));
        }
    }

    /**
     * Returns whether a step's condition depends only on runbook inputs. If so, the user chose to skip the step on all
     * hosts.
     */
    private static boolean dependsOnlyOnInputs(LintTargetStep step) {
        return step.definition().when().map(StepWhenCondition::references).orElse(Set.of()).stream()
                .allMatch(name -> name.startsWith("inputs."));
    }
}
