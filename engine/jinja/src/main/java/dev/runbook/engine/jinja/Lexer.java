package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;

import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a template into tokens. The tokens have Jinja's default delimiters, whichever the template uses. */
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
    private static final Pattern FLAG = Pattern.compile("True|False|(['\"])[Tt]rue\\1");

    private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");
    private static final Pattern LINE_STATEMENT_END = Pattern.compile("(?U)\\s*(?:\n|\\z)");
    private static final Pattern LINE_BREAK = Pattern.compile("\r\n?|\n");
    private static final Pattern REST_OF_LINE = Pattern.compile("[^\n]*");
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
    private final TemplateSyntax syntax;

    /** In a variable, unlike in a file, Ansible keeps the backslashes of strings between double braces. */
    Lexer(Scalar source, boolean isVariable, TemplateSyntax outer) {
        this.source = source;
        this.text = source.text().replaceFirst("\r?\n\\z", "");
        this.isVariable = isVariable;
        try {
            syntax = text.startsWith(HEADER) ? readHeader(outer) : outer;
        } catch (JinjaException e) {
            throw e.at(source.position());
        }
    }

    /** Returns the syntax with the settings of the template's header. */
    TemplateSyntax syntax() {
        return syntax;
    }

    List<Token> tokenize() {
        var patterns = TagPatterns.of(syntax);
        var opening = patterns.opening().matcher(text);
        try {
            while (opening.find(offset)) {
                boolean isOutput = opening.group("variable") != null;
                addText(opening.start(), opening.group("modifier"), !isOutput);
                offset = opening.end();
                if (isOutput) {
                    readTag(opening.start(), true, patterns.variableEnd());
                } else if (opening.group("comment") != null) {
                    offset = findEnd(patterns.commentEnd(), "comment").end();
                    trimLineBreak(syntax.comment());
                } else if (opening.group("lineComment") != null) {
                    offset = findEnd(REST_OF_LINE, "comment").end();
                } else if (opening.group("lineStatement") != null) {
                    readTag(opening.start(), false, LINE_STATEMENT_END);
                } else if (skip(patterns.raw())) {
                    var end = findEnd(patterns.rawEnd(), "raw block");
                    addText(end.start(), end.group(1), true);
                    offset = end.end();
                    trimLineBreak(syntax.block());
                } else {
                    readTag(opening.start(), false, patterns.blockEnd());
                    trimLineBreak(syntax.block());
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
        try {
            readTag(0, true, TEXT_END);
        } catch (JinjaException e) {
            throw e.at(source.position());
        }
        tokens.add(new Token(Kind.END, "end of template", text.length()));
        return tokens;
    }

    private TemplateSyntax readHeader(TemplateSyntax outer) {
        var line = text.lines().findFirst().orElseThrow();
        var settings = new ModuleArguments(new HashMap<>(), Set.of());
        for (var written : line.substring(HEADER.length()).split(",", -1)) {
            var parts = written.strip().split("\\s*:\\s*", 2);
            if (parts.length != 2) {
                throw invalid(
                        "Missing key-value separator in the setting \"" + written.strip() + "\". Write NAME: VALUE");
            }
            var name = parts[0];
            var value = parts[1];
            boolean isFlag = name.endsWith("_blocks");
            if (!(isFlag ? FLAG : QUOTED).matcher(value).matches()) {
                throw unsupported("the setting \"" + written.strip() + "\"");
            }
            settings.put(name, isFlag ? !value.equals("False") : unescape(value.substring(1, value.length() - 1)));
        }
        var overridden = outer.takeOverrides(settings);
        if (!settings.values().isEmpty()) {
            throw unsupported(
                    "the setting " + String.join(" and ", settings.values().keySet()));
        }
        offset = Math.min(line.length() + 1, text.length());
        return overridden;
    }

    private void trimLineBreak(TemplateSyntax.Delimiters closed) {
        if (syntax.trimsBlocks()
                && text.startsWith("\n", offset)
                && text.charAt(offset - closed.end().length() - 1) != '+') {
            offset++;
        }
    }

    private void addText(int end, String modifier, boolean isBeforeBlock) {
        int lineStart = text.lastIndexOf('\n', end - 1) + 1;
        boolean isIndent = syntax.stripsBlocks()
                && isBeforeBlock
                && modifier.isEmpty()
                && lineStart >= offset
                && text.substring(lineStart, end).matches("(?U)\\s*");
        var literal = text.substring(offset, isIndent ? lineStart : end);
        var kept = modifier.equals("-") ? StringMethods.strip(literal, Optional.empty(), false, true) : literal;
        if (!kept.isEmpty()) {
            tokens.add(new Token(Kind.TEXT, LINE_BREAK.matcher(kept).replaceAll(syntax.newline()), offset));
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

    private void readTag(int start, boolean isOutput, Pattern closing) {
        tokens.add(new Token(Kind.SYMBOL, isOutput ? "{{" : "{%", start));
        // A tag cannot end inside brackets. By default, only a brace resembles the end of a tag, so the other brackets
        // are
        // left to the parser, which reports an unclosed bracket more precisely.
        boolean isDefault = syntax.equals(TemplateSyntax.DEFAULT);
        var openers = isDefault ? "{" : "{[(";
        var closers = isDefault ? "}" : "}])";
        var token = TOKEN.matcher(text).useTransparentBounds(true);
        int openBrackets = 0;
        int end = offset;
        while (openBrackets > 0 || !skip(closing)) {
            if (!token.region(offset, text.length()).lookingAt()) {
                if (offset < text.length() && Character.isLetter(text.codePointAt(offset))) {
                    throw unsupported("a name that is not ASCII").at(source.positionOf(offset, 1));
                }
                throw offset == text.length()
                        ? invalid("the tag is not closed")
                        : invalid("unexpected character " + text.charAt(offset)).at(source.positionOf(offset, 1));
            }
            var found = token.group();
            if (token.group("STRING") != null) {
                var content = found.substring(1, found.length() - 1).replace("\n", syntax.newline());
                tokens.add(new Token(Kind.STRING, isVariable && isOutput ? content : unescape(content), offset));
            }
            for (var kind : List.of(Kind.NAME, Kind.NUMBER, Kind.SYMBOL)) {
                if (token.group(kind.name()) != null) {
                    tokens.add(new Token(kind, found, offset));
                }
            }
            openBrackets += openers.contains(found) ? 1 : closers.contains(found) ? -1 : 0;
            offset = token.end();
            end = offset;
        }
        tokens.add(new Token(Kind.SYMBOL, isOutput ? "}}" : "%}", end));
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
