package dev.runbook.engine.interpreter.model;

import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import java.util.List;
import java.util.Optional;

/** The keywords with which a task declares a loop. */
public final class LoopSyntax {
    private static final List<String> CONTROLS =
            List.of("loop_var", "index_var", "label", "pause", "extended", "extended_allitems", "break_when");

    private LoopSyntax() {}

    public static Optional<MappingEntry> findEntry(Task task) {
        return task.own().entries().stream()
                .filter(entry -> isLoop(task, entry))
                .findFirst();
    }

    /** As in Ansible, {@code loop} without a value is no loop. */
    private static boolean isLoop(Task task, MappingEntry entry) {
        return (entry.name().equals("loop") && task.find("loop").isPresent())
                || entry.name().startsWith("with_");
    }

    /** Refuses the forms of a loop that Ansible rejects when it reads the task. */
    public static void check(Task task) {
        var loops = task.own().entries().stream()
                .filter(entry -> isLoop(task, entry))
                .toList();
        if (loops.size() > 1
                || (loops.size() == 1 && task.find(loops.getFirst().name()).isEmpty())) {
            throw Refusals.create("wrong-value", "a task can have only one loop, which needs a value", "")
                    .at(loops.getLast().key().position());
        }
        for (var entry : task.find("loop_control")
                .map(value -> Task.asMapping(value, "loop_control").entries())
                .orElse(List.of())) {
            if (!CONTROLS.contains(entry.name())) {
                throw Refusals.create(
                                "wrong-value",
                                "loop_control cannot have the key " + entry.name(),
                                SpellingSuggester.buildHint(entry.name(), CONTROLS))
                        .at(entry.key().position());
            }
        }
    }
}
