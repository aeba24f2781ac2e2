package dev.runbook.engine.runtime.journal;

import dev.runbook.engine.language.catalog.Catalog;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of parsing a journal line by line.
 *
 * @param events the events on the intact lines
 * @param intactBytes the total length of the intact lines, which excludes a last line torn by a crash
 * @param corruption the number of the first invalid line and a description of the problem. A torn last line does not
 *     count as invalid.
 */
record JournalParseResult(List<RunEvent> events, long intactBytes, Optional<String> corruption) {
    JournalParseResult {
        events = List.copyOf(events);
    }

    static JournalParseResult parse(byte[] bytes) throws UnsupportedJournalException {
        var events = new ArrayList<RunEvent>();
        int begin = 0;
        for (int end = findLineEnd(bytes, begin); end >= 0; end = findLineEnd(bytes, begin)) {
            try {
                events.add(JournalCodec.decodeRecord(
                        events.size() + 1, new String(bytes, begin, end - begin, StandardCharsets.UTF_8)));
            } catch (UnsupportedJournalException e) {
                var missing = !events.isEmpty() && events.getFirst() instanceof RunEvent.RunBegan began
                        ? began.call().supplementaryPlanDataOrEmpty().listMissingPlugins(Catalog.installed())
                        : List.<String>of();
                throw missing.isEmpty() ? e : UnsupportedJournalException.forMissingPlugins(missing);
            } catch (JournalCodec.CorruptLineException e) {
                boolean last = end + 1 == bytes.length;
                return new JournalParseResult(
                        events,
                        begin,
                        last
                                ? Optional.empty()
                                : Optional.of((events.size() + 1) + ": corrupt journal line: " + e.getMessage()));
            }
            begin = end + 1;
        }
        // An event is complete only with its line terminator, which is written last.
        return new JournalParseResult(events, begin, Optional.empty());
    }

    private static int findLineEnd(byte[] bytes, int from) {
        for (int index = from; index < bytes.length; index++) {
            if (bytes[index] == '\n') {
                return index;
            }
        }
        return -1;
    }
}
