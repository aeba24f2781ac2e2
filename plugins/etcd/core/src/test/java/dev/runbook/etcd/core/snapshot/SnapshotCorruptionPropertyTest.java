package dev.runbook.etcd.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/** Checks that any corrupted file is either read or rejected as an invalid snapshot within seconds of CPU time. */
@Tag("slow")
class SnapshotCorruptionPropertyTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static byte[] validSnapshot = new byte[0];
    private static Path file = Path.of("unset");

    @BeforeContainer
    static void loadSnapshot() throws IOException {
        validSnapshot = SampleSnapshots.bytes("etcd-3.4.23-mixed");
        file = Files.createTempFile("damaged", ".db");
    }

    @AfterContainer
    static void delete() throws IOException {
        Files.delete(file);
    }

    @Property(tries = 300)
    void doesNotCrashOnSnapshotTruncatedAtAnyOffset(@ForAll @IntRange(min = 0, max = 106_527) int size) {
        assertReadOrRejected(Arrays.copyOf(validSnapshot, size));
    }

    @Property(tries = 1500)
    void doesNotCrashOnSnapshotWithBitFlippedAtAnyOffset(
            @ForAll @Size(min = 1, max = 6) List<@IntRange(min = 0, max = 106_495) Integer> offsets,
            @ForAll @IntRange(min = 0, max = 7) int bit) {
        byte[] bytes = validSnapshot.clone();
        offsets.forEach(position -> bytes[position] ^= (byte) (1 << bit));
        assertReadOrRejected(bytes);
    }

    /** Corrupts the bbolt page headers, because they largely determine how the reader traverses the snapshot. */
    @Property(tries = 1000)
    void doesNotCrashOnSnapshotWithCorruptPageHeaders(
            @ForAll @IntRange(min = 0, max = 25) int page,
            @ForAll @IntRange(min = 0, max = 80) int offset,
            @ForAll byte value,
            @ForAll byte next) {
        byte[] bytes = validSnapshot.clone();
        bytes[page * 4096 + offset] = value;
        bytes[page * 4096 + offset + 1] = next;
        assertReadOrRejected(bytes);
    }

    private static void assertReadOrRejected(byte[] bytes) {
        try {
            Files.write(file, bytes);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        var threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        assertThatCode(() -> {
                    try (SnapshotFile opened = SnapshotFile.open(file)) {
                        opened.summarize();
                        RestoredKeyspaceSummary.computeFromSnapshot(opened).predictHashKv(OptionalLong.of(1000));
                    }
                })
                .satisfies(thrown -> assertThat(thrown == null || thrown instanceof InvalidSnapshotException)
                        .as("%s", thrown)
                        .isTrue());
        assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - start)).isLessThan(LIMIT);
    }
}
