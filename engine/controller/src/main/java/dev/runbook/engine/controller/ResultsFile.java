package dev.runbook.engine.controller;

import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.io.OwnerOnly;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Everything that the interpreter of a run has read, in order, so that another process can bring a new interpreter to the same point. The entries can hold secrets. They are kept in memory until the run starts, and then in a private file with one checksummed line each.
 *
 * <p>The journal refers to a position, which is a number of entries. Methods throw an {@link UncheckedIOException} if the file cannot be used.
 */
final class ResultsFile implements AutoCloseable {
    private static final int CHECKSUM_LENGTH = 8;

    /** Creates the mapper on first use, because a run of one stage never needs it. */
    private static final class Json {
        static final JsonMapper MAPPER = JsonMapper.builder()
                .enable(DeserializationFeature.USE_LONG_FOR_INTS)
                .build();
    }

    private record Entry(String key, Object value) {}

    private final List<Entry> unwritten = new ArrayList<>();

    /** The offset in bytes of each intact line, and of the end of the last one. */
    private final List<Long> offsets = new ArrayList<>(List.of(0L));

    private @Nullable RandomAccessFile file;
    private int position;
    private long replayEnd;

    /** Opens the file of an earlier process. A damaged line and all lines after it are ignored. */
    static ResultsFile open(Path path) throws IOException {
        var results = new ResultsFile();
        try (var lines = Files.newBufferedReader(path, StandardCharsets.ISO_8859_1)) {
            long size = Files.size(path);
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                long end = results.offsets.getLast() + line.length() + 1;
                if (end > size || !isIntact(line)) {
                    break;
                }
                results.offsets.add(end);
            }
        }
        results.file = new RandomAccessFile(path.toFile(), "rw");
        return results;
    }

    private static boolean isIntact(String line) {
        return line.length() > CHECKSUM_LENGTH
                && line.startsWith(
                        computeChecksum(line.substring(CHECKSUM_LENGTH).getBytes(StandardCharsets.ISO_8859_1)));
    }

    private static String computeChecksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /** Creates the file, with a header followed by the entries so far. */
    void create(Path path, String headerKey, Object header) throws IOException {
        Files.createFile(path, OwnerOnly.FILE);
        DurableFile.syncParent(path);
        file = new RandomAccessFile(path.toFile(), "rw");
        append(headerKey, header);
        unwritten.forEach(entry -> append(entry.key(), entry.value()));
        unwritten.clear();
    }

    long position() {
        return position;
    }

    /** Starts to replay the entries before a position. Throws {@link ReplayException} if some are missing. */
    void replayUpTo(long end) {
        if (end >= offsets.size()) {
            throw new ReplayException("the file with the results of the earlier tasks is damaged");
        }
        position = 0;
        replayEnd = end;
    }

    boolean isReplaying() {
        return position < replayEnd;
    }

    /** Returns the stored value during a replay. Otherwise, obtains the value and stores it. */
    <T> T remember(String key, Class<T> type, Supplier<T> source) {
        if (isReplaying()) {
            return take(key, type);
        }
        var value = source.get();
        append(key, value);
        return value;
    }

    /** Returns the next entry of a replay. Throws {@link ReplayException} if the entry has another key. */
    <T> T take(String key, Class<T> type) {
        var value = peek(key, type).orElseThrow(ReplayException::forDifferentTasks);
        position++;
        return value;
    }

    /** Returns the next entry if it has the given key. After a replay, this is an entry that the journal does not refer to. */
    <T> Optional<T> peek(String key, Class<T> type) {
        if (position + 1 >= offsets.size()) {
            return Optional.empty();
        }
        long start = offsets.get(position) + CHECKSUM_LENGTH;
        var json = new byte[Math.toIntExact(offsets.get(position + 1) - start)];
        try {
            requireFile().seek(start);
            requireFile().readFully(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var entry = Json.MAPPER.readTree(json);
        return entry.path("key").asString().equals(key)
                ? Optional.of(Json.MAPPER.treeToValue(entry.get("value"), type))
                : Optional.empty();
    }

    /** Stores an entry in place of all entries from the current position on. */
    void append(String key, Object value) {
        if (file == null) {
            unwritten.add(new Entry(key, value));
            return;
        }
        var json = Json.MAPPER.writeValueAsBytes(new Entry(key, value));
        offsets.subList(position + 1, offsets.size()).clear();
        try {
            if (file.length() > offsets.getLast()) {
                file.setLength(offsets.getLast());
            }
            file.seek(offsets.getLast());
            file.write(computeChecksum(json).getBytes(StandardCharsets.US_ASCII));
            file.write(json);
            file.write('\n');
            offsets.add(file.getFilePointer());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        position++;
    }

    /** Makes the entries durable, and returns the position for the journal. */
    long sync() {
        try {
            requireFile().getChannel().force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return position;
    }

    private RandomAccessFile requireFile() {
        return Objects.requireNonNull(file, "the run has not started");
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
