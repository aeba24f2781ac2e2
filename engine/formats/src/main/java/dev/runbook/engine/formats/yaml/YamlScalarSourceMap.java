package dev.runbook.engine.formats.yaml;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarStyle;

/**
 * Maps the characters of a scalar to their positions in the source file.
 *
 * <p>YAML's folding and indentation change only whitespace. The n-th visible character of the value is therefore the
 * n-th visible character of its source, not counting quotes, escapes and a block's header line. This gives exact
 * positions inside folded and block scalars without implementing the folding rules.
 */
public final class YamlScalarSourceMap {
    private final SourceText text;
    private final int startLine;
    private final int startColumn;

    private final boolean isReplaced;

    YamlScalarSourceMap(SourceText text, int startLine, int startColumn) {
        this(text, startLine, startColumn, false);
    }

    private YamlScalarSourceMap(SourceText text, int startLine, int startColumn, boolean isReplaced) {
        this.text = text;
        this.startLine = startLine;
        this.startColumn = startColumn;
        this.isReplaced = isReplaced;
    }

    /** Returns a source map for text that replaces a YAML scalar. Every character maps to the whole scalar. */
    YamlScalarSourceMap forReplacement() {
        return new YamlScalarSourceMap(text, startLine, startColumn, true);
    }

    boolean isReplaced() {
        return isReplaced;
    }

    SourcePosition findPosition(Scalar scalar, int offset, int length) {
        if (isReplaced) {
            return scalar.position();
        }
        var value = scalar.text();
        var visibleBefore = countVisible(value, 0, Math.min(offset, value.length()));
        var cursor = new SourceCursor(scalar.style());
        cursor.skipVisible(visibleBefore);
        if (offset < value.length() && !Character.isWhitespace(value.charAt(offset))) {
            cursor.moveToVisible();
        }
        var line = cursor.line;
        var column = cursor.column;
        var visibleInside = countVisible(value, offset, Math.min(offset + length, value.length()));
        cursor.skipVisible(visibleInside);
        var end = cursor.line == line
                ? Math.max(cursor.column, column + 1)
                : text.line(line).stripTrailing().length();
        // Highlight one character if the range has no visible characters, as with whitespace or the end of the value.
        return text.position(line, column, visibleInside == 0 ? 1 : end - column);
    }

    private static int countVisible(String value, int from, int to) {
        var count = 0;
        for (var i = from; i < to; i++) {
            if (!Character.isWhitespace(value.charAt(i))) {
                count++;
            }
        }
        return count;
    }

    /** A cursor that steps through the characters of a YAML scalar in the source text. */
    private final class SourceCursor {
        private final ScalarStyle style;
        private int line = startLine;
        private int column = startColumn;

        SourceCursor(ScalarStyle style) {
            this.style = style;
            switch (style) {
                case PLAIN -> {}
                case SINGLE_QUOTED, DOUBLE_QUOTED -> column++;
                case BLOCK -> {
                    line++;
                    column = 0;
                }
            }
        }

        void skipVisible(int count) {
            for (var skipped = 0; skipped < count; skipped++) {
                moveToVisible();
                column += computeWidth();
            }
        }

        void moveToVisible() {
            while (line < text.lineCount()) {
                var current = text.line(line);
                if (column >= current.length()) {
                    line++;
                    column = 0;
                } else if (isInvisible(current)) {
                    column += computeWidth();
                } else {
                    return;
                }
            }
        }

        private boolean isInvisible(String current) {
            var character = current.charAt(column);
            if (style == ScalarStyle.DOUBLE_QUOTED && character == '\\') {
                // Escaped whitespace and a backslash that only joins two lines do not count as visible characters.
                return column + 1 >= current.length() || "nrt0abefvNLP_ \t".indexOf(current.charAt(column + 1)) >= 0;
            }
            return Character.isWhitespace(character);
        }

        private int computeWidth() {
            var current = text.line(line);
            var rest = current.length() - column;
            var character = current.charAt(column);
            if (style == ScalarStyle.SINGLE_QUOTED && character == '\'') {
                return Math.min(2, rest);
            }
            if (style == ScalarStyle.DOUBLE_QUOTED && character == '\\' && rest > 1) {
                return switch (current.charAt(column + 1)) {
                    case 'x' -> Math.min(4, rest);
                    case 'u' -> Math.min(6, rest);
                    case 'U' -> Math.min(10, rest);
                    default -> 2;
                };
            }
            return 1;
        }
    }
}
