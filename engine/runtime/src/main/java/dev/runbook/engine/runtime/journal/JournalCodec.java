package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.engine.formats.json.JsonErrorFormatter;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.engine.formats.json.StoredNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Encodes each event as one line that consists of a checksum, a space and JSON. A wrong checksum on the last line
 * indicates a torn write caused by a crash.
 */
public final class JournalCodec {
    private static final JsonMapper MAPPER = JsonRecordMapper.createMapper();

    static {
        StoredNames.register(WithheldAction.class);
        StoredNames.register(RevertPathAction.class);
        StoredNames.register(MarkRevertedAction.class);
    }

    private JournalCodec() {}

    /** Returns an action as one line of JSON, exactly as a journal stores it. */
    public static String formatAction(Action action) {
        return MAPPER.writeValueAsString(action);
    }

    /** Returns why an action or one of its undo actions would not be read back from a journal as it was written. */
    public static Optional<String> findStorageProblem(Action action) {
        var all = new ArrayList<>(List.of(action));
        all.addAll(action.listUndoActions());
        for (var each : all) {
            var type = each.getClass().getName();
            try {
                if (!MAPPER.readValue(formatAction(each), Action.class).equals(each)) {
                    return Optional.of(type + " is not equal to itself after it was stored and read");
                }
            } catch (InvalidTypeIdException e) {
                return Optional.of(e.getTypeId() + " is missing in Plugin.storedTypes()");
            } catch (JacksonException | IllegalArgumentException e) {
                return Optional.of(type + " cannot be stored: "
                        + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            }
        }
        return Optional.empty();
    }

    static String encodeRecord(RunEvent event) {
        return withChecksum(MAPPER.writeValueAsString(event));
    }

    /** Returns a section of a {@link HostPlanFile} as one line of JSON. */
    static String encodeValue(Object value) {
        return MAPPER.writeValueAsString(value);
    }

    static <T> T decodeValue(String json, Class<T> type) throws IOException {
        try {
            return Optional.ofNullable(MAPPER.readValue(json, type))
                    .orElseThrow(() -> new IOException("a section of the plan file is empty"));
        } catch (InvalidTypeIdException e) {
            throw UnsupportedJournalException.forUnknownRecord(2, "unknown kind " + e.getTypeId());
        } catch (JacksonException e) {
            throw new IOException("the plan file is corrupt: " + JsonErrorFormatter.formatErrorMessage(e), e);
        }
    }

    static String withChecksum(String json) {
        return computeChecksum(json) + " " + json + "\n";
    }

    /**
     * Decodes one journal line, given without its line terminator.
     *
     * @param number the number of the line, starting at 1
     * @throws CorruptLineException if the checksum is wrong
     * @throws UnsupportedJournalException if the line is intact but was written by another version of runbook
     */
    static RunEvent decodeRecord(int number, String line) throws CorruptLineException, UnsupportedJournalException {
        int separator = line.indexOf(' ');
        if (separator != 8 || !computeChecksum(line.substring(9)).equals(line.substring(0, 8))) {
            throw new CorruptLineException("checksum mismatch");
        }
        var json = line.substring(9);
        try {
            if (number == 1) {
                requireCurrentFormat(MAPPER.readTree(json));
            }
            return MAPPER.readValue(json, RunEvent.class);
        } catch (InvalidTypeIdException e) {
            throw UnsupportedJournalException.forUnknownRecord(number, "unknown kind " + e.getTypeId());
        } catch (JacksonException e) {
            throw UnsupportedJournalException.forUnknownRecord(number, JsonErrorFormatter.formatErrorMessage(e));
        }
    }

    /** Checks the format number before any stored name is interpreted, because the names depend on the format. */
    private static void requireCurrentFormat(JsonNode first) throws UnsupportedJournalException {
        if (first.has("epoch") && !first.has("format")) {
            throw UnsupportedJournalException.forUnknownRecord(1, "no format number");
        }
        int format = first.path("format").asInt(RunEvent.FORMAT);
        if (format != RunEvent.FORMAT) {
            throw UnsupportedJournalException.forFormat(format);
        }
    }

    private static String computeChecksum(String json) {
        var crc = new CRC32C();
        var bytes = json.getBytes(StandardCharsets.UTF_8);
        crc.update(bytes, 0, bytes.length);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /** Thrown when a journal line fails its checksum. */
    static final class CorruptLineException extends Exception {
        CorruptLineException(String message) {
            super(message);
        }
    }
}
