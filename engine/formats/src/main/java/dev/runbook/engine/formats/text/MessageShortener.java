package dev.runbook.engine.formats.text;

import dev.runbook.api.model.SecretMasker.OutputPolicy;

/** Shortens the error messages of other programs. In a chain of wrapped errors, the reason is at the end. */
public final class MessageShortener {
    private static final String GAP = " [...] ";

    private MessageShortener() {}

    /**
     * Removes the middle of a message that is too long. Mask secrets first, because their names may be removed.
     *
     * @param maxLength the maximum number of characters, at least 30
     */
    public static String shorten(String text, int maxLength) {
        var message = OutputPolicy.current().mask(text);
        if (message.length() <= maxLength) {
            return message;
        }
        int head = maxLength / 3;
        return message.substring(0, head)
                + GAP
                + message.substring(message.length() - (maxLength - head - GAP.length()));
    }
}
