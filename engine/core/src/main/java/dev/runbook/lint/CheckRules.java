package dev.runbook.lint;

import dev.runbook.step.Effect;
import dev.runbook.step.Effect.Whose;
import dev.runbook.step.Effects.Nature;
import dev.runbook.step.Effects.Need;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Rules on the position of checks among the steps that change hosts. */
final class CheckRules {
    private final List<StepEffect> steps;
    private final Set<String> members;
    private final Consumer<Finding> findings;

    CheckRules(LintScope scope, Consumer<Finding> findings) {
        this.steps = scope.steps();
        this.members = scope.expected(Effect.VERIFIED);
        this.findings = findings;
    }

    void check() {
        irreversible();
        if (checkEnd()) {
            checkFinalWrite();
        }
    }

    private void irreversible() {
        var beforeCommit = steps.stream()
                .takeWhile(step -> !step.effects().sets().contains(Effect.COMMITTED))
                .toList();
        for (var step : beforeCommit) {
            if (step.effects().nature() != Nature.IRREVERSIBLE) {
                continue;
            }
            beforeCommit.stream()
                    .filter(later -> later.written().index() > step.written().index())
                    .filter(later -> later.effects().nature() == Nature.CHECKS)
                    .reduce((first, second) -> second)
                    .ifPresent(check -> findings.accept(Finding.of(
                            Rule.IRREVERSIBLE_BEFORE_CHECK,
                            step,
                            step.position(),
                            "this cannot be undone, and " + check.reference() + " can still fail",
                            "move it after that one, or after the commit")));
        }
    }

    /** Reports a runbook that stops, starts or switches parts of the control plane and checks nothing afterwards. */
    private boolean checkEnd() {
        if (steps.stream().noneMatch(step -> step.changes(Whose.MEMBERS) || step.changes(Whose.API_SERVERS))) {
            return true;
        }
        var unchecked = steps.stream()
                .filter(step -> step.effects().nature() == Nature.CHANGES
                        || step.effects().nature() == Nature.IRREVERSIBLE)
                .reduce((first, second) -> second)
                .filter(last -> steps.stream()
                        .noneMatch(
                                step -> step.written().index() > last.written().index()
                                        && step.effects().nature() == Nature.CHECKS));
        unchecked.ifPresent(last -> findings.accept(Finding.of(
                Rule.UNPROVEN_END,
                last,
                last.position(),
                "no step checks the result of " + last.type() + ", the last step that changes hosts",
                "end with a check of the API or of the service that was started last")));
        return unchecked.isEmpty();
    }

    /** Reports a runbook that changes the control plane and does not verify a write on a member afterwards. */
    private void checkFinalWrite() {
        boolean restores = steps.stream().anyMatch(step -> step.effects().sets().contains(Effect.NEW_DATA));
        // Restored data is first written to after the commit.
        steps.stream()
                .filter(step -> changesControlPlane(step)
                        || (restores && step.effects().sets().contains(Effect.COMMITTED)))
                .reduce((first, second) -> second)
                .filter(last -> steps.stream()
                        .noneMatch(
                                step -> step.written().index() >= last.written().index() && verifiesWrites(step)))
                .ifPresent(last -> findings.accept(Finding.of(
                        Rule.WRITES_NOT_VERIFIED,
                        last,
                        last.position(),
                        "no step verifies that etcd accepts writes after " + last.type(),
                        "end with `verify: {etcd: false, writes: true}` on the hosts of the members")));
    }

    /** Returns whether the step stops, starts or restarts a member or an API server, or changes the member list. */
    private static boolean changesControlPlane(StepEffect step) {
        var effects = step.effects();
        return (effects.nature() == Nature.CHANGES || effects.nature() == Nature.IRREVERSIBLE)
                && Stream.concat(
                                effects.touched().stream(),
                                effects.needs().stream().map(Need::effect))
                        .anyMatch(effect -> effect == Effect.MEMBER_STOPPED || effect == Effect.API_STOPPED);
    }

    private boolean verifiesWrites(StepEffect step) {
        return step.effects().sets().contains(Effect.WRITES_VERIFIED)
                && (members.contains(LintScope.UNNAMED) || !Collections.disjoint(step.hosts(), members));
    }
}
