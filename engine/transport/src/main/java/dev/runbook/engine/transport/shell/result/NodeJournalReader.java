package dev.runbook.engine.transport.shell.result;

import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeJournalEntry;
import dev.runbook.engine.transport.NodeLockRequest;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Parses the output of journal.sh. A malformed line is an error, because the line might hold a critical record. */
public final class NodeJournalReader {
    private final Map<String, String> fields = new HashMap<>();
    private final List<NodeJournalEntry> records = new ArrayList<>();
    private final Map<Long, Integer> programs = new HashMap<>();

    private NodeJournalReader() {}

    /**
     * Parses the complete output of journal.sh.
     *
     * @throws IllegalArgumentException if a line is malformed. The message quotes the line.
     */
    public static NodeJournal parse(String text) {
        var journals = new NodeJournalReader();
        text.lines().forEach(journals::parseLine);
        return journals.buildJournal();
    }

    private void parseLine(String line) {
        try {
            var words = line.split(" ", 3);
            switch (words[0]) {
                case "record" -> parseRecord(Long.parseLong(words[1]), words[2]);
                case "program" -> programs.put(Long.parseLong(words[1]), Integer.parseInt(words[2]));
                default -> fields.put(words[0], line.substring(line.indexOf(' ') + 1));
            }
        } catch (ArrayIndexOutOfBoundsException | NumberFormatException e) {
            throw new IllegalArgumentException("malformed line in the host's journal: " + line, e);
        }
    }

    /** Parses a journal record such as {@code done 3, started 4 file.move} or {@code note commit}. */
    private void parseRecord(long epoch, String items) {
        if (items.startsWith("note ")) {
            records.add(
                    new NodeJournalEntry(epoch, NodeJournalEntry.EntryType.NOTE, 0, items.substring("note ".length())));
            return;
        }
        for (var item : items.split(",", -1)) {
            var words = item.strip().split(" ", -1);
            if (!words[0].isEmpty()) {
                records.add(new NodeJournalEntry(
                        epoch,
                        NodeJournalEntry.EntryType.valueOf(words[0].toUpperCase(Locale.ROOT)),
                        Long.parseLong(words[1]),
                        ""));
            }
        }
    }

    private NodeJournal buildJournal() {
        var running = fields.get("running");
        return new NodeJournal(
                parseLockHolder(),
                fields.containsKey("connected"),
                fields.containsKey("rebooted"),
                fields.containsKey("reboot-pending"),
                records,
                running == null || running.equals("-")
                        ? OptionalLong.empty()
                        : OptionalLong.of(Long.parseLong(running)),
                programs);
    }

    private Optional<NodeLockRequest> parseLockHolder() {
        return fields.containsKey("holder")
                ? Optional.of(
                        parseLockHolder(getField("holder"), getField("epoch"), getField("owner"), getField("since")))
                : Optional.empty();
    }

    private String getField(String name) {
        return fields.getOrDefault(name, "");
    }

    public static NodeLockRequest parseLockHolder(String run, String epoch, String owner, String since) {
        return new NodeLockRequest(run, Long.parseLong(epoch), owner, parseInstant(since));
    }

    /** Parses a timestamp leniently, so that a manually edited lock file still shows who holds the lock. */
    private static Instant parseInstant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            return Instant.EPOCH;
        }
    }
}
