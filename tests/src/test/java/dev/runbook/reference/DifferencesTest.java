package dev.runbook.reference;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.Repository;
import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleReference.Difference;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.language.TaskSyntax;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests that no difference from Ansible is silent. The modules declare their differences, and differences.yml has those of the
 * language, and a case for each warning and refusal. {@code -Dgolden.update=true} regenerates the reference page.
 */
@Tag("slow")
class DifferencesTest extends LocalShellsTestBase {
    /** Ends the plan before any step is planned, so that no package manager of this machine runs. */
    private static final String REFUSED_PLAY = "- {hosts: a, gather_facts: false, tasks: [no_such_module: {}]}\n";

    @BeforeEach
    void createFiles() throws IOException {
        var files = Map.of(
                "bin/aptitude",
                "",
                "bin/apt-mark",
                "echo a",
                "secret",
                "$ANSIBLE_VAULT;1.1;AES256\n00\n",
                "sysctl.conf",
                "kernel.pid_max = 1\n",
                "text",
                "text\n",
                "tree/file",
                "",
                "bin/policy-rc.d",
                "");
        for (var file : files.entrySet()) {
            var path = directory.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        Files.write(directory.resolve("binary"), new byte[] {-1, 0, -2});
        Files.setAttribute(directory.resolve("bin/aptitude"), "unix:mode", 0755);
        Files.setAttribute(directory.resolve("bin/policy-rc.d"), "unix:mode", 0755);
        Files.setAttribute(directory.resolve("bin/apt-mark"), "unix:mode", 0755);
        Files.createSymbolicLink(directory.resolve("tree/link"), Path.of("file"));
        shellWrapper = "PATH=" + directory + "/bin:$PATH; export PATH; ";
    }

    @Test
    void hasCaseOrReasonForEachDifferenceOfModule() throws IOException {
        var cases = readEntries("modules");
        var unused = new ArrayList<>(cases);
        for (var difference : listDeclarations()) {
            if (difference.handling() == Difference.Handling.HARMLESS) {
                assertThat(difference.note()).as(difference.text()).isNotBlank();
                continue;
            }
            var found =
                    cases.stream().filter(entry -> describes(entry, difference)).toList();
            assertThat(found).as("the cases for \"%s\"", difference.text()).isNotEmpty();
            unused.removeAll(found);
            for (var entry : found) {
                var keys = difference.handling() == Difference.Handling.WARNS
                        ? List.of("warns", "unaffected")
                        : List.of("refuses", "message");
                assertThat(entry.keySet()).containsAll(entry.containsKey("test") ? List.of("test") : keys);
            }
        }
        assertThat(unused).as("the cases without a declaration").isEmpty();
    }

    @Test
    void warnsOnceOfEachDifferenceAndOnlyForAffectedTasks() throws Exception {
        var cases = readEntries("modules").stream()
                .filter(entry -> entry.containsKey("warns"))
                .toList();
        // A refused plan lists the differences only if it has a forecast.
        var affected = new StringBuilder(toPlay("a", "{command: id, ignore_errors: true}"));
        var unaffected = new StringBuilder();
        for (var entry : cases) {
            affected.append(toPlay("all", get(entry, "warns")).repeat(2));
        }

        var warnings = listProblems(affected + REFUSED_PLAY, Difference.CODE);

        assertThat(problems)
                .filteredOn(problem -> problem.code().equals(Difference.CODE))
                .as("the warnings quote no source line")
                .noneMatch(problem -> problem.toString().contains("autoclean: true"));
        assertThat(listErrors()).singleElement().asString().contains("no_such_module");
        for (var entry : cases) {
            assertThat(warnings)
                    .as(get(entry, "warns"))
                    .filteredOn(text -> text.contains(get(entry, "difference")))
                    .singleElement()
                    .asString()
                    .contains("(also at ");
        }
        for (var entry : readEntries("modules")) {
            if (entry.containsKey("unaffected")) {
                unaffected.append(toPlay("a", get(entry, "unaffected")));
            }
        }
        assertThat(listProblems(unaffected + REFUSED_PLAY, Difference.CODE)).isEmpty();
        assertThat(listErrors()).singleElement().asString().contains("no_such_module");
    }

    @Test
    void warnsOnceForAllStages() throws Exception {
        var task = "{debug: {}, when: \"r is defined and 'a' in r.msg\"}";
        var shown = new ArrayList<Problem>();
        try (var plan = prepare(toPlay("a", task + ",\n {command: 'true', failed_when: false},\n " + task))) {
            assertThat(plan.plan().warnings())
                    .filteredOn(warning -> warning.code().equals(Difference.CODE))
                    .hasSize(1);
            engine.apply(plan, new RunListener() {
                @Override
                public void accept(RunEvent event) {}

                @Override
                public void onWarnings(List<Problem> warnings) {
                    shown.addAll(warnings);
                }
            });
        }
        assertThat(shown).isEmpty();
    }

    @Test
    void refusesWhatModulesLimit() throws Exception {
        var softly = new SoftAssertions();
        for (var entry : readEntries("modules")) {
            if (entry.containsKey("refuses")) {
                problems.clear();
                plan(toPlay("a", get(entry, "refuses")));
                softly.assertThat(listErrors().toString())
                        .as(get(entry, "refuses"))
                        .contains(get(entry, "message"));
            }
        }
        softly.assertAll();
    }

    @Test
    void warnsOfEachDifferenceOfLanguageOrRefusesItOrHasReason() throws Exception {
        var softly = new SoftAssertions();
        var page = new StringBuilder("| Difference | What the plan does |\n|---|---|\n");
        for (var entry : readEntries("language")) {
            var handling = entry.containsKey("warns") ? "Warns." : "Refuses the task.";
            if (entry.containsKey("harmless")) {
                handling = "Needs no warning. " + get(entry, "harmless");
            } else if (entry.containsKey("warns")) {
                softly.assertThat(listProblems(get(entry, "warns"), Difference.CODE)
                                .toString())
                        .as(get(entry, "warns"))
                        .contains(get(entry, "message"));
                softly.assertThat(listProblems(get(entry, "unaffected"), Difference.CODE))
                        .as(get(entry, "unaffected"))
                        .isEmpty();
                softly.assertThat(listErrors()).isEmpty();
            } else if (!entry.containsKey("test")) {
                problems.clear();
                plan(toPlay("a", get(entry, "refuses")));
                softly.assertThat(listErrors().toString())
                        .as(get(entry, "refuses"))
                        .contains(get(entry, "message"));
            }
            page.append("| " + get(entry, "difference") + " | " + handling + " |\n");
        }
        softly.assertAll();
        GoldenFiles.assertReferencePageMatches("differences.md", page.toString());
    }

    /** A case that needs a prepared host is a test of another class, or a case of the interpreter. */
    @Test
    void namesOnlyTestsThatExist() throws Exception {
        var entries = new ArrayList<>(readEntries("modules"));
        entries.addAll(readEntries("language"));
        for (var entry : entries) {
            if (entry.containsKey("test")) {
                var names = get(entry, "test").split("#", 2);
                var declaration = names[0].endsWith(".java") ? "void " + names[1] + "(" : "== " + names[1] + "\n";
                assertThat(Files.readString(Repository.ROOT.resolve(names[0]))).contains(declaration);
            }
        }
    }

    private static List<Difference> listDeclarations() {
        var catalog = Catalog.installed();
        return TaskSyntax.listModules(catalog).stream()
                .flatMap(name -> catalog.findModule(name).stream())
                .flatMap(module -> module.reference().differences().stream())
                .toList();
    }

    private static boolean describes(Map<String, String> entry, Difference difference) {
        return difference.text().contains(get(entry, "difference"));
    }

    private static String toPlay(String hosts, String tasks) {
        return "- {hosts: " + hosts + ", gather_facts: false, tasks: [" + tasks + "]}\n";
    }

    private List<String> listProblems(String playbook, String code) throws Exception {
        problems.clear();
        if (plan(playbook) instanceof PlanResult.PreparedPlan prepared) {
            try (prepared) {
                problems.addAll(prepared.plan().warnings());
            }
        }
        return problems.stream()
                .filter(problem -> problem.code().equals(code))
                .map(Problem::summary)
                .distinct()
                .toList();
    }

    private List<String> listErrors() {
        return problems.stream()
                .filter(Problem::isError)
                .map(Problem::summary)
                .distinct()
                .toList();
    }

    private static String get(Map<String, String> entry, String key) {
        return Objects.requireNonNull(entry.get(key), () -> entry + " has no " + key);
    }

    private static List<Map<String, String>> readEntries(String section) throws IOException {
        var text = Files.readString(Repository.ROOT.resolve("tests/src/test/resources/differences.yml"));
        var root = YamlDocument.parse("differences.yml", text, YamlDialect.INVENTORY)
                .root()
                .orElseThrow();
        var sections = JsonMapper.shared()
                .convertValue(root.toJavaValue(), new TypeReference<Map<String, List<Map<String, String>>>>() {});
        return Objects.requireNonNull(sections.get(section));
    }
}
