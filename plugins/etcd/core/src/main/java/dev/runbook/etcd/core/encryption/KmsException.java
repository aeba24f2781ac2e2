package dev.runbook.etcd.core.encryption;

/** Thrown when a request to a KMS plugin fails. The message is one line, and contains no key. */
public final class KmsException extends Exception {
    public enum Kind {
        /** Nothing listens at the socket, or the plugin hangs. */
        NO_ANSWER,
        /** The plugin has answered with an error. */
        REJECTED,
        /** The request could not be made, which says nothing about the plugin. */
        NO_ACCESS
    }

    private final Kind kind;

    public KmsException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
