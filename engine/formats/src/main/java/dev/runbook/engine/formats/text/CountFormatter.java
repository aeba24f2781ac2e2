package dev.runbook.engine.formats.text;

/** Formats a count together with the singular or plural form of a noun. */
public final class CountFormatter {
    private CountFormatter() {}

    /** Formats a count with a noun whose plural ends in "s", such as {@code 1 host} or {@code 0 hosts}. */
    public static String format(long count, String noun) {
        return format(count, noun, noun + "s");
    }

    /** Formats a count with an irregular noun or a phrase, such as {@code 1 run was} or {@code 2 runs were}. */
    public static String format(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }
}
