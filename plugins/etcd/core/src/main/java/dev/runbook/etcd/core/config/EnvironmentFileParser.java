package dev.runbook.etcd.core.config;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Parses an environment file with the same state machine as systemd (systemd: parse_env_file_internal in
 * src/basic/env-file.c).
 */
final class EnvironmentFileParser {
    private static final String WHITESPACE = " \t\n\r";
    private static final String LINE_END = "\n\r";
    private static final String ESCAPED_IN_QUOTES = "\"\\`$";

    private enum ParserState {
        BEFORE_NAME,
        NAME,
        BEFORE_VALUE,
        VALUE,
        VALUE_ESCAPE,
        SINGLE_QUOTED,
        DOUBLE_QUOTED,
        DOUBLE_QUOTED_ESCAPE,
        COMMENT,
        COMMENT_ESCAPE
    }

    private final String text;
    private final List<EnvironmentFile.Assignment> assignments = new ArrayList<>();
    private final StringBuilder name = new StringBuilder();
    private final StringBuilder value = new StringBuilder();
    private ParserState state = ParserState.BEFORE_NAME;
    private int start;
    private int trailingWhitespace;
    private boolean afterEscapedComment;
    private OptionalLong ambiguousLine = OptionalLong.empty();

    EnvironmentFileParser(String text) {
        this.text = text;
    }

    List<EnvironmentFile.Assignment> parse() {
        for (int index = 0; index < text.length(); index++) {
            consumeCharacter(text.charAt(index), index);
        }
        switch (state) {
            case BEFORE_VALUE, VALUE, VALUE_ESCAPE, SINGLE_QUOTED, DOUBLE_QUOTED, DOUBLE_QUOTED_ESCAPE ->
                addAssignment(text.length());
            case BEFORE_NAME, NAME, COMMENT, COMMENT_ESCAPE -> {}
        }
        return assignments;
    }

    /** Returns the first line that {@link #parse} found to depend on the version of systemd. */
    OptionalLong findAmbiguousLine() {
        return ambiguousLine;
    }

    private void consumeCharacter(char character, int index) {
        boolean lineEnd = LINE_END.indexOf(character) >= 0;
        boolean isWhitespace = WHITESPACE.indexOf(character) >= 0;
        switch (state) {
            case BEFORE_NAME -> consumeCharacterBeforeName(character, isWhitespace, lineEnd, index);
            case NAME -> {
                if (lineEnd) {
                    name.setLength(0);
                    state = ParserState.BEFORE_NAME;
                } else if (character == '=') {
                    state = ParserState.BEFORE_VALUE;
                    start = index + 1;
                    trailingWhitespace = 0;
                } else {
                    name.append(character);
                }
            }
            case BEFORE_VALUE -> consumeCharacterBeforeValue(character, isWhitespace, lineEnd, index);
            case VALUE -> {
                if (lineEnd) {
                    addAssignment(index);
                } else if (character == '\\') {
                    state = ParserState.VALUE_ESCAPE;
                    trailingWhitespace = 0;
                } else {
                    trailingWhitespace = isWhitespace ? trailingWhitespace + 1 : 0;
                    value.append(character);
                }
            }
            case VALUE_ESCAPE -> {
                state = ParserState.VALUE;
                if (!lineEnd) {
                    value.append(character);
                }
            }
            case SINGLE_QUOTED -> consumeQuotedCharacter(character, '\'');
            case DOUBLE_QUOTED -> {
                if (character == '\\') {
                    state = ParserState.DOUBLE_QUOTED_ESCAPE;
                } else {
                    consumeQuotedCharacter(character, '"');
                }
            }
            case DOUBLE_QUOTED_ESCAPE -> {
                state = ParserState.DOUBLE_QUOTED;
                if (ESCAPED_IN_QUOTES.indexOf(character) >= 0) {
                    value.append(character);
                } else if (character != '\n') {
                    value.append('\\').append(character);
                }
            }
            case COMMENT -> {
                if (character == '\\') {
                    state = ParserState.COMMENT_ESCAPE;
                } else if (lineEnd) {
                    state = ParserState.BEFORE_NAME;
                }
            }
            case COMMENT_ESCAPE -> {
                afterEscapedComment = lineEnd;
                state = lineEnd ? ParserState.BEFORE_NAME : ParserState.COMMENT;
            }
        }
    }

    private void consumeCharacterBeforeName(char character, boolean isWhitespace, boolean lineEnd, int index) {
        if (character == '#' || character == ';') {
            state = ParserState.COMMENT;
        } else if (!isWhitespace) {
            if (afterEscapedComment && ambiguousLine.isEmpty()) {
                ambiguousLine = OptionalLong.of(
                        1 + text.chars().limit(index).filter(c -> c == '\n').count());
            }
            state = ParserState.NAME;
            name.append(character);
        }
        // If a comment ends with a backslash, systemd versions before 254 ignore the next line, and later versions
        // parse it. Only that one line is ambiguous, so reset afterEscapedComment.
        afterEscapedComment = afterEscapedComment && isWhitespace && !lineEnd;
    }

    private void consumeCharacterBeforeValue(char character, boolean isWhitespace, boolean lineEnd, int index) {
        if (lineEnd) {
            addAssignment(index);
        } else if (character == '\'') {
            state = ParserState.SINGLE_QUOTED;
        } else if (character == '"') {
            state = ParserState.DOUBLE_QUOTED;
        } else if (character == '\\') {
            state = ParserState.VALUE_ESCAPE;
        } else if (!isWhitespace) {
            state = ParserState.VALUE;
            value.append(character);
        }
    }

    private void consumeQuotedCharacter(char character, char quote) {
        if (character == quote) {
            state = ParserState.BEFORE_VALUE;
        } else {
            value.append(character);
        }
    }

    private void addAssignment(int end) {
        if (state == ParserState.VALUE) {
            value.setLength(value.length() - trailingWhitespace);
        }
        assignments.add(new EnvironmentFile.Assignment(name.toString().stripTrailing(), value.toString(), start, end));
        name.setLength(0);
        value.setLength(0);
        state = ParserState.BEFORE_NAME;
    }
}
