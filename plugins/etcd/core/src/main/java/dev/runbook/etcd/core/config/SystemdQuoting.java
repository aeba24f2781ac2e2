package dev.runbook.etcd.core.config;

import dev.runbook.etcd.core.config.SystemdUnit.UnitFileToken;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a unit file line into words as systemd does, handling quotes and C escapes, and quotes words so that systemd
 * parses them unchanged (systemd: man systemd.syntax, "Quoting"; src/basic/extract-word.c).
 */
final class SystemdQuoting {
    private static final String SEPARATORS = " \t\n\r";

    private SystemdQuoting() {}

    /** Splits a unit file line into words, without expanding specifiers ({@code %i}) or variables ({@code $NAME}). */
    static List<UnitFileToken> splitIntoWords(String line) throws MemberConfigException {
        return split(line, false);
    }

    /**
     * Splits the value of a {@code $NAME} that is a word of its own. There, a backslash only protects the next character,
     * and a quote need not be closed (systemd: replace_env_argv in src/basic/env-util.c).
     */
    static List<String> splitVariable(String value) {
        try {
            return split(value, true).stream().map(UnitFileToken::value).toList();
        } catch (MemberConfigException e) {
            throw new IllegalStateException("the value of a variable has no invalid syntax", e);
        }
    }

    private static List<UnitFileToken> split(String line, boolean isVariable) throws MemberConfigException {
        List<UnitFileToken> words = new ArrayList<>();
        int index = 0;
        while (index < line.length()) {
            if (SEPARATORS.indexOf(line.charAt(index)) >= 0) {
                index++;
                continue;
            }
            StringBuilder value = new StringBuilder();
            int end = readWord(line, index, value, isVariable);
            words.add(new UnitFileToken(line.substring(index, end), value.toString()));
            index = end;
        }
        return List.copyOf(words);
    }

    private static int readWord(String line, int start, StringBuilder value, boolean isVariable)
            throws MemberConfigException {
        char quote = 0;
        int index = start;
        for (; index < line.length(); index++) {
            char character = line.charAt(index);
            if (character == '\\' && isVariable) {
                if (index + 1 < line.length()) {
                    value.append(line.charAt(++index));
                }
            } else if (character == '\\') {
                index = readEscape(line, index + 1, value);
            } else if (quote != 0) {
                if (character == quote) {
                    quote = 0;
                } else {
                    value.append(character);
                }
            } else if (character == '"' || character == '\'') {
                quote = character;
            } else if (SEPARATORS.indexOf(character) >= 0) {
                break;
            } else {
                value.append(character);
            }
        }
        if (quote != 0 && !isVariable) {
            throw new MemberConfigException("unclosed quote in the line '" + line + "'");
        }
        return index;
    }

    /** Decodes a systemd escape sequence into the output buffer, and returns the index of its last character. */
    private static int readEscape(String line, int index, StringBuilder value) throws MemberConfigException {
        char kind = index < line.length() ? line.charAt(index) : ' ';
        int digits = switch (kind) {
            case 'x' -> 2;
            case 'u' -> 4;
            case 'U' -> 8;
            default -> 0;
        };
        if (digits > 0 && index + digits < line.length()) {
            String hexadecimal = line.substring(index + 1, index + 1 + digits);
            if (hexadecimal.matches("[0-9a-fA-F]+")
                    && Character.isValidCodePoint(Integer.parseUnsignedInt(hexadecimal, 16))) {
                value.appendCodePoint(Integer.parseUnsignedInt(hexadecimal, 16));
                return index + digits;
            }
        }
        int simple = "abfnrtvs\\\"'".indexOf(kind);
        if (simple < 0) {
            throw new MemberConfigException("unknown escape sequence \\" + kind + " in the line '" + line + "'");
        }
        value.append("\u0007\b\f\n\r\t\u000b \\\"'".charAt(simple));
        return index;
    }

    /** Quotes an argument so that systemd expands no specifiers or variables in it. */
    static String quoteArgument(String value) {
        if (value.matches("[A-Za-z0-9_./:=,@+~\\[\\]-]+")) {
            return value;
        }
        StringBuilder quoted = new StringBuilder("\"");
        for (int index = 0; index < value.length(); index++) {
            char character = value.charAt(index);
            switch (character) {
                case '"', '\\' -> quoted.append('\\').append(character);
                case '%', '$' -> quoted.append(character).append(character);
                case '\n' -> quoted.append("\\n");
                case '\t' -> quoted.append("\\t");
                case '\r' -> quoted.append("\\r");
                default -> {
                    if (character < ' ' || character == 0x7f) {
                        quoted.append("\\x%02x".formatted((int) character));
                    } else {
                        quoted.append(character);
                    }
                }
            }
        }
        return quoted.append('"').toString();
    }
}
