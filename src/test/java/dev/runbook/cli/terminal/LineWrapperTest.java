package dev.runbook.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.text.OutputStyle;
import org.junit.jupiter.api.Test;

class LineWrapperTest {
    @Test
    void breaksBetweenWordsButNotInsideCommand() {
        assertThat(LineWrapper.wrap("  to go on, run `runbook resume 1234`. Then wait.", 24))
                .containsExactly("  to go on, run", "    `runbook resume 1234`.", "    Then wait.");
    }

    @Test
    void keepsLineOfDiffComplete() {
        assertThat(LineWrapper.wrap("    + listen 80 default", 10)).hasSize(1);
    }

    @Test
    void doesNotCountColourCodes() {
        assertThat(LineWrapper.wrap(OutputStyle.COLOUR.bold("one") + " two", 7)).hasSize(1);
    }
}
