package dev.runbook.engine.language.inventory;

import java.util.List;

/** Formats host names for messages. A long list is shortened to the first few names and a count of the rest. */
public final class HostNameFormatter {
    private static final int MAX_NAMES = 8;

    private HostNameFormatter() {}

    public static String format(List<String> names) {
        return names.size() <= MAX_NAMES
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMES - 1)) + " and " + (names.size() - MAX_NAMES + 1)
                        + " more";
    }
}
