package dev.runbook.engine.runtime.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How the commands without an undo affect a rollback.
 *
 * @param stopStep the index of the step whose command stops the rollback. That step and all earlier steps stay in place.
 * @param commands the commands that the rollback passes or stops at, in the order of their steps
 * @param notes what the undo actions have reported, such as a directory that stays. Each note starts with its host.
 */
public record RollbackScope(Optional<Integer> stopStep, List<Command> commands, List<String> notes) {
    /** A command without an undo that has started on a host, in the step with the given index. */
    public record Command(int step, String host, Verdict verdict) {}

    /** What is known about the effect of a command. */
    public enum Verdict {
        CHANGED,
        UNKNOWN,
        FAILED,
        DECLARED_UNCHANGED;

        public boolean isChange() {
            return this == CHANGED || this == UNKNOWN;
        }
    }

    public RollbackScope {
        commands = List.copyOf(commands);
        notes = List.copyOf(notes);
    }

    RollbackScope withNote(String host, String text) {
        var all = new ArrayList<>(notes);
        text.lines().forEach(line -> all.add(host + ": " + line));
        return new RollbackScope(stopStep, commands, all);
    }
}
