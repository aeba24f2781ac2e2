package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Collects the notes of a step's actions, so that hosts with the same note share its lines. */
final class ActionNotes {
    private record Line(int step, String host, String text) {}

    private final Set<Line> seen = new HashSet<>();
    private final Map<String, SortedSet<String>> hostsByNote = new LinkedHashMap<>();

    /** Omits a line that the step has had for the host, because the actions for the files of a tree share a note. */
    void add(RunEvent.ActionEnded ended) {
        if (ended.result() instanceof ActionResult.SuccessResult success) {
            var lines = success.note().stream()
                    .flatMap(String::lines)
                    .filter(text -> seen.add(new Line(ended.step(), ended.host(), text)))
                    .toList();
            if (!lines.isEmpty()) {
                hostsByNote
                        .computeIfAbsent(String.join("\n", lines), _ -> new TreeSet<>())
                        .add(ended.host());
            }
        }
    }

    /** Returns whether every collected note has come from the given host. */
    boolean areSharedBy(String host) {
        return hostsByNote.values().stream().allMatch(sources -> sources.contains(host));
    }

    /** Returns the lines of the collected notes, and forgets those notes. */
    List<String> take(OutputStyle style) {
        var lines = new ArrayList<String>();
        hostsByNote.forEach((note, hosts) -> note.lines()
                .forEach(text -> lines.add("        " + String.join(", ", hosts) + ": " + style.yellow(text))));
        hostsByNote.clear();
        return lines;
    }

    /** Lets steps that run again repeat their notes. */
    void allowRepetition() {
        seen.clear();
    }
}
