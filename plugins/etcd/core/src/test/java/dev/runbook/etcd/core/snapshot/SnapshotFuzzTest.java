package dev.runbook.etcd.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.StoredObject;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the snapshot reader by randomly corrupting structurally important bytes. Runs 2,000 inputs unless
 * {@code -Dfuzz.inputs} is set, starting from {@code -Dfuzz.seed}. A failure reports the seed of its input.
 */
class SnapshotFuzzTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int PAGE = 4096;
    private static final String[] VALID_SNAPSHOTS = {
        "etcd-3.4.23-alarm",
        "etcd-3.5.16-fresh",
        "etcd-3.5.16-deleted",
        "etcd-3.5.16-deleted-compacted",
        "etcd-3.4.23-mixed",
        "etcd-3.5.16-mixed",
        "etcd-3.5.16-bumped"
    };
    /**
     * The number of small snapshots at the start of the list. The fuzzer rarely picks a large snapshot, so that
     * millions of inputs take only minutes.
     */
    private static final int SMALL_SNAPSHOT_COUNT = 4;

    private static final int LARGE_ONE_IN = 16;
    private static final long[] NUMBERS = {
        0, 1, 2, 3, 15, 16, 17, 0x7f, 0x80, 0xff, 0xffff, 0x7fff_ffffL, 0x8000_0000L, 0xffff_ffffL, Long.MAX_VALUE, -1
    };

    @TempDir
    private Path directory;

    @Test
    void doesNotCrashOrHangOnFuzzedSnapshots() throws Exception {
        long inputs = Long.getLong("fuzz.inputs", 2000);
        long first = Long.getLong("fuzz.seed", 1);
        byte[][] validSnapshots = new byte[VALID_SNAPSHOTS.length][];
        for (int number = 0; number < VALID_SNAPSHOTS.length; number++) {
            validSnapshots[number] = SampleSnapshots.bytes(VALID_SNAPSHOTS[number]);
        }
        long rejected = 0;
        for (long seed = first; seed < first + inputs; seed++) {
            Random random = new Random(seed);
            int chosen = seed % LARGE_ONE_IN == 0
                    ? SMALL_SNAPSHOT_COUNT + random.nextInt(VALID_SNAPSHOTS.length - SMALL_SNAPSHOT_COUNT)
                    : random.nextInt(SMALL_SNAPSHOT_COUNT);
            byte[] damaged = corrupt(random, validSnapshots[chosen].clone());
            boolean isRejected = !readWithinLimit(damaged, seed);
            rejected += isRejected ? 1 : 0;
        }
        // The snapshot reader must reject a significant share of the corrupted inputs. Otherwise, it is not validating
        // them.
        assertThat(rejected).isGreaterThan(inputs / 10).isLessThan(inputs);
    }

    /** Checks that reading a fuzzed snapshot stays within a CPU time limit, which does not depend on system load. */
    private boolean readWithinLimit(byte[] damaged, long seed) throws IOException {
        var threads = ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadCpuTime();
        boolean isRead = read(damaged, seed);
        assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - start))
                .as("the CPU time for seed %d", seed)
                .isLessThan(LIMIT);
        return isRead;
    }

    private boolean read(byte[] bytes, long seed) throws IOException {
        try (SnapshotFile opened = open(bytes, seed)) {
            if (seed % 8 == 0) {
                opened.summarize();
            } else {
                opened.summarizeWithoutChecksum();
            }
            RestoredKeyspaceSummary.computeFromSnapshot(opened).predictHashKv(OptionalLong.of(1000));
            KeyspaceView.openAtLatestRevision(opened).forEachKey(key -> {
                RegistryKey.of(key.keyAsString());
                StoredObject.of(key.valueBytes());
            });
            return true;
        } catch (InvalidSnapshotException rejected) {
            return false;
        } catch (RuntimeException | Error crash) {
            throw new AssertionError("seed " + seed, crash);
        }
    }

    /**
     * Opens a fuzzed snapshot, usually from memory, because writing the snapshot to a file takes longer than parsing
     * it.
     */
    @SuppressWarnings("MustBeClosedChecker") // the result owns the arena
    private SnapshotFile open(byte[] bytes, long seed) throws IOException, InvalidSnapshotException {
        if (seed % 256 == 0) {
            return SnapshotFile.open(Files.write(directory.resolve("damaged.db"), bytes));
        }
        // Use a shared arena only if several threads will read the file.
        Arena arena = seed % 8 == 0 ? Arena.ofShared() : Arena.ofConfined();
        try {
            MemorySegment file = arena.allocate(Math.max(1, bytes.length), Long.BYTES);
            MemorySegment.copy(bytes, 0, file, ValueLayout.JAVA_BYTE, 0, bytes.length);
            return SnapshotFile.of(BboltFile.of(directory.resolve("damaged.db"), arena, file));
        } catch (InvalidSnapshotException | RuntimeException | Error failure) {
            arena.close();
            throw failure;
        }
    }

    private static byte[] corrupt(Random random, byte[] bytes) {
        byte[] damaged = bytes;
        for (int times = random.nextInt(3) + 1; times > 0; times--) {
            damaged = corruptOnce(random, damaged);
        }
        return damaged;
    }

    private static byte[] corruptOnce(Random random, byte[] bytes) {
        int pages = bytes.length / PAGE;
        if (pages < 4) {
            return bytes;
        }
        ByteBuffer file = BboltEdits.of(bytes);
        int page = random.nextInt(pages) * PAGE;
        switch (random.nextInt(8)) {
            case 0 -> bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            case 1 -> file.putLong(page + random.nextInt(3) * 8, randomNumber(random));
            case 2 -> file.putShort(page + 8 + random.nextInt(2) * 2, (short) randomNumber(random));
            case 3, 4 -> file.putInt(page + 16 + random.nextInt(80) * 4, (int) randomNumber(random));
            case 5 -> System.arraycopy(bytes, random.nextInt(pages) * PAGE, bytes, page, PAGE);
            case 6 -> BboltEdits.setRoot(file, random.nextInt(pages), pages);
            default -> {
                if (random.nextInt(4) == 0) {
                    return Arrays.copyOf(bytes, random.nextInt(bytes.length));
                }
                file.putLong(page + 24 + random.nextInt(30) * 16, random.nextInt(pages));
            }
        }
        return bytes;
    }

    private static long randomNumber(Random random) {
        return random.nextBoolean() ? NUMBERS[random.nextInt(NUMBERS.length)] : random.nextInt(5000);
    }
}
