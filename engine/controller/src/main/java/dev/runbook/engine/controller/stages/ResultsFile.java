package dev.runbook.engine.controller.stages;

import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.interpreter.stage.HostReader;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Everything that the interpreter of a run has read, in order, so that another process can bring a new interpreter to the same point. The entries can hold secrets. They are kept in memory until the run starts, and then in a private file with one checksummed line each.
 *
 * <p>The journal refers to a position, which is a number of entries. Methods throw an {@link UncheckedIOException} if the file cannot be used.
 */
public final class ResultsFile implements AutoCloseable {
    private static final int CHECKSUM_LENGTH = 8;

    /** Creates the mapper on first use, because a run of one stage never needs it. */
    private static final class Json {
        static final JsonMapper MAPPER = JsonMapper.builder()
                .enable(DeserializationFeature.USE_LONG_FOR_INTS)
                .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .build();
    }

    /** The task that the interpreter is evaluating, and the index at which its steps begin. */
    record Task(String location, int firstStep) {}

    private record Entry(String key, Object value, Optional<Task> task) {}

    private final List<Entry> unwritten = new ArrayList<>();

    /** The offset in bytes of each intact line, and of the end of the last one. */
    private final List<Long> offsets = new ArrayList<>(List.of(0L));

    private @Nullable RandomAccessFile file;
    private int position;
    private long replayEnd;

    /** The file with the answers from before a correction. That is this file, except in a preview. */
    private ResultsFile origin = this;

    /** The positions of those answers, by key. */
    private final Map<String, Deque<Integer>> earlierAnswers = new HashMap<>();

    private BooleanSupplier isCatchingUp = () -> false;

    /** See {@link Correction.Header#passedChecks}. */
    private final List<String> passedChecks = new ArrayList<>();

    /** The reads of hosts that the interpreter has asked for, also in a replay, by the location of their task. */
    private final Map<String, Set<HostReader.Read>> reads = new HashMap<>();

    private Optional<Task> task = Optional.empty();
    private Consumer<Path> sourceListener = _ -> {};

    /** Returns a file that stays in memory, and that takes the answers from before a correction from another file. */
    static ResultsFile createPreviewOf(ResultsFile origin) {
        var results = new ResultsFile();
        results.origin = origin;
        return results;
    }

    /** Makes {@link #remember} use each of the given entries once, in place of its source, while a condition holds. */
    void reuseAnswers(List<Integer> positions, List<String> checks, BooleanSupplier condition) {
        passedChecks.clear();
        passedChecks.addAll(checks);
        task = Optional.empty();
        isCatchingUp = condition;
        earlierAnswers.clear();
        for (int each : positions) {
            earlierAnswers
                    .computeIfAbsent(origin.readKey(each), _ -> new ArrayDeque<>())
                    .add(each);
        }
    }

    boolean takePassedCheck(String check) {
        return passedChecks.remove(check);
    }

    /** Sets the task to which the following entries belong. */
    void setReader(Task current) {
        task = Optional.of(current);
    }

    /** Returns the task to which an entry belongs. */
    Optional<Task> findReader(int index) {
        return parse(index, parser -> {
            parser.nextValue();
            parser.skipChildren();
            return parser.nextValue() == JsonToken.START_OBJECT
                    ? Optional.of(Json.MAPPER.readValue(parser, Task.class))
                    : Optional.empty();
        });
    }

    void noteReads(List<HostReader.Read> asked) {
        task.ifPresent(current ->
                reads.computeIfAbsent(current.location(), _ -> new HashSet<>()).addAll(asked));
    }

    Map<String, Set<HostReader.Read>> listReads() {
        return reads;
    }

    void setSourceListener(Consumer<Path> listener) {
        sourceListener = listener;
    }

    void noteSource(Path path) {
        sourceListener.accept(path);
    }

    /** Returns whether the interpreter is at a task that runs now, as opposed to a replay or a preview. */
    boolean isLive() {
        return !isReplaying() && !isCatchingUp.getAsBoolean() && origin.equals(this);
    }

    int size() {
        return offsets.size() - 1;
    }

    /** Ends a replay, and makes the next entry replace the one at the given position. */
    void continueAt(int next) {
        position = next;
        replayEnd = 0;
    }

    /** Skips the entries of a replay before a position. */
    void skipTo(int next) {
        position = next;
    }

    /** Opens the file of an earlier process. A damaged line and all lines after it are ignored. */
    static ResultsFile open(Path path) throws IOException {
        var results = new ResultsFile();
        try (var in = new BufferedInputStream(Files.newInputStream(path))) {
            for (long length = skipIntactLine(in); length > 0; length = skipIntactLine(in)) {
                results.offsets.add(results.offsets.getLast() + length);
            }
        }
        results.file = new RandomAccessFile(path.toFile(), "rw");
        return results;
    }

    /** Returns the length of the next line, or 0 if it is damaged. A line with the output of commands may not fit into memory twice. */
    private static long skipIntactLine(InputStream in) throws IOException {
        var checksum = in.readNBytes(CHECKSUM_LENGTH);
        var crc = new CRC32C();
        long length = CHECKSUM_LENGTH;
        for (int next = in.read(); next >= 0; next = in.read()) {
            length++;
            if (next == '\n') {
                return Arrays.equals(checksum, formatChecksum(crc)) ? length : 0;
            }
            crc.update(next);
        }
        return 0;
    }

    private static byte[] formatChecksum(CRC32C crc) {
        return HexFormat.of().toHexDigits((int) crc.getValue()).getBytes(StandardCharsets.US_ASCII);
    }

    /** Creates the file, with a header followed by the entries so far. */
    void create(Path path, String headerKey, Object header) throws IOException {
        Files.createFile(path, OwnerOnly.FILE);
        DurableFile.syncParent(path);
        file = new RandomAccessFile(path.toFile(), "rw");
        append(headerKey, header);
        unwritten.forEach(this::append);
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
        return remember(key, type, source, _ -> true);
    }

    /** Like {@link #remember(String, Class, Supplier)}, with a test for an answer from before a correction. */
    <T> T remember(String key, Class<T> type, Supplier<T> source, Predicate<T> isReusable) {
        var earlier = Optional.ofNullable(earlierAnswers.get(key)).map(Deque::poll);
        if (isReplaying()) {
            return take(key, type);
        }
        var value = earlier.filter(_ -> isCatchingUp.getAsBoolean())
                .flatMap(index -> origin.read(index, key, type))
                .filter(isReusable)
                .orElseGet(source);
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
        return read(position, key, type);
    }

    /** Returns the entry at a position if it has the given key. */
    <T> Optional<T> read(int index, String key, Class<T> type) {
        if (index >= size()) {
            return Optional.empty();
        }
        return parse(index, parser -> {
            if (!key.equals(parser.getString())) {
                return Optional.empty();
            }
            parser.nextValue();
            return Optional.of(Json.MAPPER.readValue(parser, type));
        });
    }

    String readKey(int index) {
        return parse(index, JsonParser::getString);
    }

    /** Applies a function to a parser that is at the key of an entry. */
    private <T> T parse(int index, Function<JsonParser, T> reader) {
        try {
            requireFile().seek(offsets.get(index) + CHECKSUM_LENGTH);
            try (var parser =
                    Json.MAPPER.createParser(new FileInputStream(requireFile().getFD()))) {
                parser.nextToken();
                parser.nextValue();
                return reader.apply(parser);
            }
        } catch (JacksonIOException e) {
            throw new UncheckedIOException(e.getCause());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stores an entry in place of all entries from the current position on. */
    void append(String key, Object value) {
        append(new Entry(key, value, task));
    }

    private void append(Entry entry) {
        if (file == null) {
            unwritten.add(entry);
            return;
        }

        offsets.subList(position + 1, offsets.size()).clear();
        try {
            if (file.length() > offsets.getLast()) {
                file.setLength(offsets.getLast());
            }
            file.seek(offsets.getLast() + CHECKSUM_LENGTH);
            var crc = new CRC32C();
            Json.MAPPER.writeValue(new CheckedOutputStream(new FileOutputStream(file.getFD()), crc), entry);
            file.write('\n');
            long end = file.getFilePointer();
            file.seek(offsets.getLast());
            file.write(formatChecksum(crc));
            offsets.add(end);
        } catch (JacksonIOException e) {
            throw new UncheckedIOException(e.getCause());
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
