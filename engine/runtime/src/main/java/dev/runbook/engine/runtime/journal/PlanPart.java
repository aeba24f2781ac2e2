package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.engine.runtime.journal.RunEvent.FileEdit;
import dev.runbook.engine.runtime.journal.RunEvent.PlanReview;
import dev.runbook.engine.runtime.journal.RunEvent.RunBegan;
import dev.runbook.engine.runtime.journal.RunEvent.RunInvocation;
import dev.runbook.engine.runtime.journal.RunEvent.RunPlanned;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of a plan that belongs to one host. A plan consists of its parts and of an outline,
 * which every host may know. A field of a plan is stored on the hosts only if this class copies it.
 */
record PlanPart(List<StepContent> steps, PlanReview review, SupplementaryPlanData supplement) {
    /** The content of a step. Its name may contain values, such as the item of a loop. */
    record StepContent(int index, String name, Map<String, List<Action>> actions) {
        StepContent {
            actions = new TreeMap<>(actions);
        }
    }

    private static final PlanReview NO_REVIEW = new PlanReview(List.of(), List.of());

    PlanPart {
        steps = List.copyOf(steps);
        Objects.requireNonNull(review);
        Objects.requireNonNull(supplement);
    }

    /** Returns the part of one host. */
    static PlanPart ofHost(SupplementaryPlanData supplement, RunPlanned planned, String host) {
        var steps = planned.plan().steps().stream()
                .filter(step -> takesPart(host, step))
                .map(step -> new StepContent(step.index(), step.name(), Map.of(host, step.actionsOn(host))))
                .toList();
        var edits = planned.review().orElse(NO_REVIEW).edits().stream()
                .filter(edit -> edit.host().equals(host))
                .toList();
        return new PlanPart(steps, new PlanReview(edits, List.of()), selectSupplement(supplement, steps, host));
    }

    /** A commit and a checkpoint apply to their hosts without any action. */
    private static boolean takesPart(String host, RunPlan.Step step) {
        if (step.commits() || step.isCheckpoint()) {
            return step.actions().containsKey(host);
        }
        return !step.actionsOn(host).isEmpty();
    }

    private static SupplementaryPlanData selectSupplement(
            SupplementaryPlanData all, List<StepContent> steps, String host) {
        var matched = selectKeys(all.matchedSecrets().orElse(Map.of()), host::equals);
        var secrets = Stream.concat(
                        steps.stream()
                                .flatMap(step -> step.actions().values().stream())
                                .flatMap(List::stream)
                                .flatMap(Action::streamSecretNames),
                        matched.values().stream().flatMap(List::stream))
                .collect(Collectors.toSet());
        return new SupplementaryPlanData(
                List.of(),
                all.probes().stream().filter(probe -> probe.host().equals(host)).toList(),
                selectKeys(all.secretChecks(), secrets::contains),
                Optional.empty(),
                matched.isEmpty() ? Optional.empty() : Optional.of(matched),
                Optional.empty());
    }

    private static <V> Map<String, V> selectKeys(Map<String, V> map, Predicate<String> isSelected) {
        var selected = new TreeMap<>(map);
        selected.keySet().removeIf(isSelected.negate());
        return selected;
    }

    /** Returns the start event without the values of the inputs and the content of the supplementary data. */
    static RunBegan outline(RunBegan began) {
        var call = began.call();
        var supplement = call.supplementaryPlanDataOrEmpty();
        return began.withCall(new RunInvocation(
                call.runbookFile(),
                call.inventories(),
                selectKeys(call.inputs(), RunInvocation.OPTIONS::contains),
                call.artifacts(),
                call.runbookSha256(),
                call.includedSha256(),
                Optional.empty(),
                Optional.of(new SupplementaryPlanData(
                        omitFinallyActions(supplement),
                        List.of(),
                        Map.of(),
                        supplement.plugins(),
                        Optional.empty(),
                        supplement.hosts())),
                call.overriddenInputs()));
    }

    private static List<SupplementaryPlanData.FinallyAction> omitFinallyActions(SupplementaryPlanData supplement) {
        return supplement.finalActions().stream()
                .map(each -> new SupplementaryPlanData.FinallyAction(
                        each.step(), each.outcome(), WithheldAction.OMITTED_FINALLY_ACTION))
                .toList();
    }

    /**
     * Returns the order and the properties of the steps and actions, without their content. A step that acts on the
     * controller or asks a question keeps its name, so that a takeover can tell the operator what it omits or asks.
     */
    static RunPlanned outline(RunPlanned planned, Set<String> storingHosts) {
        var steps = new ArrayList<RunPlan.Step>();
        for (var step : planned.plan().steps()) {
            var name = step.question().isPresent() ? step.name() : step.type();
            var actions = new TreeMap<String, List<Action>>();
            for (var host : step.actions().keySet()) {
                var own = step.actionsOn(host);
                if (storingHosts.contains(host) || own.isEmpty()) {
                    actions.put(host, own.stream().map(WithheldAction::of).toList());
                } else {
                    actions.put(host, own.stream().map(WithheldAction::omit).toList());
                    name = step.name();
                }
            }
            var question = step.question()
                    .map(prompt -> new ConfirmationPrompt(
                            "The question of " + step.describePosition() + " is not available. See the runbook.",
                            prompt.limit()));
            steps.add(step.withContent(name, actions, question));
        }
        return new RunPlanned(planned.at(), planned.plan().withSteps(steps), Optional.empty());
    }

    /** Adds parts to the outline of a start event. */
    static RunBegan merge(RunBegan outline, Collection<PlanPart> parts) {
        // Root on a host can forge the outline, and must not be able to run a command on the controller.
        var finalActions = omitFinallyActions(outline.call().supplementaryPlanDataOrEmpty());
        var probes = new ArrayList<SupplementaryPlanData.RecordedProbeResult>();
        var checks = new HashMap<String, String>();
        var matched = new TreeMap<String, List<String>>();
        var call = outline.call();
        for (var part : parts) {
            probes.addAll(part.supplement.probes());
            checks.putAll(part.supplement.secretChecks());
            part.supplement.matchedSecrets().ifPresent(matched::putAll);
        }
        return outline.withCall(call.withSupplementaryPlanData(new SupplementaryPlanData(
                finalActions,
                probes,
                checks,
                call.supplementaryPlanDataOrEmpty().plugins(),
                matched.isEmpty() ? Optional.empty() : Optional.of(matched),
                call.supplementaryPlanDataOrEmpty().hosts())));
    }

    /** Adds parts to the outline of a plan. */
    static RunPlanned merge(RunPlanned outline, Collection<PlanPart> parts, RunEvent.MissingPlanParts missing) {
        var contents =
                parts.stream().flatMap(part -> part.steps.stream()).collect(Collectors.groupingBy(StepContent::index));
        var steps = new ArrayList<RunPlan.Step>();
        for (var step : outline.plan().steps()) {
            var name = step.name();
            var actions = new TreeMap<>(step.actions());
            for (var content : contents.getOrDefault(step.index(), List.of())) {
                name = content.name();
                actions.putAll(content.actions());
            }
            steps.add(step.withContent(name, actions, step.question()));
        }
        var review = new PlanReview(
                parts.stream()
                        .flatMap(part -> part.review.edits().stream())
                        .sorted(Comparator.comparingInt(FileEdit::step))
                        .toList(),
                List.of());
        return new RunPlanned(outline.at(), outline.plan().withSteps(steps), Optional.of(review), Optional.of(missing));
    }
}
