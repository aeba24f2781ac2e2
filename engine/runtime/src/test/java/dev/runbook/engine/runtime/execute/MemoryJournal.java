package dev.runbook.engine.runtime.execute;

import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.journal.RunState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An in-memory journal that uses the journal file format but avoids disk I/O. The plan is not encoded, because crash
 * tests journal the same plan thousands of times. They check its stored form once, in their reference run.
 */
public final class MemoryJournal implements RunJournal {
    private final StringBuilder text = new StringBuilder();
    private final SortedMap<Integer, RunEvent> plansByPosition = new TreeMap<>();
    private int size;

    @Override
    public void append(RunEvent event) {
        if (event instanceof RunEvent.RunPlanned) {
            plansByPosition.put(size, event);
        } else {
            text.append(JournalFile.serializeEvent(List.of(event)));
        }
        size++;
    }

    /** Returns the run state that another controller would read from this journal. */
    public RunState state() throws IOException {
        var events = new ArrayList<>(JournalFile.parseEvents(text.toString()));
        plansByPosition.forEach(events::add);
        return JournalFile.replayEvents(events);
    }
}
