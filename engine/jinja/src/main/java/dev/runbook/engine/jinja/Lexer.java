package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;

import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a template into tokens. As in Ansible, {@code trim_blocks} is on unless a header turns it off. */
final class Lexer {
    enum Kind {
        TEXT,
        NAME,
        STRING,
        NUMBER,
        SYMBOL,
        END
    }

    record Token(Kind kind, String text, int offset) {}

    static final String HEADER = "#jinja2:";

    /** Before version 2.19, Ansible reads every quoted word as true, so only a quoted "true" means what it says. */
    private static final Pattern SETTING =
            Pattern.compile("\\s*(trim|lstrip)_blocks\\s*:\\s*(True|False|(['\"])[Tt]rue\\3)\\s*");

    static final Pattern OPENING = Pattern.compile("(\\{[{%#])([-+]?)");
    private static final Pattern RAW = Pattern.compile("(?U)\\s*raw\\s*(?:-%}\\s*|%})");
    private static final Pattern RAW_END = Pattern.compile("(?U)\\{%([-+]?)\\s*endraw\\s*(?:\\+%}|-%}\\s*|%})");
    private static final Pattern COMMENT_END = Pattern.compile("(?U)\\+#}|-#}\\s*|#}");
    private static final Pattern STATEMENT_END = Pattern.compile("(?U)\\+%}|-%}\\s*|%}");
    private static final Pattern OUTPUT_END = Pattern.compile("(?U)-}}\\s*|}}");
    private static final Pattern TEXT_END = Pattern.compile("\\s*\\z");
    private static final Pattern TOKEN = Pattern.compile("(?s)\\s+|(?<NAME>[A-Za-z_]\\w*)"
            + "|(?<NUMBER>0[xob][\\da-fA-F]+|(?<!\\.)\\d[\\d_]*(?:\\.\\d+)?(?:[eE][-+]?\\d+)?|\\d+)"
            + "|(?<STRING>'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\")"
            + "|(?<SYMBOL>//|\\*\\*|[=!<>]=|[-+*/%~\\[\\](){}<>=.:|,])");
    private static final Pattern ESCAPE =
            Pattern.compile("(?s)\\\\([0-7]{1,3}|x\\p{XDigit}{2}|u\\p{XDigit}{4}|U000\\p{XDigit}{5}|.)");

    private final Scalar source;
    private final String text;
    private final boolean isVariable;
    private final List<Token> tokens = new ArrayList<>();
    private int offset;
    private boolean trimsBlocks = true;
    private boolean stripsBlocks;

    /** In a variable, unlike in a file, Ansible keeps the backslashes of strings between double braces. */
    Lexer(Scalar source, boolean isVariable) {
        this.source = source;
        this.text = source.text().replaceFirst("\n\\z", "");
        this.isVariable = isVariable;
    }

    List<Token> tokenize() {
        if (text.startsWith(HEADER)) {
            readHeader();
        }
        var opening = OPENING.matcher(text);
        try {
            while (opening.find(offset)) {
                addText(opening.start(), opening.group(2), !opening.group(1).equals("{{"));
                offset = opening.end();
                if (opening.group(1).equals("{#")) {
                    offset = findEnd(COMMENT_END, "comment").end();
                    trimLineBreak();
                } else if (opening.group(1).equals("{%") && skip(RAW)) {
                    var end = findEnd(RAW_END, "raw block");
                    addText(end.start(), end.group(1), true);
                    offset = end.end();
                    trimLineBreak();
                } else {
                    tokens.add(new Token(Kind.SYMBOL, opening.group(1), opening.start()));
                    boolean isOutput = opening.group(1).equals("{{");
                    readTag(isOutput, isOutput ? OUTPUT_END : STATEMENT_END);
                }
            }
        } catch (JinjaException e) {
            throw e.at(source.positionOf(opening.start(), 2));
        }
        addText(text.length(), "", false);
        tokens.add(new Token(Kind.END, "end of template", text.length()));
        return tokens;
    }

    /** Returns the tokens of an expression that has no braces, as if it had them. */
    List<Token> tokenizeExpression() {
        tokens.add(new Token(Kind.SYMBOL, "{{", 0));
        try {
            readTag(true, TEXT_END);
        } catch (JinjaException e) {
            throw e.at(source.position());
        }
        tokens.add(new Token(Kind.END, "end of template", text.length()));
        return tokens;
    }

    private void readHeader() {
        var line = text.lines().findFirst().orElseThrow();
        for (var written : line.substring(HEADER.length()).split(",", -1)) {
            var setting = SETTING.matcher(written);
            if (!setting.matches()) {
                throw unsupported("the setting \"" + written.strip() + "\"").at(source.position());
            }
            if (setting.group(1).equals("trim")) {
                trimsBlocks = !setting.group(2).equals("False");
            } else {
                stripsBlocks = !setting.group(2).equals("False");
            }
        }
        offset = Math.min(line.length() + 1, text.length());
    }

    private void trimLineBreak() {
        if (trimsBlocks && text.startsWith("\n", offset) && text.charAt(offset - 3) != '+') {
            offset++;
        }
    }

    private void addText(int end, String modifier, boolean isBeforeBlock) {
        int lineStart = text.lastIndexOf('\n', end - 1) + 1;
        boolean isIndent = stripsBlocks
                && isBeforeBlock
                && modifier.isEmpty()
                && lineStart >= offset
                && text.substring(lineStart, end).matches("(?U)\\s*");
        var literal = text.substring(offset, isIndent ? lineStart : end);
        var kept = modifier.equals("-") ? StringMethods.strip(literal, Optional.empty(), false, true) : literal;
        if (!kept.isEmpty()) {
            tokens.add(new Token(Kind.TEXT, kept, offset));
        }
    }

    private Matcher findEnd(Pattern pattern, String construct) {
        var end = pattern.matcher(text);
        if (!end.find(offset)) {
            throw invalid("the " + construct + " is not closed");
        }
        return end;
    }

    private boolean skip(Pattern pattern) {
        var matcher = pattern.matcher(text).region(offset, text.length());
        boolean isFound = matcher.lookingAt();
        if (isFound) {
            offset = matcher.end();
        }
        return isFound;
    }

    private void readTag(boolean isOutput, Pattern closing) {
        var token = TOKEN.matcher(text).useTransparentBounds(true);
        int openBraces = 0;
        int end = offset;
        while (openBraces > 0 || !skip(closing)) {
            if (!token.region(offset, text.length()).lookingAt()) {
                throw offset == text.length()
                        ? invalid("the tag is not closed")
                        : invalid("unexpected character " + text.charAt(offset)).at(source.positionOf(offset, 1));
            }
            var found = token.group();
            if (token.group("STRING") != null) {
                var content = found.substring(1, found.length() - 1);
                tokens.add(new Token(Kind.STRING, isVariable && isOutput ? content : unescape(content), offset));
            }
            for (var kind : List.of(Kind.NAME, Kind.NUMBER, Kind.SYMBOL)) {
                if (token.group(kind.name()) != null) {
                    tokens.add(new Token(kind, found, offset));
                }
            }
            openBraces += found.equals("{") ? 1 : found.equals("}") ? -1 : 0;
            offset = token.end();
            end = offset;
        }
        tokens.add(new Token(Kind.SYMBOL, isOutput ? "}}" : "%}", end));
        if (!isOutput) {
            trimLineBreak();
        }
    }

    private static String unescape(String content) {
        return ESCAPE.matcher(content).replaceAll(match -> Matcher.quoteReplacement(decodeEscape(match.group(1))));
    }

    private static String decodeEscape(String escape) {
        char first = escape.charAt(0);
        if (first >= '0' && first <= '7') {
            return Character.toString(Integer.parseInt(escape, 8));
        }
        if (first > '~' || escape.matches("[xuUN]|u[dD][^0-7]..")) {
            throw unsupported("the escape sequence \\" + escape);
        }
        if (escape.length() > 1) {
            return Character.toString(Integer.parseInt(escape.substring(1), 16));
        }
        int index = "abfnrtv\\'\"".indexOf(first);
        if (index >= 0) {
            return String.valueOf("\007\b\f\n\r\t\013\\'\"".charAt(index));
        }
        return first == '\n' ? "" : "\\" + escape;
    }
}
