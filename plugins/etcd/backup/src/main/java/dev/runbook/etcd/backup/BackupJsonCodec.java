package dev.runbook.etcd.backup;

import dev.runbook.engine.formats.json.JsonErrorFormatter;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes the JSON of backup manifests and check results. Unknown fields are ignored, and unknown format
 * versions are rejected.
 */
public final class BackupJsonCodec {
    private static final JsonMapper MAPPER = JsonRecordMapper.createStrictMapper()
            .rebuild()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private BackupJsonCodec() {}

    /** Thrown when JSON data is not a backup manifest or check result that this version of runbook can read. */
    public static final class UnreadableJsonException extends Exception {
        private UnreadableJsonException(String message) {
            super(message);
        }
    }

    public static byte[] write(BackupManifest manifest) {
        return MAPPER.writeValueAsBytes(manifest);
    }

    public static byte[] write(BackupCheckResult check) {
        return MAPPER.writeValueAsBytes(check);
    }

    public static String write(LossReport report) {
        return MAPPER.writeValueAsString(report);
    }

    public static LossReport parseLossReport(String json) {
        return MAPPER.readValue(json, LossReport.class);
    }

    public static BackupManifest parseManifest(byte[] json) throws UnreadableJsonException {
        return parseVersionedJson(json, BackupManifest.class, BackupManifest.FORMAT);
    }

    public static BackupCheckResult parseCheckResult(byte[] json) throws UnreadableJsonException {
        return parseVersionedJson(json, BackupCheckResult.class, BackupCheckResult.FORMAT);
    }

    private static <T> T parseVersionedJson(byte[] json, Class<T> type, int maxFormat) throws UnreadableJsonException {
        try {
            var tree = MAPPER.readTree(json);
            int format = tree.path("format").asInt(0);
            if (format > maxFormat) {
                throw new UnreadableJsonException("format " + format
                        + " requires a newer version of runbook; this version supports formats up to " + maxFormat);
            }
            return MAPPER.treeToValue(tree, type);
        } catch (JacksonException e) {
            throw new UnreadableJsonException(JsonErrorFormatter.formatErrorMessage(e));
        }
    }
}
