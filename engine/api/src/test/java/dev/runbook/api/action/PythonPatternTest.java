package dev.runbook.api.action;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.TextParseException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares matches and captures with those of Python 3.11 or later. Use {@code -Dseed} and {@code -Dpatterns} for more cases. */
@Tag("slow")
class PythonPatternTest {
    private static final String ORACLE = """
        import re, sys, warnings
        warnings.simplefilter('ignore')
        for line in open(sys.argv[1]):
            mode, pattern, text = (bytes.fromhex(field) for field in line.split(','))
            if mode == b'text':
                pattern, text = pattern.decode(), text.decode()
            try:
                match = re.search(pattern, text)
            except re.error:
                print('invalid')
                continue
            groups = (match[0],) + match.groups() if match else ()
            print(','.join('-' if g is None else '=' + (g.encode() if mode == b'text' else g).hex() for g in groups))
        """;

    /** Patterns that both templates and file steps must accept. */
    private static final List<String> ACCEPTED = List.of(
            "(?>a+)b",
            "a*+b",
            "(?<=a|b)b",
            "(a|b)+\\1",
            "(\\w)+",
            "a(.|\\n)*b",
            "((a|\\s)){2,}?b",
            "(?:([^a]|A)*a)+",
            "(?i)(a|(?-i:b)|\\n)+",
            "(?=(\\w\\w))",
            "(?m:^b)",
            "(?:(a)b)*a",
            "(?x) a \\ ? b # note",
            "(?a)\\w+",
            "a(?#note)b",
            "(?P<n>a)(?P=n)",
            "\\141\\v?",
            "[\\b a]",
            "(?i)A(?-i:b)");

    private static final Pattern POSSESSIVE_GROUP = Pattern.compile("\\)([*+?]|\\{[\\d,]*})\\+");

    private final SplittableRandom random = new SplittableRandom(Long.getLong("seed", 1));

    private record Case(boolean isText, String pattern, String text) {}

    @Test
    void matchesAndCapturesAsPythonDoes(@TempDir Path directory) throws Exception {
        var cases = new ArrayList<Case>();
        var patterns = Stream.concat(
                ACCEPTED.stream(),
                Stream.generate(() -> pick("", "", "", "(?i)", "(?m)", "(?s)", "(?a)") + generateSequence(3))
                        .limit(Integer.getInteger("patterns", 2000)));
        boolean isOracleFaulty = mismatchesPossessiveGroups();
        patterns.filter(pattern ->
                        !isOracleFaulty || !POSSESSIVE_GROUP.matcher(pattern).find())
                .forEach(pattern -> {
                    for (int count = 0; count < 6; count++) {
                        cases.add(new Case(
                                count % 2 == 0,
                                pattern,
                                repeat(8, () -> pick("a", "a", "b", "b", "A", " ", "\n", "\u00e9"))));
                    }
                });
        var input = Files.write(
                directory.resolve("cases"),
                cases.stream()
                        .map(each -> toHex(each.isText() ? "text" : "bytes") + "," + toHex(each.pattern()) + ","
                                + toHex(each.text()))
                        .toList());
        var python = new ProcessBuilder("python3", "-c", ORACLE, input.toString())
                .redirectErrorStream(true)
                .start();
        var expected = python.inputReader(StandardCharsets.UTF_8).lines().toList();
        assertThat(python.waitFor()).as(expected.getLast()).isZero();

        var differences = new ArrayList<String>();
        for (int index = 0; index < cases.size(); index++) {
            var actual = describeMatch(cases.get(index));
            if (!expected.get(index).matches(actual)) {
                differences.add(cases.get(index) + ": " + actual + " instead of " + expected.get(index));
            }
        }
        assertThat(differences).isEmpty();
    }

    /** Python 3.11.2 of Debian 12 keeps the position of a failed attempt in a possessive group. Version 3.11.5 fixed that. */
    private static boolean mismatchesPossessiveGroups() throws Exception {
        var check = "import sys; sys.exit(sys.version_info >= (3, 11, 5))";
        return new ProcessBuilder("python3", "-c", check).start().waitFor() == 0;
    }

    /** Returns a regular expression for the oracle's line, in which a refused part matches anything. */
    private static String describeMatch(Case each) {
        boolean mustAccept = ACCEPTED.contains(each.pattern());
        PythonPattern pattern;
        try {
            pattern = each.isText() ? PythonPattern.forText(each.pattern(), "") : new PythonPattern(each.pattern());
        } catch (TextParseException e) {
            return !mustAccept && String.valueOf(e.getMessage()).contains("not supported") ? ".*" : "invalid";
        }
        var match = pattern.toJava()
                .matcher(
                        each.isText()
                                ? each.text()
                                : new String(
                                        each.text().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        var groups = new ArrayList<String>();
        for (int group = match.find() ? 0 : Integer.MAX_VALUE; group <= match.groupCount(); group++) {
            try {
                var capture = match.group(pattern.findGroup(Integer.toString(group)));
                groups.add(
                        capture == null
                                ? "-"
                                : "="
                                        + HexFormat.of()
                                                .formatHex(capture.getBytes(
                                                        each.isText()
                                                                ? StandardCharsets.UTF_8
                                                                : StandardCharsets.ISO_8859_1)));
            } catch (TextParseException e) {
                groups.add(mustAccept ? "refused" : "[^,]+");
            }
        }
        return String.join(",", groups);
    }

    private static String toHex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    private String generateSequence(int depth) {
        return generateItem(depth) + repeat(2, () -> pick("", "", "", "|") + generateItem(depth));
    }

    private String generateItem(int depth) {
        if (random.nextInt(10) == 0) {
            return pick("^", "$", "\\b", "\\Z", "(?<=a|b)", "(?<!(a)b)", "(?<=(.))", "(?<=a|bb)", "\\1");
        }
        var atom = depth > 0 && random.nextInt(5) < 2
                ? pick("(", "(", "(", "(?:", "(?:", "(?>", "(?=", "(?!", "(?i:", "(?-i:", "(?ms:")
                        + generateSequence(depth - 1) + ")"
                : pick("a", "a", "b", "b", ".", "\\w", "\\s", "[^a]", "\u00c9", "\\u00e9");
        return atom + (random.nextInt(5) < 2 ? pick("*", "+", "?", "*?", "+?", "??", "{2}", "{,2}", "*+", "?+") : "");
    }

    private String repeat(int maximum, Supplier<String> part) {
        return Stream.generate(part).limit(random.nextInt(maximum + 1)).collect(Collectors.joining());
    }

    private String pick(String... values) {
        return values[random.nextInt(values.length)];
    }
}
