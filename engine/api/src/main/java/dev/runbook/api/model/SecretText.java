package dev.runbook.api.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Text that may contain secret inputs. The text holds only the names of the secrets, so it can be stored in plans and
 * journals. The engine inserts the values when an action is sent to a host.
 */
public record SecretText(List<SecretTextPart> parts) {
    /** The start of the name of a secret that a run derives from the hidden result of a task. */
    public static final String DERIVED_PREFIX = "runbook_secret_";

    /** The start of the name of a text that {@code no_log} keeps out of the journal. Output is not masked for it. */
    public static final String HIDDEN_PREFIX = DERIVED_PREFIX + "hidden_";

    /**
     * One segment of a string that may contain secrets.
     *
     * @param value literal text, or the name of a secret input
     * @param secret whether the value is the name of a secret input
     */
    public record SecretTextPart(String value, boolean secret) {}

    public SecretText {
        parts = List.copyOf(parts);
    }

    /** Wraps a literal string that contains no secrets. */
    public static SecretText of(String literal) {
        return new SecretText(List.of(new SecretTextPart(literal, false)));
    }

    /**
     * Concatenates strings and secrets. A secret that is hard-coded in the runbook has no input name, so it is treated
     * as literal text.
     */
    public static SecretText join(List<?> values) {
        var parts = new ArrayList<SecretTextPart>();
        for (var value : values) {
            if (value instanceof SecretText text) {
                parts.addAll(text.parts());
            } else if (value instanceof SensitiveString secret) {
                parts.add(new SecretTextPart(
                        secret.runbookInputName().orElseGet(secret::reveal),
                        secret.runbookInputName().isPresent()));
            } else {
                parts.add(new SecretTextPart(value.toString(), false));
            }
        }
        return new SecretText(parts);
    }

    /**
     * Returns whether the secret with the given name must stay out of world-readable files. A value that only derives from
     * hidden output may be public, such as a certificate, so its file gets the mode that Ansible would give it.
     */
    public static boolean requiresPrivateFile(String name) {
        return !name.startsWith(DERIVED_PREFIX);
    }

    /** Returns whether a name stands for the text of a task with {@code no_log}. */
    public static boolean isHiddenText(String name) {
        return name.startsWith(HIDDEN_PREFIX);
    }

    /** Returns the names of the secret inputs in the text. */
    public Stream<String> streamSecretNames() {
        return parts.stream().filter(SecretTextPart::secret).map(SecretTextPart::value);
    }

    /** Returns this value as a plain string, or empty if it refers to a secret input. */
    public Optional<String> findPlainText() {
        for (var part : parts) {
            if (part.secret()) {
                return Optional.empty();
            }
        }
        return Optional.of(toString());
    }

    /** Returns the text for display, with {@code <secret NAME>} in place of each secret. */
    @Override
    public String toString() {
        if (parts.size() == 1 && !parts.getFirst().secret()) {
            return parts.getFirst().value();
        }
        var text = new StringBuilder();
        for (var part : parts) {
            text.append(part.secret() ? "<secret " + part.value() + ">" : part.value());
        }
        return text.toString();
    }
}
