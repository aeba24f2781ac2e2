package dev.runbook.api.action;

import dev.runbook.api.model.SecretText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** A change to a part of a text file. Regular expressions have Python's syntax and meaning, and match bytes. */
public sealed interface TextEdit permits LineEdit, BlockEdit {
    /** Returns the text that the edit puts into the file or removes. */
    SecretText text();

    /** Describes the edit in one line, starting with a verb. */
    String describe();

    /** Throws an IllegalArgumentException if the edit is invalid for every file. */
    void validate();

    /**
     * Returns the edited content.
     *
     * @param revealed the result of {@link #text}, with the values of its secrets
     * @throws IllegalArgumentException if a regular expression is too expensive. The message has none of the content.
     */
    byte[] apply(byte[] content, String revealed);

    /** Returns the edited text, or empty if it depends on a secret or is not valid UTF-8. */
    default Optional<String> predictText(String content) {
        return text().findPlainText()
                .map(plain -> apply(content.getBytes(StandardCharsets.UTF_8), plain))
                .flatMap(bytes -> Optional.of(new String(bytes, StandardCharsets.UTF_8))
                        .filter(decoded -> Arrays.equals(decoded.getBytes(StandardCharsets.UTF_8), bytes)));
    }
}
