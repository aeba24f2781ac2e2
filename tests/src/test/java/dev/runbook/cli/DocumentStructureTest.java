package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the pages for an incident and the guide for contributors stay short and consistent. */
class DocumentStructureTest {
    /** Matches a word as {@code wc -w} counts it. */
    private static final Pattern WORD = Pattern.compile("\\S+");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "diagnose-a-cluster",
                "restore-a-cluster",
                "recover-from-lost-quorum",
                "when-old-hosts-return",
                "undelete-objects",
                "recover-a-failed-run",
                "move-to-new-hosts"
            })
    void keepsIncidentPageShortWithSameFirstCommandAsReadmeAndIndex(String name) throws IOException {
        var path = "how-to/" + name + ".md";
        var page = read("docs/" + path);
        var firstCommand = page.lines()
                .filter(line -> line.startsWith("runbook "))
                .findFirst()
                .orElseThrow();

        assertThat(countWords(page)).as("words in %s", path).isLessThanOrEqualTo(600);
        assertThat(page.lines().filter(line -> line.startsWith("## ")))
                .containsExactly("## What you will see", "## If it fails", "## How to go back");
        var row = path + ") | `" + firstCommand + "` |";
        assertThat(read("README.md")).contains(row);
        assertThat(read("docs/README.md")).contains(row);
    }

    @Test
    void keepsPageOnProtectionShort() throws IOException {
        assertThat(countWords(read("docs/how-to/protect-a-cluster.md"))).isLessThanOrEqualTo(600);
    }

    @Test
    void keepsContributingGuideShortAndStartsItWithWhereThingsGo() throws IOException {
        var guide = read("CONTRIBUTING.md");

        assertThat(countWords(guide)).as("words in CONTRIBUTING.md").isLessThanOrEqualTo(1200);
        assertThat(guide).startsWith("# Contributing\n\n## Where things go\n");
    }

    private static long countWords(String text) {
        return WORD.matcher(text).results().count();
    }

    private static String read(String path) throws IOException {
        return Files.readString(CliRunner.home().resolve(path));
    }
}
