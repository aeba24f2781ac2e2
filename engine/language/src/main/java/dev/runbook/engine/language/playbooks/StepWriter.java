package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepBlock;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Collects what each host does for a task, and joins the work of different hosts into common steps. */
final class StepWriter {
    /** The part of a step that all of its hosts share. */
    record Kind(
            StepType<?> type, Optional<String> delegate, boolean continuesAfterFailure, Optional<Duration> timeout) {}

    /** One step on one host. */
    record Entry(Kind kind, String name, Record parameters, HostTask task) {}

    private final List<Step> steps = new ArrayList<>();
    private final Map<String, List<Entry>> pending = new LinkedHashMap<>();
    private int nextIndex;
    private OptionalInt insertion = OptionalInt.empty();

    /** The step of the runbook that is being expanded, with the hosts and blocks of the current batch. */
    private Step template;

    StepWriter(Step first, int nextIndex) {
        this.template = first;
        this.nextIndex = nextIndex;
    }

    List<Step> steps() {
        return steps;
    }

    void setTemplate(Step step) {
        template = step;
    }

    /** Makes the following steps run on the given hosts, as one batch of a rolling update if {@code batchSize} is present. */
    void beginBatch(HostPattern hosts, OptionalInt batchSize, SourcePosition position) {
        var blocks = batchSize.isPresent()
                ? List.of(new StepBlock(nextIndex, hosts, batchSize, position))
                : List.<StepBlock>of();
        template = createStep(
                template.name(),
                hosts,
                blocks,
                new Kind(ActionStep.CHECK, Optional.empty(), false, Optional.empty()),
                Map.of(),
                template.call());
    }

    void add(String host, Entry entry) {
        var entries = pending.computeIfAbsent(host, _ -> new ArrayList<>());
        entries.add(insertion.orElse(entries.size()), entry);
        insertion = OptionalInt.empty();
    }

    /** Returns the number of entries that a host has for the current task. */
    int count(String host) {
        return pending.getOrDefault(host, List.of()).size();
    }

    /** Puts the next entry at an earlier position among the entries of its host. */
    void insertAt(int position) {
        insertion = OptionalInt.of(position);
    }

    /** Turns the collected entries into steps at the position of {@code key}. Each host keeps its order. */
    void flush(Scalar key) {
        while (!pending.isEmpty()) {
            var first = pending.values().iterator().next().getFirst();
            var tasks = new HashMap<String, HostTask>();
            var parameters = new HashMap<String, Record>();
            pending.forEach((host, entries) -> {
                if (entries.getFirst().kind().equals(first.kind())) {
                    tasks.put(host, entries.getFirst().task());
                    parameters.put(host, entries.removeFirst().parameters());
                }
            });
            pending.values().removeIf(List::isEmpty);
            var call = StepInvocation.ofValues(first.kind().type(), parameters, key);
            steps.add(createStep(first.name(), template.hosts(), template.blocks(), first.kind(), tasks, call));
        }
    }

    private Step createStep(
            String name,
            HostPattern hosts,
            List<StepBlock> blocks,
            Kind kind,
            Map<String, HostTask> tasks,
            StepInvocation<?> call) {
        return new Step(
                nextIndex++,
                name,
                Optional.empty(),
                hosts,
                kind.delegate().flatMap(new HostPatternParser(_ -> {})::parseArgument),
                Optional.of(new StepWhenCondition.TaskCondition(tasks)),
                kind.timeout(),
                false,
                false,
                Set.of("always"),
                kind.continuesAfterFailure() ? Step.FailurePolicy.CONTINUE : template.onFailure(),
                template.suppressions(),
                call,
                blocks,
                call.position(),
                Optional.empty());
    }
}
