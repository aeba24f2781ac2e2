package dev.runbook.engine.jinja;

import com.google.common.collect.MapMaker;
import dev.runbook.api.model.Problem;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the failure messages that have other words than in Ansible. A template may print such a message, and may find a
 * text in it. If it does not find the text, Ansible's message might still have it, so the evaluation is refused.
 */
public final class OwnWording {
    /** Weak keys are compared by identity, so an equal text from another source is not affected. */
    private static final Set<String> MESSAGES =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    private static final Set<String> SEARCHES =
            Members.parseNames("match search regex regex_search regex_findall startswith endswith find rfind");

    /** The operations whose result contains the text of their operands. */
    private static final Set<String> CONVERSIONS =
            Members.parseNames("~ join string lower upper to_json to_nice_json to_yaml to_nice_yaml");

    private static final Set<Object> NOT_FOUND = Set.of(false, Values.NONE, List.of(), -1L);

    private OwnWording() {}

    /** Returns a copy of a message that is tracked. */
    public static String mark(String message) {
        var copy = String.valueOf(message.toCharArray());
        if (!copy.isEmpty()) {
            MESSAGES.add(copy);
        }
        return copy;
    }

    /** Returns the result of a filter, a test or a method. A text that derives from such a message is tracked too. */
    static Object check(String operation, Object input, Object result) {
        boolean readsParts = SEARCHES.contains(operation) || CONVERSIONS.contains(operation);
        if (MESSAGES.isEmpty() || !(readsParts ? containsMessage(input) : MESSAGES.contains(input))) {
            return result;
        }
        if (SEARCHES.contains(operation) && NOT_FOUND.contains(result)) {
            throw createRefusal();
        }
        return result instanceof String derived ? mark(derived) : result;
    }

    /** Returns whether a value is such a message, a result that has one, or a list with either. */
    private static boolean containsMessage(Object value) {
        return switch (value) {
            case List<?> items -> items.stream().anyMatch(OwnWording::containsMessage);
            case Map<?, ?> fields ->
                fields.containsKey("failed")
                        && (MESSAGES.contains(fields.get("msg"))
                                || (fields.get("results") instanceof List<?> items && containsMessage(items)));
            default -> MESSAGES.contains(value);
        };
    }

    /** Returns the outcome of a comparison with a text, unless that outcome may be another one in Ansible. */
    static boolean requireMatch(String text, boolean matches) {
        if (!matches && MESSAGES.contains(text)) {
            throw createRefusal();
        }
        return matches;
    }

    private static JinjaException createRefusal() {
        return JinjaException.of(
                JinjaException.Kind.UNSUPPORTED,
                Problem.onCommandLine(
                        "ansible-construct",
                        "the text is not in this error message, but Ansible's message differs and may contain it",
                        "test `failed`, `rc`, `stderr` or `status` instead"));
    }
}
