package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Scans for leaked secrets in files and, until closed, in the arguments of all local processes, including those in
 * containers.
 */
public final class SecretScan implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** A process gets its arguments just after its start, so it is read less often after two full scans. */
    private static final int ROUNDS_PER_FULL_SCAN = 25;

    private final Set<String> olderProcesses = new HashSet<>(listProcesses());

    private final List<String> secrets;
    private final ConcurrentSkipListSet<String> leakLocations = new ConcurrentSkipListSet<>();
    private final Thread watch = Thread.ofPlatform().daemon().unstarted(this::watchArguments);

    public SecretScan(List<String> secrets) {
        if (secrets.stream().anyMatch(secret -> secret.length() < 20)) {
            throw new IllegalArgumentException("a secret shorter than 20 characters could match by accident");
        }
        this.secrets = List.copyOf(secrets);
        watch.start();
    }

    /**
     * Keeps the {@code cmdline} file of each process open, which is several times cheaper than opening it in every round.
     * Each read returns the current arguments, also after an {@code exec}.
     */
    private void watchArguments() {
        var files = new HashMap<String, RandomAccessFile>();
        var buffer = new byte[8192];
        Set<String> inLastFullScan = Set.of();
        try {
            for (int round = 0; !Thread.currentThread().isInterrupted(); round++) {
                boolean isFull = round % ROUNDS_PER_FULL_SCAN == 0;
                openNewProcesses(files);
                files.entrySet()
                        .removeIf(process -> (isFull || !olderProcesses.contains(process.getKey()))
                                && !scanArguments(process.getKey(), process.getValue(), buffer));
                if (isFull) {
                    olderProcesses.addAll(inLastFullScan);
                    inLastFullScan = Set.copyOf(files.keySet());
                }
                // A new process may get the ID of one that has exited.
                olderProcesses.retainAll(files.keySet());
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        } finally {
            files.values().forEach(SecretScan::closeFile);
        }
    }

    private static List<String> listProcesses() {
        return Stream.of(Objects.requireNonNull(new File("/proc").list(), "cannot list /proc"))
                .filter(name -> Character.isDigit(name.charAt(0)))
                .toList();
    }

    private static void openNewProcesses(Map<String, RandomAccessFile> files) {
        for (var name : listProcesses()) {
            if (!files.containsKey(name)) {
                try {
                    files.put(name, new RandomAccessFile("/proc/" + name + "/cmdline", "r"));
                } catch (FileNotFoundException ended) {
                    // The process exited before its command-line arguments could be read.
                }
            }
        }
    }

    /** Scans the arguments of a process. If the process has exited, closes the file and returns false. */
    private boolean scanArguments(String pid, RandomAccessFile file, byte[] buffer) {
        var arguments = new StringBuilder();
        try {
            file.seek(0);
            int count;
            do {
                count = Math.max(0, file.read(buffer));
                arguments.append(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
            } while (count == buffer.length);
        } catch (IOException ended) {
            closeFile(file);
            return false;
        }
        scan("arguments of " + pid, arguments.toString());
        return true;
    }

    private static void closeFile(RandomAccessFile file) {
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a file in /proc", e);
        }
    }

    /** Records the given location as a leak if the text contains a secret. */
    public void scan(String location, String text) {
        secrets.stream().filter(text::contains).forEach(_ -> leakLocations.add(location));
    }

    public void scan(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                scan(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
    }

    /** Scans a state directory, which must have a diagnostic log. Only a command with its own process writes that log. */
    public void scanState(Path state) throws IOException {
        assertThat(state.resolve("logs")).isNotEmptyDirectory();
        scan(state);
    }

    /** Returns the locations in which secrets have been found so far. */
    public SequencedSet<String> leakLocations() {
        return leakLocations;
    }

    @Override
    public void close() {
        watch.interrupt();
    }
}
