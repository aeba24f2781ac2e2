package dev.runbook.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleAnswers;
import dev.runbook.AnsibleBinary;
import dev.runbook.LocalBinaries;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.SecretText;
import dev.runbook.engine.transport.shell.script.ShellLibrary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Compares generated text edits and symbolic modes with Ansible. The property {@code edits.count} sets their number. */
@Tag("slow")
@Tag("ansible")
class FileModulesDifferentialTest {
    private static final int COUNT = Integer.getInteger("edits.count", 2000);
    private static final String BEGIN = "# BEGIN ANSIBLE MANAGED BLOCK";
    private static final String END = "# END ANSIBLE MANAGED BLOCK";
    private static final Path ORACLE = Path.of("src/test/resources/oracles/file_modules.py");

    @RegisterExtension
    private final AnsibleAnswers ansible =
            new AnsibleAnswers(List.of("edits.count", "differential.seed"), List.of(ORACLE));

    private final SplittableRandom random = new SplittableRandom(Long.getLong("differential.seed", 1));

    @TempDir
    private Path directory;

    /** The content has one character for each byte. */
    record EditCase(String content, Map<String, String> parameters) {
        Optional<String> find(String name) {
            return Optional.ofNullable(parameters.get(name));
        }

        boolean has(String name) {
            return parameters.containsKey(name);
        }

        String apply() {
            TextEdit edit = has("block")
                    ? new BlockEdit(
                            SecretText.of(find("block").orElseThrow()),
                            BEGIN,
                            END,
                            find("insertafter"),
                            find("insertbefore"),
                            has("prepend_newline"),
                            has("append_newline"))
                    : new LineEdit(
                            !has("state"),
                            SecretText.of(find("line").orElseThrow()),
                            find("regexp"),
                            find("search_string"),
                            find("insertafter"),
                            find("insertbefore"),
                            has("backrefs"),
                            has("firstmatch"));
            if (edit instanceof LineEdit line) {
                line.validate();
            } else {
                ((BlockEdit) edit).validate();
            }
            return edit.apply(content, edit.text().toString());
        }

        /** A documented difference: Ansible may join the new line to a last line that has no line break. */
        String separateJoinedLines(String result) {
            var line = new String(find("line").orElse("").getBytes(StandardCharsets.UTF_8), ISO_8859_1) + "\n";
            return has("line") && has("insertafter") && !content.endsWith("\n") && result.equals(content + line)
                    ? content + "\n" + line
                    : result;
        }

        /** A documented difference, which TextEditTest covers: line breaks hide existing text from Ansible. */
        boolean hasTextThatAnsibleMisses() {
            var terminated = "\n" + content + "\r\n";
            return has("block")
                    ? terminated.contains(BEGIN + "\r\n") || terminated.contains(END + "\r\n")
                    : find("line")
                            .filter(line -> line.contains("\n")
                                    && terminated.replaceAll("\r+\n", "\n").contains("\n" + line.strip() + "\n"))
                            .isPresent();
        }

        /** A documented difference, which TextEditTest covers: such a file is refused. */
        boolean hasStrayMarker() {
            var markers = content.lines().filter(List.of(BEGIN, END)::contains).collect(Collectors.joining());
            return !List.of("", BEGIN + END).contains(markers);
        }

        /** A documented difference: Ansible miscounts the lines of other text than ASCII, and fails at the end of a file. */
        boolean searchesWholeFile() {
            return has("block") && parameters.values().stream().anyMatch(value -> value.startsWith("(?m"));
        }
    }

    record ModeCase(String mode, String current, boolean directory, int umask) {
        String describe() {
            return "%s on %s %s, umask %03o".formatted(mode, directory ? "directory" : "file", current, umask);
        }
    }

    @Test
    void editsTextLikeAnsibleOrRefuses() throws Exception {
        var cases = Stream.generate(this::generateEdit)
                .filter(each -> !each.hasTextThatAnsibleMisses() && !each.hasStrayMarker())
                .limit(COUNT)
                .toList();
        var answers = ansible.askAll(
                cases,
                each -> each.parameters() + " in " + each.content(),
                new TypeReference<Optional<String>>() {},
                this::callModules);
        var differences = new ArrayList<String>();
        int changed = 0;
        int refused = 0;
        for (int index = 0; index < COUNT; index++) {
            var each = cases.get(index);
            var expected = answers.get(index);
            try {
                var actual = each.apply();
                changed += actual.equals(each.content()) ? 0 : 1;
                if (!expected.map(text -> actual.equals(text) || actual.equals(each.separateJoinedLines(text)))
                        .orElse(each.searchesWholeFile())) {
                    differences.add(
                            JsonMapper.shared().writeValueAsString(List.of(each, expected.orElse("failed"), actual)));
                }
            } catch (IllegalArgumentException e) {
                refused += expected.isPresent() ? 1 : 0;
            }
        }
        System.out.printf(
                "%d edits: %d changed the file, %d failed in Ansible, %d more were refused, %d differ%n",
                COUNT, changed, answers.stream().filter(Optional::isEmpty).count(), refused, differences.size());
        assertThat(differences.stream().limit(10)).isEmpty();
        assertThat(changed).isGreaterThan(COUNT / 2);
        assertThat(refused).isLessThanOrEqualTo(COUNT / 50);
    }

    @Test
    void evaluatesSymbolicModesLikeAnsibleInPlannerAndShell() throws Exception {
        var cases = Stream.generate(() -> new ModeCase(
                        generateClause() + repeat(2, () -> "," + generateClause()),
                        "%04o".formatted(random.nextInt(010000)),
                        random.nextBoolean(),
                        random.nextInt(0100)))
                .limit(COUNT)
                .toList();
        var expected =
                ansible
                        .askAll(cases, ModeCase::describe, new TypeReference<Optional<String>>() {}, this::callModules)
                        .stream()
                        .map(Optional::orElseThrow)
                        .toList();
        var script = new StringBuilder(
                ShellScript.of(ShellLibrary.class, "contents.sh").readText());
        var predicted = new ArrayList<String>();
        for (var each : cases) {
            var mode = FileMode.applyUmask(each.mode(), each.umask());
            predicted.add(FileMode.apply(mode, each.current(), each.directory()));
            script.append("\nrb_evaluate_mode %s %s %s; echo $rb_mode"
                    .formatted(
                            String.join(",", FileMode.expand(mode, 0)),
                            each.current(),
                            each.directory() ? "/" : "/bin/sh"));
        }
        assertThat(predicted).isEqualTo(expected);
        assertThat(LocalBinaries.run(
                                Path.of("."),
                                "sh",
                                Files.writeString(directory.resolve("modes.sh"), script)
                                        .toString())
                        .lines()
                        .toList())
                .isEqualTo(expected);
    }

    private String generateClause() {
        Supplier<String> operation =
                () -> pick("+", "-", "=") + repeat(3, () -> pick("r", "w", "x", "X", "s", "t", "u", "g", "o"));
        return pick("", "a", "u", "g", "o", "ug", "go", "ou") + operation.get() + repeat(1, operation);
    }

    private EditCase generateEdit() {
        var parameters = new TreeMap<String, String>();
        boolean isBlock = chance(30);
        parameters.put(isBlock ? "block" : "line", pick("a", "ab", "a=1", "", "caf\u00e9", "$1\\1", "a\nb", "a\n"));
        for (var flag : isBlock ? List.of("prepend_newline", "append_newline") : List.of("firstmatch")) {
            if (chance(30)) {
                parameters.put(flag, "true");
            }
        }
        if (!isBlock && chance(70)) {
            parameters.put("regexp", generatePattern(2));
            if (chance(40)) {
                parameters.put(
                        "regexp",
                        "(?P<n>" + generateSequence(1) + ")(" + generateSequence(0) + ")?"
                                + pick("", "", "\\1", "(?P=n)", "\\2", "$", "|b"));
                parameters.put("backrefs", "true");
                parameters.put("line", "<\\g<0>|\\1|\\2>" + pick("", "\\g<n>0", "\\n", "\\.\\\\", "\\101\\0", "$1"));
            }
        } else if (!isBlock && chance(30)) {
            parameters.put("search_string", pick("a", ".", "\u00e9", "b\n"));
        }
        if (!isBlock && chance(25)) {
            parameters.put("state", "absent");
        } else if (chance(60)) {
            parameters.put(
                    pick("insertafter", "insertbefore"), chance(20) ? pick("BOF", "EOF", "") : generatePattern(1));
        }
        Supplier<String> line = () -> isBlock && chance(30)
                ? pick(BEGIN, END, BEGIN + "\nold\n" + END)
                : repeat(
                        4,
                        () -> pick(
                                "a",
                                "a",
                                "b",
                                "ab",
                                "A",
                                "=1",
                                " ",
                                "\t",
                                "#",
                                "[",
                                "]",
                                "{",
                                "&",
                                "-",
                                ".",
                                "\0",
                                "\013",
                                "\205",
                                "\303\251",
                                "\343"));
        var generated = new EditCase(
                repeat(7, () -> line.get() + pick("\n", "\n", "\n", "\n", "\r\n", "\r"))
                        + (chance(25) ? line.get() : ""),
                parameters);
        return generated.searchesWholeFile()
                ? new EditCase(generated.content().replaceAll("\\P{ASCII}", "?"), parameters)
                : generated;
    }

    private String generatePattern(int depth) {
        return (chance(30) ? pick("(?i)", "(?m)", "(?s)", "(?x)", "(?ms)") : "") + generateSequence(depth);
    }

    private String generateSequence(int depth) {
        return generateItem(depth) + repeat(2, () -> generateItem(depth));
    }

    private String generateItem(int depth) {
        if (chance(20)) {
            return pick("^", "$", "\\b", "\\B", "\\A", "\\Z", "|", "(?<=a)", "(?<!\\s)", "(?#note)");
        }
        if (chance(1)) {
            return pick(
                    "(", ")", "[", "*", "\\h", "\\p{L}", "\\Q", "[b-a]", "a{2,1}", "(?<n>a)", "a*+", "\\9", "[\\w-a]");
        }
        var atom = depth > 0 && chance(25)
                ? pick("(?:", "(?:", "(?i:", "(?=", "(?!", depth > 1 ? "(" : "(?s:") + generateSequence(depth - 1) + ")"
                : chance(50)
                        ? pick("a", "b", ".", "\\s", "\\w", "\\S")
                        : pick(
                                "\\d",
                                "\\W",
                                " ",
                                "#",
                                "{",
                                "}",
                                "]",
                                "\\.",
                                "\\n",
                                "\\v",
                                "\\0",
                                "\\141",
                                "\\xc3",
                                "\u00e9",
                                "[^a]",
                                "[]a]",
                                "[a&&b]",
                                "[[:space:]]",
                                "[a-]",
                                "[^\\W1]",
                                "[A-a]",
                                "[^A-Z]",
                                "[ #\\b]");
        return atom + (chance(40) ? pick("*", "+", "?", "*?", "+?", "??", "{2}", "{,2}", "{1,}", "{,}", "{}") : "");
    }

    private String repeat(int maximum, Supplier<String> part) {
        return Stream.generate(part).limit(random.nextInt(maximum + 1)).collect(Collectors.joining());
    }

    private String pick(String... values) {
        return values[random.nextInt(values.length)];
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    /** Returns the answers of {@code file_modules.py}, which calls Ansible's modules without a playbook. */
    private List<Optional<String>> callModules(List<? extends Record> cases) throws IOException, InterruptedException {
        JsonMapper.shared().writeValue(directory.resolve("cases"), cases);
        var output = AnsibleBinary.runPython(Path.of("."), List.of(ORACLE.toString(), directory.toString()));
        return Stream.of(JsonMapper.shared().readValue(output, String[].class))
                .map(Optional::ofNullable)
                .toList();
    }
}
