package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.SourcePosition;
import java.util.List;

/** A part of a play after its static imports have been read. */
sealed interface PlayNode {
    record Single(Task task) implements PlayNode {}

    record Block(SourcePosition position, List<PlayNode> tasks, List<PlayNode> rescue, List<PlayNode> always)
            implements PlayNode {
        Block(SourcePosition position, List<PlayNode> tasks) {
            this(position, tasks, List.of(), List.of());
        }
    }

    record RoleRun(Role role, List<PlayNode> dependencies, List<PlayNode> tasks) implements PlayNode {}
}
