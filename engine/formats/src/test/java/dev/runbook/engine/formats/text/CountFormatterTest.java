package dev.runbook.engine.formats.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CountFormatterTest {
    @Test
    void usesSingularNounOnlyWhenCountIsOne() {
        assertThat(CountFormatter.format(0, "host")).isEqualTo("0 hosts");
        assertThat(CountFormatter.format(1, "host")).isEqualTo("1 host");
        assertThat(CountFormatter.format(1, "entry", "entries")).isEqualTo("1 entry");
        assertThat(CountFormatter.format(21, "entry", "entries")).isEqualTo("21 entries");
    }
}
