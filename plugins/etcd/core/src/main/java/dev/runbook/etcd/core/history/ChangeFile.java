package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.Crc32c;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * A history in a file on the controller. The file is mapped, so the changes need no heap.
 *
 * <p>The file has a header, the clock, the changes and a CRC-32C. A value is either stored in the file, or refers to a
 * <em>source</em>: a database or a WAL segment in the same directory. The header has the size and the CRC-32C of each
 * source, so a source may grow but not change. Numbers are big-endian.
 */
public final class ChangeFile implements ChangeHistory {
    /** The characters "rbc" and the version of the format. */
    private static final int FORMAT = 0x72626301;

    /** The limit of a {@link ByteBuffer}, rounded down. */
    private static final int MAX_BYTES = 2_000_000_000;

    /** The source numbers of a value that is unknown, and of a value that follows its length. */
    private static final int UNKNOWN = -2;

    private static final int INLINE = -1;

    /** A file has the positions in these lists, and may be the only copy of its values. Add constants only at the end. */
    private static final List<LoggedChange.Source> STORED_SOURCES = List.of(
            LoggedChange.Source.DATABASE, LoggedChange.Source.LOG, LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION);

    private static final List<LoggedChange.Kind> STORED_KINDS =
            List.of(LoggedChange.Kind.WRITE, LoggedChange.Kind.DELETION, LoggedChange.Kind.RANGE_DELETION);

    private final List<MemorySegment> sources = new ArrayList<>();
    private final Set<String> sourceNames = new HashSet<>();
    private final Optional<KeyspaceView> keyspace;
    private final ByteBuffer changes;
    private final LogClock clock;
    private final long firstRevision;
    private final long lastRevision;
    private final boolean startEstimated;

    private interface SourceOpener {
        MemorySegment open(String name, long size, long checksum) throws IOException;
    }

    private ChangeFile(MemorySegment file, SourceOpener opener, Optional<KeyspaceView> keyspace) throws IOException {
        this.keyspace = keyspace;
        var input = file.asSlice(0, file.byteSize() - Long.BYTES).asByteBuffer().position(Integer.BYTES);
        for (int count = input.getInt(); count > 0; count--) {
            var name = readText(input);
            sourceNames.add(name);
            sources.add(opener.open(name, input.getLong(), input.getLong()));
        }
        firstRevision = input.getLong();
        lastRevision = input.getLong();
        startEstimated = input.get() != 0;
        clock = readClock(input);
        changes = input.slice();
    }

    /** Opens a file, and throws {@link IOException} if the file or one of its sources is missing or has changed. */
    public static ChangeFile open(Path path) throws IOException {
        var file = map(path);
        if (file.byteSize() > MAX_BYTES + Long.BYTES
                || removeValidChecksum(file).isEmpty()) {
            throw new IOException(path + " is damaged");
        }
        if (file.asByteBuffer().getInt() != FORMAT) {
            throw new IOException(path + " was written by another version of runbook");
        }
        return new ChangeFile(
                file,
                (name, length, checksum) -> openSource(path.resolveSibling(name), length, checksum),
                Optional.empty());
    }

    private static MemorySegment openSource(Path path, long size, long checksum) throws IOException {
        var bytes = Files.exists(path) ? map(path) : MemorySegment.NULL;
        if (bytes.byteSize() < size || Crc32c.of(bytes.asSlice(0, size)) != checksum) {
            throw new IOException(path + " is missing or has changed");
        }
        return bytes;
    }

    /** Reads what this process has just {@linkplain #write written}, without verifying it. */
    public static ChangeFile ofWritten(MemorySegment file, Map<String, MemorySegment> sources, KeyspaceView keyspace)
            throws IOException {
        return new ChangeFile(file, (name, _, _) -> Objects.requireNonNull(sources.get(name)), Optional.of(keyspace));
    }

    public boolean hasSource(String name) {
        return sourceNames.contains(name);
    }

    /** Returns the content before a trailing CRC-32C of 8 bytes, or empty if the checksum does not match. */
    public static Optional<MemorySegment> removeValidChecksum(MemorySegment file) {
        long size = file.byteSize() - Long.BYTES;
        return size > 0 && MappedMemoryReader.readBigEndian64(file, size) == Crc32c.of(file.asSlice(0, size))
                ? Optional.of(file.asSlice(0, size))
                : Optional.empty();
    }

    /** Maps a file for reading. The content stays valid if the file is deleted. */
    public static MemorySegment map(Path file) throws IOException {
        try (var channel = FileChannel.open(file)) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), Arena.ofAuto());
        }
    }

    /**
     * Writes a history without its keyspace.
     *
     * @param sources the mapped files whose values are not copied, by their names
     */
    public static void write(ChangeHistory history, SequencedMap<String, MemorySegment> sources, OutputStream target)
            throws IOException, InvalidSnapshotException {
        var checksum = new CRC32C();
        var output = new DataOutputStream(new BufferedOutputStream(new CheckedOutputStream(target, checksum), 1 << 16));
        output.writeInt(FORMAT);
        output.writeInt(sources.size());
        for (var source : sources.entrySet()) {
            writeText(output, source.getKey());
            output.writeLong(source.getValue().byteSize());
            output.writeLong(Crc32c.of(source.getValue()));
        }
        output.writeLong(history.firstRevision());
        output.writeLong(history.lastRevision());
        output.writeBoolean(history.isStartEstimated());
        writeClock(output, history.clock());
        var files = List.copyOf(sources.values());
        try {
            history.forEachChange(change -> writeChange(output, change, change.isNotable(history.clock()), files));
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (output.size() > MAX_BYTES) {
            throw new IOException("the changes need more than 2 GB");
        }
        output.flush();
        output.writeLong(checksum.getValue());
        output.flush();
    }

    private static void writeClock(DataOutputStream output, LogClock clock) throws IOException {
        output.writeInt(clock.times().size());
        for (var renewal : clock.times().entrySet()) {
            output.writeLong(renewal.getKey());
            var time = renewal.getValue();
            output.writeLong(time.getEpochSecond());
            output.writeInt(time.getNano());
        }
        output.writeInt(clock.prefixes().size());
        for (var prefix : clock.prefixes()) {
            writeText(output, prefix);
        }
    }

    private static LogClock readClock(ByteBuffer input) {
        var times = new TreeMap<Long, Instant>();
        for (int count = input.getInt(); count > 0; count--) {
            times.put(input.getLong(), Instant.ofEpochSecond(input.getLong(), input.getInt()));
        }
        var prefixes = new HashSet<String>();
        for (int count = input.getInt(); count > 0; count--) {
            prefixes.add(readText(input));
        }
        return new LogClock(times, prefixes);
    }

    private static void writeChange(
            DataOutputStream output, LoggedChange change, boolean isNotable, List<MemorySegment> sources) {
        try {
            output.writeBoolean(isNotable);
            output.writeLong(change.index());
            output.writeLong(change.revision());
            output.writeByte(STORED_SOURCES.indexOf(change.source()));
            output.writeByte(STORED_KINDS.indexOf(change.kind()));
            writeText(output, change.key());
            writeValue(output, change.value(), sources);
            output.writeLong(change.previousRevision());
            if (change.previousValue().isPresent()) {
                writeValue(output, change.previousValue().get(), sources);
            } else {
                output.writeInt(UNKNOWN);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private void readChanges(boolean includesAll, Consumer<LoggedChange> visitor) {
        var input = changes.duplicate();
        while (input.hasRemaining()) {
            boolean isNotable = input.get() != 0;
            var change = new LoggedChange(
                    input.getLong(),
                    input.getLong(),
                    STORED_SOURCES.get(input.get()),
                    STORED_KINDS.get(input.get()),
                    readText(input),
                    readValue(input).orElseThrow(),
                    input.getLong(),
                    readValue(input));
            if (includesAll || isNotable) {
                visitor.accept(change);
            }
        }
    }

    private static void writeValue(DataOutputStream output, MemorySegment value, List<MemorySegment> sources)
            throws IOException {
        int length = Math.toIntExact(value.byteSize());
        for (int number = 0; value.isMapped() && number < sources.size(); number++) {
            long offset = value.address() - sources.get(number).address();
            if (offset >= 0 && offset + length <= sources.get(number).byteSize()) {
                output.writeInt(number);
                output.writeLong(offset);
                output.writeInt(length);
                return;
            }
        }
        output.writeInt(INLINE);
        output.writeInt(length);
        output.write(MappedMemoryReader.copyToByteArray(value));
    }

    private Optional<MemorySegment> readValue(ByteBuffer input) {
        int source = input.getInt();
        if (source == UNKNOWN) {
            return Optional.empty();
        }
        if (source != INLINE) {
            return Optional.of(sources.get(source).asSlice(input.getLong(), input.getInt()));
        }
        int length = input.getInt();
        var value =
                length == 0 ? MemorySegment.NULL : MemorySegment.ofBuffer(input).asSlice(0, length);
        input.position(input.position() + length);
        return Optional.of(value);
    }

    private static void writeText(DataOutputStream output, String text) throws IOException {
        output.writeInt(text.length());
        output.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String readText(ByteBuffer input) {
        var bytes = new byte[input.getInt()];
        input.get(bytes);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void forEachChange(Consumer<LoggedChange> visitor) {
        readChanges(true, visitor);
    }

    @Override
    public void forEachNotableChange(Consumer<LoggedChange> visitor) {
        readChanges(false, visitor);
    }

    @Override
    public LogClock clock() {
        return clock;
    }

    @Override
    public Optional<KeyspaceView> keyspace() {
        return keyspace;
    }

    @Override
    public long firstRevision() {
        return firstRevision;
    }

    @Override
    public boolean isStartEstimated() {
        return startEstimated;
    }

    @Override
    public long lastRevision() {
        return lastRevision;
    }
}
