package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.engine.formats.io.LocalProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An executable that prints hosts as JSON. Its output passes only through a pipe, because it can contain passwords.
 *
 * @param variables the complete environment of the process
 */
record InventoryProgram(Path executable, Path workingDirectory, Map<String, String> variables, Duration timeout) {
    private static final int REPORTED_CHARACTERS = 600;

    /** Runs the program and returns the JSON object that it prints. The message of an exception never quotes standard output. */
    JsonNode run(List<String> arguments) throws IOException {
        var command = new ArrayList<>(arguments);
        command.addFirst(executable.toString());
        try {
            var outcome = LocalProgram.run(command, workingDirectory, variables, "", timeout);
            if (outcome.status() != 0) {
                throw new IOException(executable.getFileName() + " exited with status " + outcome.status()
                        + formatErrors(outcome.errors()));
            }
            return parseObject(outcome.output()).orElseThrow(() -> new IOException("the output is not a JSON object"));
        } catch (TimeoutException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Optional<JsonNode> parseObject(String output) {
        try {
            return Optional.of(JsonMapper.shared().readTree(output)).filter(JsonNode::isObject);
        } catch (JacksonException _) {
            // The parser's message can quote a password.
            return Optional.empty();
        }
    }

    private static String formatErrors(String errors) {
        var text = SecretMasker.maskSecrets(errors)
                .replaceAll("[\\s\\p{Cntrl}]+", " ")
                .strip();
        if (text.length() > 2 * REPORTED_CHARACTERS) {
            // Ansible prints the cause first, and a Python traceback has it last.
            text = text.substring(0, REPORTED_CHARACTERS) + " ... "
                    + text.substring(text.length() - REPORTED_CHARACTERS);
        }
        return text.isEmpty() ? "" : ": " + text;
    }

    /** Omits the environment variables, which may contain secrets. */
    @Override
    public String toString() {
        return executable.toString();
    }
}
