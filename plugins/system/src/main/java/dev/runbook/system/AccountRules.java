package dev.runbook.system;

import java.util.Optional;

/** What the user and group steps have in common. */
final class AccountRules {
    private AccountRules() {}

    /** Rejects a name that the tools of the shadow suite would refuse, or take for an option or an ID. */
    static void validateName(String field, String name) {
        if (!name.matches("\\w[\\w.-]{0,31}\\$?") || name.matches("\\d+")) {
            throw new IllegalArgumentException("\"" + name + "\" in `" + field
                    + "` is not the name of an account; use at most 32 letters, digits, dots, hyphens and"
                    + " underscores, and not only digits");
        }
    }

    static void validateNameOrId(String field, String value) {
        if (!value.matches("\\d+")) {
            validateName(field, value);
        }
    }

    static void validateId(String field, Optional<Integer> id) {
        if (id.orElse(0) < 0) {
            throw new IllegalArgumentException("`" + field + "` must not be negative");
        }
    }

    static boolean isAccountFile(String path) {
        return path.matches("/etc/(passwd|group|g?shadow|nsswitch\\.conf)");
    }
}
