package dev.runbook.engine.jinja;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles the templates inside the string literals of a condition, which Ansible has deprecated but still evaluates. */
final class EmbeddedTemplates {
    private static final Pattern LITERAL = Pattern.compile("(?s)'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"");

    /** An expression in braces. Escapes and white space control would have another meaning outside the literal. */
    private static final Pattern INSERTION = Pattern.compile("(?<!\\\\)\\{\\{(?![-+])([^{}\\\\]++)(?<!-)}}");

    private EmbeddedTemplates() {}

    /** Rewrites each such literal as a concatenation. Braces remain in the result where that is not possible. */
    static String expand(String condition) {
        return LITERAL.matcher(condition)
                .replaceAll(literal -> Matcher.quoteReplacement(expandLiteral(literal.group())));
    }

    private static String expandLiteral(String literal) {
        if (!literal.contains("{{") || literal.contains("{%") || literal.contains("{#")) {
            return literal;
        }
        char quote = literal.charAt(0);
        var insertions = INSERTION.matcher(literal.substring(1, literal.length() - 1));
        if (insertions.matches()) {
            // A template that consists of one expression keeps the type of its value.
            return "(" + insertions.group(1) + ")";
        }
        return "(" + quote + insertions.replaceAll(quote + " ~ ('' if ($1) is none else ($1)) ~ " + quote) + quote
                + ")";
    }
}
