package dev.runbook.engine.language.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the file name that the hint suggests for exporting an inventory. The ansible-inventory command overwrites its
 * {@code --output} file without asking, and reads every file in an inventory directory.
 */
class InventoryExportHintTest {
    @TempDir
    Path directory;

    private String buildHint(String... sources) {
        return InventoryExportHint.buildHint(
                List.of(sources).stream().map(Path::of).toList(), directory.resolve("prod"));
    }

    @Test
    void suggestsUnusedExportFileNameOutsideInventoryDirectories() throws IOException {
        Files.createDirectory(directory.resolve("prod"));
        assertThat(buildHint("hosts.yml", "constructed.yml"))
                .contains("-i hosts.yml -i constructed.yml --list --yaml --output runbook-hosts.yml)");
        assertThat(buildHint(".")).contains("-i . --list --yaml --output ../runbook-hosts.yml)");
        Files.createFile(directory.resolve("runbook-hosts.yml"));
        assertThat(buildHint(".")).contains("--output ../runbook-hosts-2.yml)");
    }
}
