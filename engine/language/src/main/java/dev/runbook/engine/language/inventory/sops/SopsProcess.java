package dev.runbook.engine.language.inventory.sops;

import dev.runbook.engine.formats.io.LocalProgram;
import dev.runbook.engine.formats.io.SearchPath;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code sops} to decrypt one document. The document and its plaintext pass only through pipes. */
final class SopsProcess {
    // The exit statuses are defined in cmd/sops/codes/codes.go of SOPS.
    private static final int ERROR_DECRYPTING_MAC = 24;
    private static final int ERROR_DECRYPTING_TREE = 25;
    private static final int MAC_MISMATCH = 51;
    private static final int MAC_NOT_FOUND = 52;
    private static final int COULD_NOT_RETRIEVE_KEY = 128;

    sealed interface Result {}

    record Decrypted(JsonNode document) implements Result {
        @Override
        public String toString() {
            return "a decrypted document";
        }
    }

    /** No key can decrypt the document. The report of sops names each key and the reason. */
    record NoKey(String report) implements Result {}

    record Modified() implements Result {}

    record NotInstalled() implements Result {}

    record TimedOut() implements Result {}

    record Failed(String reason) implements Result {}

    private SopsProcess() {}

    /** Decrypts a YAML or JSON text. {@code variables} is the complete environment of sops, including its PATH. */
    static Result decrypt(String text, Map<String, String> variables, Duration timeout) {
        var binary = SearchPath.findExecutable("sops", variables);
        if (binary.isEmpty()) {
            return new NotInstalled();
        }
        var command = List.of(
                binary.get().toString(),
                // Decryption needs no configuration, but would fail on an invalid .sops.yaml in any parent directory.
                "--config=/dev/null",
                "--decrypt",
                text.stripLeading().startsWith("{") ? "--input-type=json" : "--input-type=yaml",
                "--output-type=json",
                "/dev/stdin");
        try {
            var outcome = LocalProgram.run(command, Path.of(""), variables, text, timeout);
            return switch (outcome.status()) {
                case 0 -> parseOutput(outcome.output());
                // Standard error is shown only if sops had no key. Any later message could reveal decrypted data.
                case COULD_NOT_RETRIEVE_KEY -> new NoKey(condenseReport(outcome.errors()));
                case ERROR_DECRYPTING_MAC, ERROR_DECRYPTING_TREE, MAC_MISMATCH, MAC_NOT_FOUND -> new Modified();
                default -> new Failed("sops exited with status " + outcome.status());
            };
        } catch (IOException e) {
            return new Failed("cannot run sops: " + e.getMessage());
        } catch (TimeoutException e) {
            return new TimedOut();
        }
    }

    /** Joins the lines of the report on keys, without the general sentences and the locations that have no key. */
    private static String condenseReport(String report) {
        return report.replaceAll("\\s+(- )?(\\| )?", " ")
                .replaceAll("Failed to get the data key.*?Group 0: FAILED|Recovery failed because no master key.*", "")
                .replaceAll(" Did not find keys in locations .*?'\\.(?= )", "")
                .replace(": FAILED ", ": ")
                .strip();
    }

    private static Result parseOutput(String json) {
        try {
            return new Decrypted(JsonMapper.shared().readTree(json));
        } catch (JacksonException e) {
            // The parser's message can quote the plaintext.
            return new Failed("sops did not print valid JSON");
        }
    }
}
