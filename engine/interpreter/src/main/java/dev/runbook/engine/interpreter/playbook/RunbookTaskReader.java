package dev.runbook.engine.interpreter.playbook;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.interpreter.model.PlayNode;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.StepWhenCondition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** Turns the steps of a runbook into the tasks of a play. Methods throw a JinjaException. */
public record RunbookTaskReader(PlayReader reader, RunbookLoadResult.LoadedRunbook loaded) {
    public List<PlayNode> read(List<RunbookPlay.Node> nodes, Task parent) {
        var tasks = new ArrayList<PlayNode>();
        for (var node : nodes) {
            switch (node) {
                case RunbookPlay.Single step ->
                    reader.stages()
                            .problems()
                            .reportFailures(
                                    step.keys(),
                                    () -> tasks.add(new PlayNode.RunbookStep(
                                            step,
                                            reader.readTask(parent.createChild(createKeys(step))
                                                    .withSource(step)))));
                case RunbookPlay.Block block -> {
                    var inside = parent.createChild(markTemplates(block.keys()));
                    var sections = new PlayNode.Block(
                            block.keys().position(),
                            read(block.tasks(), inside),
                            read(block.rescue(), inside),
                            read(block.always(), inside));
                    tasks.add(
                            block.block().serial().isPresent()
                                    ? new PlayNode.Batches(block.block(), sections)
                                    : sections);
                }
            }
        }
        return tasks;
    }

    /** Adds the keys that the loader has resolved or inherited to those that it has left to the interpreter. */
    private Mapping createKeys(RunbookPlay.Single source) {
        var step = source.step();
        var entries = new ArrayList<>(markTemplates(source.keys()).entries());
        var text = entries.getFirst().key();
        var resolved = new LinkedHashMap<String, YamlValue>();
        if (source.isTyped() || !step.name().equals(step.call().type().name())) {
            resolved.put("name", text.withText(step.name()));
        }
        resolved.put(
                "tags",
                new Sequence(
                        step.position(),
                        step.tags().stream().<YamlValue>map(text::withText).toList()));
        var conditions = new ArrayList<YamlValue>();
        for (var part : step.when().map(StepWhenCondition::listParts).orElse(List.of())) {
            conditions.add(
                    part instanceof StepWhenCondition.ExpressionCondition condition
                            ? condition.expression().scalar()
                            : text.withText(part.text()));
        }
        resolved.put("when", new Sequence(step.position(), conditions));
        if (step.runOnce()) {
            resolved.put("run_once", text.withText("true"));
        }
        // A checkpoint applies to the whole run, so it ignores a delegate that it inherits from its block.
        if (!step.call().type().hasRole(StepExecutionRole.CHECKPOINT)) {
            loaded.findDelegateHost(step).ifPresent(host -> resolved.put("delegate_to", text.withText(host.name())));
        }
        source.keys().keys().forEach(resolved::remove);
        resolved.forEach((key, value) -> entries.add(new MappingEntry(text.withText(key), value)));
        return new Mapping(source.keys().position(), entries);
    }

    /** Unlike the YAML of a playbook, that of a runbook does not mark its templates. */
    private static Mapping markTemplates(Mapping mapping) {
        return (Mapping) mapping.mapScalars(Scalar::markIfTemplate);
    }
}
