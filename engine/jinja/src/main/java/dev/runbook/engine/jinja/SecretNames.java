package dev.runbook.engine.jinja;

import dev.runbook.api.model.SecretMasker.OutputPolicy;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Registers the plain values that are named like secrets, so that the output masks them. Templates and hosts still get the real values. */
public final class SecretNames {
    /** The fields of a registered result that hold what the task has read. */
    private static final List<String> RESULT_FIELDS = List.of("stdout", "content", "user_input");

    private SecretNames() {}

    /** Notes the secrets in a value, and returns the value. Evaluates nothing that a template has not asked for. */
    public static <T> T note(String name, T value) {
        switch (value) {
            case List<?> items -> items.forEach(item -> note(name, item));
            case LazyMap _ -> {}
            case Map<?, ?> map ->
                map.forEach((key, item) -> {
                    boolean describesTask = map.containsKey("changed") && !RESULT_FIELDS.contains(key.toString());
                    note(describesTask ? key.toString() : OutputPolicy.nameEntry(name, key), item);
                    if (key.equals("content") && "base64".equals(map.get("encoding")) && item instanceof String text) {
                        noteDecoded(OutputPolicy.nameEntry(name, key), text);
                    }
                });
            default -> {
                if (OutputPolicy.canHoldSecret(name)) {
                    OutputPolicy.current().addIfSecret(name, value);
                }
            }
        }
        return value;
    }

    /** A task that has read a file uses its content only after decoding it. */
    private static void noteDecoded(String name, String base64) {
        try {
            if (OutputPolicy.canHoldSecret(name)) {
                note(name, new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8));
            }
        } catch (IllegalArgumentException _) {
            // No template can decode this text either.
        }
    }

    /** Notes a value that is reached through a variable and its keys and indexes. */
    public static <T> T note(List<Object> path, T value) {
        var name = "";
        for (var key : path) {
            name = key instanceof String ? OutputPolicy.nameEntry(name, key) : name;
        }
        return note(name, value);
    }
}
