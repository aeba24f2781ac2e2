package dev.runbook.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import java.time.Instant;

/** Formats a message. A message can quote a server, so it is masked, escaped and limited in length. */
final class MaskingLayout extends LayoutBase<ILoggingEvent> {
    private static final int MAX_MESSAGE_LENGTH = 32_000;

    @Override
    public String doLayout(ILoggingEvent event) {
        var message = new StringBuilder(String.valueOf(event.getFormattedMessage()));
        var error = event.getThrowableProxy();
        if (error != null
                && event.getLevel().isGreaterOrEqual(Level.ERROR)
                && event.getLoggerName().startsWith(LogConfigurator.OWN_LOGGER)) {
            message.append('\n').append(ThrowableProxyUtil.asString(error).replace("\t", "  "));
        } else {
            // An expected failure, such as a refused connection, needs its reasons but no stack trace.
            for (var cause = error; cause != null; cause = cause.getCause()) {
                message.append("\ncaused by ")
                        .append(cause.getClassName())
                        .append(": ")
                        .append(cause.getMessage());
            }
        }
        var masked = SecretMasker.maskSecrets(
                SecretMasker.OutputPolicy.current().mask(message.toString().strip()));
        var logger = event.getLoggerName();
        var line = Instant.ofEpochMilli(event.getTimeStamp()) + " " + event.getLevel() + " [" + event.getThreadName()
                + "] " + logger.substring(logger.lastIndexOf('.') + 1) + ": "
                + masked.substring(0, Math.min(masked.length(), MAX_MESSAGE_LENGTH));
        // The prefix keeps quoted text from passing for another message, or for a command to a CI server.
        return ControlCharacterEscaper.escapeCiCommands(ControlCharacterEscaper.escapeLines(line, OutputStyle.PLAIN)
                        .replace("\n", "\n  | "))
                + "\n";
    }
}
