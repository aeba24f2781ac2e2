package dev.runbook.engine.formats.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class YamlDocumentTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        a: b\\n\\tc: d              | 2:1 yaml-tab: tabs cannot be used for indentation in YAML
        a: [1, 2\\nb: c             | 1:4 yaml-syntax: unclosed bracket
        a: [1 2: 3: 4]             | 1:11 yaml-syntax: expected a comma or ]
        a: {b: c\\nd: e             | 1:4 yaml-syntax: unclosed bracket
        a: "x\\nb: c                | 1:4 yaml-syntax: unterminated quoted string
        a: b: c                    | 1:5 yaml-syntax: unexpected colon: a mapping is not allowed here
        a: 'it's'                  | 1:8 yaml-syntax: unexpected content after the end of the value
        a: @b                      | 1:4 yaml-syntax: an unquoted value cannot start with @
        a: - b                     | 1:4 yaml-syntax: a list cannot start on the same line as its key
        a: "\\\\q"                  | 1:6 yaml-syntax: unknown escape sequence in a double-quoted string
        a:\\n  - b\\n c: d           | 3:2 yaml-syntax: the indentation of this line does not match any enclosing block
        a: }                       | 1:4 yaml-syntax: expected a value
        x:\\n  - n: x\\n    f\\n    b: 1| 3:5 yaml-syntax: expected a key followed by a colon
        a: *b                      | 1:4 yaml-alias: undefined alias: no anchor &b is defined before this point
        a: &b [*b]                 | 1:8 yaml-alias: alias *b is used inside its own anchor
        a: b\\n---\\nc: d           | 2:1 yaml-multiple-documents: the file contains more than one YAML document
        a: 1\\nb: 2\\na: 3          | 3:1 duplicate-key: duplicate key "a"; first defined at line 1, column 1
        a: !!python/object x       | 1:4 yaml-tag: tag !!python/object is not allowed here
        a: !vault x                | 1:4 yaml-tag: tag !vault is not allowed here
        a: {{ x }}                 | 1:5 yaml-key: a mapping cannot be used as a key
        a: !!int x                 | 1:4 yaml-tag: "x" is not a valid !!int value
        hosts: *                   | 1:8 yaml-syntax: expected a name immediately after * or &
        {a: b}\\nc: d              | 2:1 yaml-syntax: unexpected content after the end of the document
        é𝄞: }                      | 1:6 yaml-syntax: expected a value
        """)
    void reportsProblemsWithTheirPositions(String text, String expected) {
        var document = YamlDocument.parse("f", unescape(text), YamlDialect.RUNBOOK);
        assertThat(document.problems()).hasSize(1);
        assertThat(formatProblem(document.problems().getFirst())).isEqualTo(expected);
    }

    @Test
    void rejectsControlCharacters() {
        var document = YamlDocument.parse("f", "a: b\nc: \u0007d", YamlDialect.RUNBOOK);
        assertThat(formatProblem(document.problems().getFirst()))
                .isEqualTo("2:4 yaml-syntax: the character U+0007 is not allowed in YAML");
    }

    /** A parser that reads in chunks must not split a surrogate pair, wherever a chunk ends. */
    @Test
    void readsSurrogatePairAtAnyOffset() {
        for (int before = 1000; before < 1100; before++) {
            var document =
                    YamlDocument.parse("f", "#" + "-".repeat(before) + "\uD83D\uDE00\na: b", YamlDialect.RUNBOOK);
            assertThat(document.problems()).as("after %s characters", before).isEmpty();
        }
    }

    /** A generated inventory can consist of one long line. Parsing such a line must not take quadratic time. */
    @Test
    void parsesLongLineQuickly() {
        var hosts = IntStream.range(0, 4000)
                .mapToObj(host -> "\"node" + host + "\": {\"ansible_host\": \"10.0.0." + host + "\", \"rack\": 1}")
                .collect(Collectors.joining(", ", "{", "}"));
        var threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        var document = YamlDocument.parse("f", hosts, YamlDialect.INVENTORY);
        assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - start)).isLessThan(Duration.ofSeconds(10));
        assertThat(document.problems()).isEmpty();
        assertThat(((Mapping) document.root().orElseThrow()).entries()).hasSize(4000);
    }

    @Test
    void limitsNestingDepthAndAliasExpansion() {
        var deep = YamlDocument.parse("f", "[".repeat(1000) + "]".repeat(1000), YamlDialect.RUNBOOK);
        assertThat(formatProblem(deep.problems().getFirst()))
                .isEqualTo("1:65 yaml-syntax: the nesting exceeds the limit of 64 levels");

        var laughs = new StringBuilder("a0: &a0 [x, x, x, x, x, x, x, x, x]\n");
        for (var i = 1; i < 10; i++) {
            laughs.append("a%d: &a%d [%s]\n".formatted(i, i, ("*a" + (i - 1) + ", ").repeat(9)));
        }
        var bomb = YamlDocument.parse("f", laughs.toString(), YamlDialect.INVENTORY);
        assertThat(bomb.problems()).hasSize(1);
        assertThat(bomb.problems().getFirst().code()).isEqualTo("yaml-too-large");
    }

    @Test
    void acceptsOneAliasForEachHostOfLargeInventory() {
        var text = "- &defaults {user: deploy}\n" + "- {<<: *defaults}\n".repeat(2000);
        assertThat(YamlDocument.parse("f", text, YamlDialect.INVENTORY).problems())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a:\n  b:_1\n  c: 2",
                "a:\n  b:_1",
                "a:\n__b: 1",
                "a:\n  b: 1_",
                "a:\n  -_b",
                "a:\n  b: 1_# c",
                "a: 1\n_\nb: 2"
            })
    void namesNoBreakSpaceThatStandsForSpace(String text) {
        var document = YamlDocument.parse("f", text.replace('_', '\u00a0'), YamlDialect.INVENTORY);
        assertThat(document.problems())
                .map(YamlDocumentTest::formatProblem)
                .singleElement()
                .asString()
                .startsWith("2:")
                .contains("U+00A0 (no-break space)");
    }

    @Test
    void masksPasswordInLineWithInvisibleCharacter() {
        var document = YamlDocument.parse("f", "ansible_password\u202f: tiger-lily", YamlDialect.INVENTORY);
        var location = (Problem.ProblemLocation.FileLocation)
                document.problems().getFirst().where();
        assertThat(location.position().lineText()).isEqualTo("ansible_password : **********");
    }

    @ParameterizedTest
    @CsvSource({"'1,', 500000 keys and values", "'[[', 64 levels"})
    void namesLimitThatLargeDocumentExceeds(String item, String limit) {
        var document = YamlDocument.parse("f", "[" + item.repeat(500_000) + "]", YamlDialect.INVENTORY);
        assertThat(document.problems())
                .map(Problem::summary)
                .singleElement()
                .asString()
                .contains(limit);
    }

    @Test
    void keepsNoBreakSpaceWithinText() {
        assertThat(parseToString("a: 5\u00a0km\nb: '\u00a0'", YamlDialect.INVENTORY))
                .isEqualTo("{a=5\u00a0km, b=\u00a0}");
    }

    @Test
    void typesScalarsOfRunbooksLikeAnsible() {
        assertThat(parseToString(
                        "{a: 1, b: 0x1f, c: 1.5, d: true, e: yes, f: ~, g: '1', h: 99999999999999999999}",
                        YamlDialect.RUNBOOK))
                .isEqualTo("{a=1, b=31, c=1.5, d=true, e=true, f=null, g=1, h=99999999999999999999}");
    }

    @Test
    void readsInventoriesLikeAnsible() {
        assertThat(parseToString(
                        "a: yes\nb: Off\nc: 'no'\nd: &d {x: 1, y: 2}\ne: {<<: *d, y: 3}\n", YamlDialect.INVENTORY))
                .isEqualTo("{a=true, b=false, c=no, d={x=1, y=2}, e={x=1, y=3}}");
        var opaque = (Mapping) YamlDocument.parse("f", "a: !vault |\n  AES\nb: '{{ c }}'\n", YamlDialect.INVENTORY)
                .root()
                .orElseThrow();
        assertThat(opaque.entries())
                .allMatch(entry -> entry.value() instanceof Scalar scalar && scalar.isEncryptedOrTemplated());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        a: xx foo                      ; 1:7
        a: 'it''s foo'                 ; 1:11
        a: "\\\\t\\\\x41 \\\\"foo"             ; 1:14
        a: |\\n  xx\\n    foo bar        ; 3:5
        a: >-  # comment\\n  xx\\n\\n  foo  ; 4:3
        a:\\n  - >2\\n     xx foo         ; 3:9
        a: xx\\n  yy\\n  foo              ; 3:3
        a: "xx\\\\\\n  yy foo"             ; 2:6
        𝄞: é𝄞 foo                      ; 1:9
        """)
    void findsLineAndColumnOfSubstringInYamlScalar(String text, String expected) {
        var document = YamlDocument.parse("f", unescape(text), YamlDialect.RUNBOOK);
        var scalar = firstScalar(document.root().orElseThrow());
        var part = scalar.positionOf(scalar.text().indexOf("foo"), 3);
        assertThat(part.line() + ":" + part.column()).isEqualTo(expected);
        assertThat(part.lineText().substring(part.column() - 1, part.column() - 1 + part.length()))
                .isEqualTo("foo");
    }

    @Test
    void parsesEmptyDocumentAsNull() {
        assertThat(YamlDocument.parse("f", "# only a comment\n", YamlDialect.RUNBOOK)
                        .root())
                .hasValueSatisfying(value -> assertThat(value.toJavaValue()).isNull());
    }

    private static Scalar firstScalar(YamlValue value) {
        return switch (value) {
            case Scalar scalar -> scalar;
            case Mapping mapping -> firstScalar(mapping.entries().getFirst().value());
            case YamlValue.Sequence sequence -> firstScalar(sequence.items().getFirst());
        };
    }

    private static String parseToString(String text, YamlDialect dialect) {
        var document = YamlDocument.parse("f", text, dialect);
        assertThat(document.problems()).isEmpty();
        return String.valueOf(document.root().orElseThrow().toJavaValue());
    }

    private static String formatProblem(Problem problem) {
        return switch (problem.where()) {
            case Problem.ProblemLocation.FileLocation(var position) ->
                position.line() + ":" + position.column() + " " + problem.code() + ": " + problem.summary();
            case Problem.ProblemLocation.HostLocation host -> host.toString();
            case Problem.ProblemLocation.CommandLineLocation call -> call.toString();
        };
    }

    private static String unescape(String text) {
        List<String> parts = Arrays.asList(text.split("\\\\\\\\", -1));
        return String.join(
                "\\",
                parts.stream()
                        .map(part -> part.replace("\\n", "\n").replace("\\t", "\t"))
                        .toList());
    }
}
