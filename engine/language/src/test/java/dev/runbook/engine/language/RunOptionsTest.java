package dev.runbook.engine.language;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.AnsibleBinary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RunOptionsTest {
    private static final List<Set<String>> TASKS = List.of(
            Set.of(),
            Set.of("a"),
            Set.of("b"),
            Set.of("a", "b"),
            Set.of("always"),
            Set.of("always", "b"),
            Set.of("never", "a"));

    @ParameterizedTest
    @CsvSource({"a, b", "all, all", "tagged, always", "untagged, tagged"})
    void selectsSameTasksAsAnsible(String wanted, String skipped, @TempDir Path directory) throws IOException {
        var options = new RunOptions(Set.of(wanted), Set.of(skipped), false);
        var playbook = new StringBuilder("- hosts: all\n  tasks:\n");
        for (int index = 0; index < TASKS.size(); index++) {
            playbook.append("    - {name: task" + index + ", debug: {}, tags: " + TASKS.get(index) + "}\n");
        }
        var file = Files.writeString(directory.resolve("site.yml"), playbook);
        var ansible = new ProcessBuilder(
                        "env",
                        "LC_ALL=C.UTF-8",
                        AnsibleBinary.find(),
                        file.toString(),
                        "--list-tasks",
                        "--tags=" + wanted,
                        "--skip-tags=" + skipped)
                .redirectErrorStream(true)
                .start();
        var listed = new String(ansible.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        for (int index = 0; index < TASKS.size(); index++) {
            assertThat(options.selectsTask(TASKS.get(index)))
                    .as("%s in%n%s", TASKS.get(index), listed)
                    .isEqualTo(listed.contains("task" + index));
        }
    }
}
