package dev.runbook.engine.controller.reports.live;

import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.engine.formats.text.OutputStyle;

/**
 * A status line that is redrawn in place and never occupies more than one terminal row. Its parts contain no colors or
 * control characters.
 *
 * @param head the description, which is truncated if the elapsed time would not fit
 * @param time the elapsed time and the timeout
 * @param shortTime a short form of the time, which is truncated last
 * @param tail the details, which are truncated first
 */
public record TerminalStatusLine(String head, String time, String shortTime, String tail, RowStyle tone) {
    private static final int FIRST_WIDE_CODE_POINT = 0x1100;

    /** The minimum width, in columns, at which a truncated part of a status line is still readable. */
    private static final int MIN_PART_WIDTH = 14;

    public enum RowStyle {
        PLAIN,
        /** The style of a status line for an idle host. */
        QUIET,
        /** The style of a status line that needs the user's attention. */
        STRONG,
        /** The style of a status line whose operation is about to time out. */
        WARNING
    }

    public TerminalStatusLine {
        // A truncated secret could no longer be recognized.
        head = OutputPolicy.current().mask(head);
        tail = OutputPolicy.current().mask(tail);
    }

    TerminalStatusLine(String text, RowStyle tone) {
        this(text, "", "", "", tone);
    }

    /** Creates a status line that shows a host name followed by a progress message. */
    static TerminalStatusLine of(String name, ProgressMessage notice) {
        return new TerminalStatusLine(
                name + notice.formatDescription(),
                notice.formatTime(),
                notice.formatShortTime(),
                notice.formatDetails(),
                notice.nearDeadline() ? RowStyle.WARNING : RowStyle.PLAIN);
    }

    /** Truncates the status line to the terminal width and applies its color. */
    public String render(int columns, OutputStyle style) {
        var cut = fitToWidth(columns);
        return switch (tone) {
            case PLAIN -> cut;
            case QUIET -> style.dim(cut);
            case STRONG -> style.bold(cut);
            case WARNING -> style.yellow(cut);
        };
    }

    private String fitToWidth(int columns) {
        int available = columns - measureWidth(head);
        if (measureWidth(time) + Math.min(measureWidth(tail), MIN_PART_WIDTH) <= available) {
            return truncateLine(head + time + tail, columns);
        }
        if (measureWidth(shortTime) <= available || columns - measureWidth(shortTime) < MIN_PART_WIDTH) {
            return truncateLine(head + shortTime + tail, columns);
        }
        return truncateLine(head, columns - measureWidth(shortTime)) + shortTime;
    }

    private static int measureWidth(String text) {
        return text.codePoints().map(TerminalStatusLine::getDisplayWidth).sum();
    }

    private static String truncateLine(String text, int columns) {
        if (measureWidth(text) <= columns) {
            return text;
        }
        var cut = new StringBuilder();
        int used = 1;
        for (int at = 0; at < text.length(); at += Character.charCount(text.codePointAt(at))) {
            used += getDisplayWidth(text.codePointAt(at));
            if (used > columns) {
                break;
            }
            cut.appendCodePoint(text.codePointAt(at));
        }
        return columns <= 0 ? "" : cut.append('…').toString();
    }

    /**
     * Returns a character's width in terminal columns. Any character that might be wide counts as two columns, because
     * overestimating is safe.
     */
    private static int getDisplayWidth(int codePoint) {
        return codePoint >= FIRST_WIDE_CODE_POINT && codePoint != '…' && (codePoint < 0x2000 || codePoint > 0x206f)
                ? 2
                : 1;
    }
}
