package dev.runbook.engine.formats.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PathGlobTest {
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void matchesManyWildcardsWithoutBacktracking() {
        var letters = "a".repeat(200);

        assertThat(PathGlob.expand("/", "*a".repeat(30) + "*[b]?", _ -> List.of(letters, letters + "bcbc", "abc")))
                .containsExactly("/" + letters + "bcbc");
    }
}
