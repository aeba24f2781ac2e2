package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.Values;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;

/**
 * One term of the lookup {@code password}.
 *
 * @param file keeps the password for later runs, unless it is {@code /dev/null}
 */
record PasswordRequest(String file, int length, String alphabet) {
    private static final String LOWERCASE = "abcdefghijklmnopqrstuvwxyz";
    private static final String UPPERCASE = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final String DIGITS = "0123456789";
    private static final String PUNCTUATION = "!#$%&()*+,-./:;<=>?@[\\]^_`{|}~";
    private static final String WHITESPACE = " \t\n\r\013\f";
    private static final List<String> DEFAULT_SETS = List.of("ascii_letters", "digits", ".,:-_");

    /** Parses a path that may be followed by NAME=VALUE. Such a setting overrides the one in {@code options}. */
    static PasswordRequest parse(String term, ModuleArguments options) {
        var settings = new ModuleArguments(new HashMap<>(options.values()), Set.of());
        var words = term.strip().split(" +(?=\\w+=)", -1);
        for (var word : List.of(words).subList(1, words.length)) {
            var nameAndValue = word.split("=", 2);
            settings.put(nameAndValue[0], nameAndValue[1]);
        }
        var length = Values.toText(settings.take("length").orElse(20L));
        var alphabet = new StringBuilder();
        for (var set : listSets(settings.take("chars").orElse(DEFAULT_SETS))) {
            alphabet.append(expand(set));
        }
        Refusals.requireNoneLeft(settings);
        if (words[0].isEmpty() || words[0].contains("\0")) {
            throw JinjaException.invalid("the lookup password needs the path of a file, or /dev/null");
        }
        if (!length.matches("[1-9]\\d{0,4}") || alphabet.isEmpty()) {
            throw JinjaException.invalid(
                    "the lookup password needs a `length` from 1 to 99999, and at least one character in `chars`");
        }
        return new PasswordRequest(words[0], Integer.parseInt(length), alphabet.toString());
    }

    private static List<String> listSets(Object chars) {
        if (chars instanceof List<?> items) {
            return items.stream().map(Values::toText).toList();
        }
        // As in Ansible, two commas stand for a comma.
        var text = Values.toText(chars);
        var sets = new ArrayList<>(List.of(text.split(",", -1)));
        if (text.contains(",,")) {
            sets.add(",");
        }
        return List.copyOf(sets);
    }

    /** Returns a constant of Python's module {@code string}, or else the characters themselves. Ansible omits quotes. */
    private static String expand(String set) {
        return switch (set) {
            case "ascii_lowercase" -> LOWERCASE;
            case "ascii_uppercase" -> UPPERCASE;
            case "ascii_letters" -> LOWERCASE + UPPERCASE;
            case "digits" -> DIGITS;
            case "hexdigits" -> DIGITS + "abcdefABCDEF";
            case "octdigits" -> "01234567";
            case "punctuation" -> PUNCTUATION;
            case "whitespace" -> WHITESPACE;
            case "printable" -> DIGITS + LOWERCASE + UPPERCASE + PUNCTUATION + WHITESPACE;
            default -> set.replaceAll("[\"']", "");
        };
    }

    String generate() {
        var characters = alphabet.codePoints().toArray();
        var random = new SecureRandom();
        var password = new StringBuilder();
        for (int index = 0; index < length; index++) {
            password.appendCodePoint(characters[random.nextInt(characters.length)]);
        }
        return password.toString();
    }
}
