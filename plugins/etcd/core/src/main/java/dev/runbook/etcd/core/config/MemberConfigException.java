package dev.runbook.etcd.core.config;

import java.util.Optional;

/**
 * Thrown when a member's configuration cannot be read or changed safely. The message is a single line that is shown to
 * the user.
 */
public final class MemberConfigException extends Exception {
    private final String hint;

    public MemberConfigException(String message) {
        this(message, "");
    }

    /**
     * Creates an exception with a hint for the user. Use this constructor if the problem has a better fix than editing
     * the configuration manually.
     */
    public MemberConfigException(String message, String hint) {
        super(message);
        this.hint = hint;
    }

    /** Returns a hint on how to fix the configuration, or empty if there is no specific advice. */
    public Optional<String> hint() {
        return hint.isEmpty() ? Optional.empty() : Optional.of(hint);
    }
}
