package dev.runbook.engine.controller.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Repository;
import dev.runbook.engine.language.ansible.AnsibleEquivalents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Keeps the tables of the page "Coming from Ansible" equal to the hints in the error messages. */
class AnsibleReferenceTest {
    private static final Path PAGE = Repository.ROOT.resolve("docs/reference/coming-from-ansible.md");
    private static final String MARKER = "<!-- AnsibleReferenceTest generates the rest of this page. -->\n";

    @Test
    void listsEveryAnsibleHintInDocumentation() throws IOException {
        var page = Files.readString(PAGE);
        var expected = new StringBuilder(page.substring(0, page.indexOf(MARKER) + MARKER.length()));
        for (var section : AnsibleEquivalents.Section.values()) {
            expected.append("\n### " + getTitle(section) + "\n\n| Ansible | In a runbook |\n|---|---|\n");
            AnsibleEquivalents.listAll().stream()
                    .filter(row -> row.section() == section)
                    .forEach(row -> expected.append(formatRow(row)));
        }
        if (Boolean.getBoolean("golden.update")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(Files.readString(PAGE)).isEqualTo(expected.toString());
    }

    private static String getTitle(AnsibleEquivalents.Section section) {
        return switch (section) {
            case PLAY -> "Play keywords";
            case TASK -> "Task keywords";
            case MODULE -> "Modules";
            case PARAMETER -> "Module parameters";
        };
    }

    private static String formatRow(AnsibleEquivalents.AnsibleEquivalent row) {
        var names = row.names().stream()
                .map(name -> name.contains(" ") ? name : "`" + name + "`")
                .collect(Collectors.joining(", "));
        return "| " + names + " | " + Character.toUpperCase(row.hint().charAt(0))
                + row.hint().substring(1) + ". |\n";
    }
}
