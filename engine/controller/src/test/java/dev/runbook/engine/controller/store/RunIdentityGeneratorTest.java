package dev.runbook.engine.controller.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunIdentityGeneratorTest {
    /** Among 1,500 random values of 16 bits, about 17 pairs are equal. */
    @Test
    void givesRunsOfTheSameSecondDifferentIds(@TempDir Path directory) throws IOException {
        var store = RunStore.forDirectory(directory);
        var clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

        for (int count = 0; count < 1500; count++) {
            var run = store.runDirectory(
                    RunIdentityGenerator.createRunIdentity(store, clock).id());
            assertThat(run).doesNotExist();
            Files.createDirectories(run);
        }
    }

    @Test
    void ordersRunsOfTheSameSecond(@TempDir Path directory) {
        var store = RunStore.forDirectory(directory);
        var ids = IntStream.range(0, 100)
                .mapToObj(count -> Clock.fixed(Instant.ofEpochMilli(10L * count), ZoneOffset.UTC))
                .map(clock ->
                        RunIdentityGenerator.createRunIdentity(store, clock).id())
                .toList();

        assertThat(ids).isSorted();
    }
}
