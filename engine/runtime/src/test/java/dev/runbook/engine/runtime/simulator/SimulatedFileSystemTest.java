package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedFileSystem.PUBLIC_FILE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem.FileEntry;
import org.junit.jupiter.api.Test;

class SimulatedFileSystemTest {
    private static final PathAttributes PRIVATE_FILE = new PathAttributes("0600", 0, 0);

    private final SimulatedFileSystem tree = new SimulatedFileSystem();

    @Test
    void changesAttributesUnderEveryNameOfInode() {
        tree.createEntry("/original", "text", PUBLIC_FILE);
        tree.createEntry("/copy", "text", PUBLIC_FILE);
        tree.putHardLink("/link", find("/original"));
        tree.renamePath("/link", "/renamed");

        var _ = tree.setAttributes("/original", PRIVATE_FILE);

        assertThat(find("/original").attributes()).isEqualTo(PRIVATE_FILE);
        assertThat(find("/renamed").attributes()).isEqualTo(PRIVATE_FILE);
        assertThat(find("/copy").attributes()).isEqualTo(PUBLIC_FILE);
        assertThat(tree.hasSeveralNames(find("/original"))).isTrue();
        assertThat(tree.hasSeveralNames(find("/copy"))).isFalse();
    }

    @Test
    void changesOnlyRemainingNameAfterOtherNameWasReplaced() {
        tree.createEntry("/original", "text", PUBLIC_FILE);
        tree.putHardLink("/link", find("/original"));
        tree.putEntry("/original", "text", PUBLIC_FILE);

        var _ = tree.setAttributes("/link", PRIVATE_FILE);

        assertThat(find("/link").attributes()).isEqualTo(PRIVATE_FILE);
        assertThat(find("/original").attributes()).isEqualTo(PUBLIC_FILE);
        assertThat(tree.hasSeveralNames(find("/link"))).isFalse();
    }

    private FileEntry find(String path) {
        return tree.findEntryAt(path).orElseThrow();
    }
}
