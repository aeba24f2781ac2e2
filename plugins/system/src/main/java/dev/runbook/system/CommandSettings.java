package dev.runbook.system;

import dev.runbook.api.model.SecretText;
import java.util.Map;
import java.util.Optional;

/** Validates and converts the parameters that the {@code command}, {@code uri} and {@code get-url} steps share. */
final class CommandSettings {
    static final String ENVIRONMENT_DOC =
            "Environment variables, which may contain secrets. Set this key at the step level, next to the step type.";

    static final String DELAY_DOC =
            "Time to wait between attempts. Set this key at the step level, next to the step type.";

    static final String NO_LOG_DOC =
            "Whether to discard the output instead of recording it in the journal. Set this key at the step level,"
                    + " next to the step type.";

    private CommandSettings() {}

    static void validateHeaders(Map<String, SecretText> headers) {
        for (var name : headers.keySet()) {
            if (!name.matches("[A-Za-z0-9_-]+")) {
                throw new IllegalArgumentException("\"" + name + "\" is not a valid header name");
            }
        }
    }

    static void validateRetries(Optional<Integer> retries) {
        if (retries.orElse(0) < 0) {
            throw new IllegalArgumentException("retries must not be negative");
        }
    }
}
