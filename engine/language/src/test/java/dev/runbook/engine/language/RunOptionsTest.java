package dev.runbook.engine.language;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleAnswers;
import dev.runbook.AnsibleBinary;
import dev.runbook.LocalBinaries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;

@Tag("ansible")
class RunOptionsTest {
    private static final List<Set<String>> TASKS = List.of(
            Set.of(),
            Set.of("a"),
            Set.of("b"),
            Set.of("a", "b"),
            Set.of("always"),
            Set.of("always", "b"),
            Set.of("never", "a"));

    private static final List<Selection> SELECTIONS = List.of(
            new Selection("a", "b"),
            new Selection("all", "all"),
            new Selection("tagged", "always"),
            new Selection("untagged", "tagged"));

    private record Selection(String wanted, String skipped) {}

    @RegisterExtension
    private final AnsibleAnswers ansible = new AnsibleAnswers(List.of(), List.of());

    @Test
    void selectsSameTasksAsAnsible(@TempDir Path directory) throws Exception {
        var playbook = new StringBuilder("- hosts: all\n  tasks:\n");
        for (int index = 0; index < TASKS.size(); index++) {
            playbook.append(
                    "    - {name: task" + index + ", debug: {}, tags: " + new TreeSet<>(TASKS.get(index)) + "}\n");
        }
        Files.writeString(directory.resolve("site.yml"), playbook);

        for (var selection : SELECTIONS) {
            var arguments = List.of("--tags=" + selection.wanted(), "--skip-tags=" + selection.skipped());
            var expected = ansible.ask(
                    arguments + "\n" + playbook,
                    new TypeReference<List<String>>() {},
                    () -> listTasks(directory, arguments));
            var options = new RunOptions(Set.of(selection.wanted()), Set.of(selection.skipped()), false);
            var selected = new ArrayList<String>();
            for (int index = 0; index < TASKS.size(); index++) {
                if (options.selectsTask(TASKS.get(index))) {
                    selected.add("task" + index);
                }
            }
            assertThat(selected).as("%s of%n%s", arguments, playbook).isEqualTo(expected);
        }
    }

    private static List<String> listTasks(Path directory, List<String> arguments)
            throws IOException, InterruptedException {
        var command =
                new ArrayList<>(List.of("env", "LC_ALL=C.UTF-8", AnsibleBinary.find(), "site.yml", "--list-tasks"));
        command.addAll(arguments);
        return Pattern.compile("task\\d+")
                .matcher(LocalBinaries.run(directory, command))
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
