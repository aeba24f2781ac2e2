package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.text.InvisibleCharacters;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarStyle;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.exceptions.Mark;

/**
 * A source text split into lines. The YAML parser counts code points from 0, but reported positions count UTF-16 code
 * units from 1. Parsers of other formats, such as INI, use this class to create YAML values with positions.
 */
public final class SourceText {
    private static final Pattern LINE_BREAK = Pattern.compile("\r\n|\n|\r");

    /** Matches an input type or an expression, which a runbook writes after names such as "password". */
    private static final Pattern DECLARATION = Pattern.compile("secret|string|!vault.*|.*\\{\\{.*");

    private final String file;
    private final List<SourceLine> lines;

    /** A source line that caches its column data, because a JSON file may be a single line with 10,000 values. */
    private static final class SourceLine {
        private final String text;
        /** Whether every character is a single UTF-16 code unit, so that columns need no conversion. */
        private final boolean bmpOnly;

        private @Nullable String masked;

        SourceLine(String text) {
            this.text = text;
            bmpOnly = text.codePointCount(0, text.length()) == text.length();
        }

        int toUtf16Column(int codePoints) {
            if (bmpOnly) {
                return Math.min(codePoints, text.length());
            }
            return codePoints >= text.codePointCount(0, text.length())
                    ? text.length()
                    : text.offsetByCodePoints(0, codePoints);
        }

        /** Returns the source line with secrets masked, because it appears in error messages and reports. */
        String getMaskedText() {
            var known = masked;
            if (known == null) {
                known = SecretMasker.replaceSecrets(
                        // The masker would miss a name that such a character separates from its colon.
                        InvisibleCharacters.PATTERN
                                .matcher(text)
                                .replaceAll(found -> " ".repeat(found.end() - found.start())),
                        value -> DECLARATION.matcher(value).matches() ? value : "*".repeat(value.length()));
                masked = known;
            }
            return known;
        }
    }

    public SourceText(String file, String text) {
        this.file = file;
        lines = Stream.of(LINE_BREAK.split(text, -1)).map(SourceLine::new).toList();
    }

    /** Creates a YAML scalar for a value from a non-YAML file. All of its characters share one source position. */
    public Scalar createScalar(SourcePosition position, String text, ScalarKind kind) {
        var source = new YamlScalarSourceMap(this, position.line() - 1, position.column() - 1).forReplacement();
        return new Scalar(position, text, ScalarStyle.PLAIN, kind, Optional.empty(), source);
    }

    SourcePosition positionAt(Mark mark) {
        return position(mark.getLine(), toUtf16Column(mark.getLine(), mark.getColumn()), 1);
    }

    /** Returns the source range between two YAML parser marks, truncated at the end of the first line. */
    SourcePosition computeSpan(Mark start, Mark end) {
        var from = toUtf16Column(start.getLine(), start.getColumn());
        var to = end.getLine() > start.getLine()
                ? line(start.getLine()).stripTrailing().length()
                : toUtf16Column(end.getLine(), end.getColumn());
        return position(start.getLine(), from, to - from);
    }

    /** Returns the source position for a zero-based line and column, measured in UTF-16 code units. */
    public SourcePosition position(int line, int column, int length) {
        var shownLine = Math.min(line, lines.size() - 1);
        var shownColumn = Math.min(column, line(shownLine).length());
        return new SourcePosition(
                file,
                shownLine + 1,
                shownColumn + 1,
                Math.max(1, length),
                lines.get(shownLine).getMaskedText());
    }

    /** Returns the error for the first invisible character in the given zero-based lines, if there is one. */
    public Optional<Problem> findInvisibleCharacter(String code, int... numbers) {
        for (int number : numbers) {
            var found = InvisibleCharacters.PATTERN.matcher(line(number));
            if (found.find()) {
                var hint = InvisibleCharacters.HINT + ". To keep it, quote the value";
                return InvisibleCharacters.describeFirst(found.group())
                        .map(name -> Problem.at(position(number, found.start(), 1), code, "found " + name, hint));
            }
        }
        return Optional.empty();
    }

    public String line(int line) {
        return line < lines.size() ? lines.get(line).text : "";
    }

    public int lineCount() {
        return lines.size();
    }

    int toUtf16Column(int line, int codePoints) {
        return line < lines.size() ? lines.get(line).toUtf16Column(codePoints) : 0;
    }
}
