package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.engine.formats.text.MessageShortener;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the reason in the error of a Go program. Each caller prepends its context and a colon, so the reason is last. */
final class ErrorChain {
    /** A shorter end, such as "no such file or directory", says little without the context before it. */
    private static final int MIN_REASON_LENGTH = 50;

    private static final int MAX_REASON_LENGTH = 200;
    private static final String SEPARATOR = ": ";

    /** Matches the error of a structured klog line, which other fields may follow. */
    private static final Pattern ERROR_FIELD = Pattern.compile("\\berr=\"((?:[^\"\\\\]++|\\\\.)*+)");

    /** Matches the errors that only repeat that something is down or slow. */
    private static final Pattern SYMPTOM =
            Pattern.compile("(?i)deadline exceeded|context canceled|timed out|took too long"
                    + "|(?:connection|was) refused|failed to connect|back-off|unready status|stopped posting|has not reported"
                    + "|main process exited|HTTP/1|HTTP status|^\\[-]|^[\\d.]*$");

    private ErrorChain() {}

    /**
     * Returns the first reason that the evidence states, with secrets masked.
     *
     * @param evidence lines in the form "source: message", starting with the most direct one. Other lines are ignored.
     */
    static Optional<String> findReason(List<String> evidence) {
        return evidence.stream()
                .map(SecretMasker::maskSecrets)
                .filter(line -> line.contains(SEPARATOR))
                .map(line -> extractError(line.split(SEPARATOR, 2)[1]))
                .map(ErrorChain::removeContext)
                .filter(SYMPTOM.asPredicate().negate())
                .map(reason -> MessageShortener.shorten(reason, MAX_REASON_LENGTH))
                .findFirst();
    }

    /** Formats a reason so that it can follow the description of a symptom. */
    static String toClause(String reason) {
        return ", and the error is: " + reason;
    }

    private static String extractError(String message) {
        var field = ERROR_FIELD.matcher(message);
        return field.find() ? field.group(1).replaceAll("\\\\+\"", "\"") : message;
    }

    private static String removeContext(String error) {
        int separator = error.lastIndexOf(SEPARATOR, error.length() - MIN_REASON_LENGTH);
        var reason = separator < 0 ? error : error.substring(separator + SEPARATOR.length());
        // The context may have opened a quotation.
        return reason.chars().filter(character -> character == '"').count() % 2 == 1
                ? reason.replaceFirst("\"$", "")
                : reason;
    }
}
