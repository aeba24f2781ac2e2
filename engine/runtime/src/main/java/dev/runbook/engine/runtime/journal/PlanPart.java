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
 * The content of a plan that belongs to one host, or to the controller. A plan consists of its parts and of an outline,
 * which every host may know. A field of a plan is stored on the hosts only if this class copies it.
 *
 * @param call the arguments of the run, which belong to the controller
 */
record PlanPart(
        List<StepContent> steps, PlanReview review, SupplementaryPlanData supplement, Optional<RunInvocation> call) {
    /** The content of a step. Its name may contain values, such as the item of a loop. */
    record StepContent(
            int index, String name, Map<String, List<Action>> actions, Optional<ConfirmationPrompt> question) {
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
    static PlanPart ofHost(RunBegan began, RunPlanned planned, String host) {
        var steps = planned.plan().steps().stream()
                .filter(step -> !step.actionsOn(host).isEmpty())
                .map(step -> new StepContent(
                        step.index(), step.name(), Map.of(host, step.actionsOn(host)), Optional.empty()))
                .toList();
        return new PlanPart(
                steps,
                new PlanReview(selectEdits(planned, host::equals), List.of()),
                selectSupplement(began, steps, host::equals, List.of()),
                Optional.empty());
    }

    /** Returns everything that belongs to none of the hosts that store a part. */
    static PlanPart ofController(RunBegan began, RunPlanned planned, Set<String> storingHosts) {
        Predicate<String> isOwn = host -> !storingHosts.contains(host);
        var steps = planned.plan().steps().stream()
                .map(step ->
                        new StepContent(step.index(), step.name(), selectKeys(step.actions(), isOwn), step.question()))
                .toList();
        return new PlanPart(
                steps,
                new PlanReview(
                        selectEdits(planned, isOwn),
                        planned.review().orElse(NO_REVIEW).warnings()),
                selectSupplement(
                        began,
                        steps,
                        isOwn,
                        began.call().supplementaryPlanDataOrEmpty().finalActions()),
                Optional.of(began.call().withSupplementaryPlanData(SupplementaryPlanData.NONE)));
    }

    private static List<FileEdit> selectEdits(RunPlanned planned, Predicate<String> isOwn) {
        return planned.review().orElse(NO_REVIEW).edits().stream()
                .filter(edit -> isOwn.test(edit.host()))
                .toList();
    }

    private static SupplementaryPlanData selectSupplement(
            RunBegan began,
            List<StepContent> steps,
            Predicate<String> isOwn,
            List<SupplementaryPlanData.FinallyAction> finalActions) {
        var all = began.call().supplementaryPlanDataOrEmpty();
        var matched = selectKeys(all.matchedSecrets().orElse(Map.of()), isOwn);
        var secrets = Stream.concat(
                        steps.stream()
                                .flatMap(step -> step.actions().values().stream())
                                .flatMap(List::stream)
                                .flatMap(Action::streamSecretNames),
                        matched.values().stream().flatMap(List::stream))
                .collect(Collectors.toSet());
        return new SupplementaryPlanData(
                finalActions,
                all.probes().stream().filter(probe -> isOwn.test(probe.host())).toList(),
                selectKeys(all.secretChecks(), secrets::contains),
                Optional.empty(),
                matched.isEmpty() ? Optional.empty() : Optional.of(matched));
    }

    private static <V> Map<String, V> selectKeys(Map<String, V> map, Predicate<String> isSelected) {
        var selected = new TreeMap<>(map);
        selected.keySet().removeIf(isSelected.negate());
        return selected;
    }

    /** Returns the start event without the inputs and the supplementary data. */
    static RunBegan outline(RunBegan began) {
        var call = began.call();
        return began.withCall(new RunInvocation(call.runbookFile(), call.inventories(), Map.of(), call.artifacts())
                .withSupplementaryPlanData(new SupplementaryPlanData(
                        List.of(),
                        List.of(),
                        Map.of(),
                        call.supplementaryPlanDataOrEmpty().plugins(),
                        Optional.empty())));
    }

    /** Returns the order and the properties of the steps and actions, without their content. */
    static RunPlanned outline(RunPlanned planned) {
        var steps = new ArrayList<RunPlan.Step>();
        for (var step : planned.plan().steps()) {
            var actions = new TreeMap<>(step.actions());
            actions.replaceAll(
                    (_, list) -> list.stream().map(WithheldAction::of).toList());
            var question = step.question()
                    .map(prompt -> new ConfirmationPrompt(
                            "The question of step " + (step.index() + 1) + " is not available. See the runbook.",
                            prompt.limit()));
            steps.add(step.withContent(step.type(), actions, question));
        }
        return new RunPlanned(planned.at(), new RunPlan(steps), Optional.empty());
    }

    /** Adds parts to the outline of a start event. */
    static RunBegan merge(RunBegan outline, Collection<PlanPart> parts) {
        var finalActions = new ArrayList<SupplementaryPlanData.FinallyAction>();
        var probes = new ArrayList<SupplementaryPlanData.RecordedProbeResult>();
        var checks = new HashMap<String, String>();
        var matched = new TreeMap<String, List<String>>();
        var call = outline.call();
        for (var part : parts) {
            finalActions.addAll(part.supplement.finalActions());
            probes.addAll(part.supplement.probes());
            checks.putAll(part.supplement.secretChecks());
            part.supplement.matchedSecrets().ifPresent(matched::putAll);
            call = part.call.orElse(call);
        }
        return outline.withCall(call.withSupplementaryPlanData(new SupplementaryPlanData(
                finalActions,
                probes,
                checks,
                outline.call().supplementaryPlanDataOrEmpty().plugins(),
                matched.isEmpty() ? Optional.empty() : Optional.of(matched))));
    }

    /** Adds parts to the outline of a plan. */
    static RunPlanned merge(
            RunPlanned outline, Collection<PlanPart> parts, Optional<RunEvent.MissingPlanParts> missing) {
        var contents =
                parts.stream().flatMap(part -> part.steps.stream()).collect(Collectors.groupingBy(StepContent::index));
        var steps = new ArrayList<RunPlan.Step>();
        for (var step : outline.plan().steps()) {
            var name = step.name();
            var actions = new TreeMap<>(step.actions());
            var question = step.question();
            for (var content : contents.getOrDefault(step.index(), List.of())) {
                name = content.name();
                actions.putAll(content.actions());
                question = content.question().isPresent() ? content.question() : question;
            }
            steps.add(step.withContent(name, actions, question));
        }
        var review = new PlanReview(
                parts.stream()
                        .flatMap(part -> part.review.edits().stream())
                        .sorted(Comparator.comparingInt(FileEdit::step))
                        .toList(),
                parts.stream().flatMap(part -> part.review.warnings().stream()).toList());
        return new RunPlanned(outline.at(), new RunPlan(steps), Optional.of(review), missing);
    }
}
