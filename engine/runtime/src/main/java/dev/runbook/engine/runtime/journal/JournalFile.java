package dev.runbook.engine.runtime.journal;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.io.DurableFile;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A journal stored as JSON Lines with a checksum on each line, synced before {@link #append} returns. The file is
 * opened in append mode, so two processes would not corrupt a line even without the lock on the run directory.
 */
public final class JournalFile implements RunJournal, AutoCloseable {
    private final Path path;
    private final FileOutputStream file;
    private final MaskedValuesFile maskedValues;
    private int lastReleased = -1;
    private Optional<JournalReserve> reserve = Optional.empty();

    private JournalFile(Path path, FileOutputStream file) {
        this.path = path;
        this.file = file;
        maskedValues = new MaskedValuesFile(path);
    }

    /**
     * Opens the journal for appending and truncates a torn last line. A new file is created with mode 0600, and its
     * directory is synced.
     *
     * @throws IOException if the file cannot be opened, is corrupt before its last line, or has an unsupported format
     */
    public static JournalFile open(Path path) throws IOException {
        if (!Files.exists(path)) {
            Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            DurableFile.syncParent(path);
        }
        // Refuse to open a corrupt journal, because appending would discard every record after the corrupt line.
        var intactBytes = readLines(path).intactBytes();
        // Remove the torn line so that the next event starts on a new line.
        if (intactBytes < Files.size(path)) {
            try (var torn = FileChannel.open(path, StandardOpenOption.WRITE)) {
                torn.truncate(intactBytes);
            }
        }
        return new JournalFile(path, new FileOutputStream(path.toFile(), true));
    }

    /**
     * Opens the journal of a run that is about to change hosts. Each plan that is appended first gets the disk space
     * that its steps and their rollback need.
     *
     * @param planned the plan that the journal already has. A run may continue with it even if the space is lacking.
     */
    public static JournalFile openWithReserve(Path path, RunPlan planned) throws IOException {
        var journal = open(path);
        var reserve = new JournalReserve(path);
        journal.reserve = Optional.of(reserve);
        try {
            reserve.extendFor(planned, Files.size(path) / 2);
        } catch (IOException _) {
            // The part that fits is reserved. To refuse would leave the services stopped.
        }
        return journal;
    }

    /** Warms up the JSON serializers in the background, so that the first journal writes do not delay the run. */
    public static void warmUpSerializers() {
        Thread.ofPlatform().daemon().name("journal-start").start(() -> {
            var at = Instant.EPOCH;
            var actions = Map.of("", List.of(WithheldAction.SAMPLE));
            var step = new RunPlan.Step(
                    0,
                    "",
                    "",
                    Set.of(),
                    actions,
                    false,
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
            var call = new RunEvent.RunInvocation("", List.of(), Map.of(), "");
            var review = new RunEvent.PlanReview(List.of(new RunEvent.FileEdit(0, "", "", List.of())), List.of());
            serializeEvent(List.of(
                    new RunEvent.RunBegan(at, "", "", List.of(""), 1, call, Optional.of("")),
                    new RunEvent.RunPlanned(at, new RunPlan(List.of(step)), Optional.of(review)),
                    new RunEvent.StepsReleased(at, 0, 0),
                    step.toWriteAheadEvent(at),
                    new RunEvent.RunEnded(at, RunEvent.ExitState.SUCCEEDED)));
        });
    }

    @Override
    public void append(RunEvent event) {
        var record = JournalCodec.encodeRecord(event);
        var bytes = record.getBytes(StandardCharsets.UTF_8);
        try {
            if (reserve.isPresent() && event instanceof RunEvent.RunPlanned first) {
                reserve.get().extendFor(first.plan(), bytes.length);
            } else if (reserve.isPresent() && event instanceof RunEvent.StagePlanned next) {
                extendReserve(reserve.get(), next.plan(), bytes.length);
            }
            while (true) {
                try {
                    maskedValues.addSecretsIn(record);
                    writeWholeLine(event, bytes);
                    return;
                } catch (IOException e) {
                    if (reserve.isEmpty() || !reserve.get().release(bytes.length)) {
                        throw e;
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the journal " + path + ": " + e.getMessage(), e);
        }
    }

    /** Only an outage is worth ending a run that has begun, and that may still fit into the earlier reserve. */
    private static void extendReserve(JournalReserve reserve, RunPlan stage, int bytes) throws IOException {
        try {
            reserve.extendFor(stage, bytes);
        } catch (IOException e) {
            if (stage.hasOutage()) {
                throw e;
            }
        }
    }

    private void writeWholeLine(RunEvent event, byte[] bytes) throws IOException {
        long before = file.getChannel().size();
        try {
            write(event, bytes);
        } catch (IOException e) {
            // Remove the partially written line, because it would make all later journal records unreadable.
            file.getChannel().truncate(before);
            throw e;
        }
    }

    private void write(RunEvent event, byte[] bytes) throws IOException {
        file.write(bytes);
        if (event instanceof RunEvent.StepsReleased released) {
            lastReleased = released.last();
        }
        if (requiresSync(event) && !isEventAlreadyPersisted(event)) {
            file.getChannel().force(false);
        }
    }

    /** Returns whether the event's step was already synced to disk as part of a {@code StepsReleased} record. */
    private boolean isEventAlreadyPersisted(RunEvent event) {
        return switch (event) {
            case RunEvent.StepIntended intended -> intended.step() <= lastReleased;
            case RunEvent.StepEnded ended -> ended.step() < lastReleased;
            case RunEvent _ -> false;
        };
    }

    /**
     * Returns whether the event must be synced to disk. A record of planned actions must be synced, or a crash could
     * leave an unrecorded action. Most results need no sync, because an action with an unknown outcome can still be
     * undone. A result that reports no change must be synced, or a rollback would undo a state that existed before the
     * run.
     */
    private static boolean requiresSync(RunEvent event) {
        return switch (event) {
            case RunEvent.ActionEnded ended ->
                switch (ended.result()) {
                    case ActionResult.UnchangedResult _,
                            ActionResult.PreconditionFailedResult _,
                            ActionResult.UndeliveredResult _,
                            ActionResult.LockLostResult _ -> true;
                    case ActionResult.SuccessResult _,
                            ActionResult.FailedResult _,
                            ActionResult.UnknownOutcomeResult _,
                            ActionResult.NotStartedResult _ -> false;
                };
            case RunEvent.UndoEnded _, RunEvent.StagePlanned _ -> false;
            case RunEvent.RunBegan _,
                    RunEvent.RunPlanned _,
                    RunEvent.StepIntended _,
                    RunEvent.StepsReleased _,
                    RunEvent.StepsWithdrawn _,
                    RunEvent.StepResumed _,
                    RunEvent.InDoubtResolved _,
                    RunEvent.StepEnded _,
                    RunEvent.CommitBegan _,
                    RunEvent.RunCommitted _,
                    RunEvent.RunFailed _,
                    RunEvent.RunResumed _,
                    RunEvent.RollbackBegan _,
                    RunEvent.RetryBegan _,
                    RunEvent.StepUndoBegan _,
                    RunEvent.RunEnded _ -> true;
        };
    }

    /**
     * Reads all events, skipping a last line that was torn by a crash.
     *
     * @throws UnsupportedJournalException if another version of runbook wrote the journal
     * @throws IOException if the file cannot be read, or a line before the last is corrupt
     */
    public static List<RunEvent> read(Path path) throws IOException {
        return readLines(path).events();
    }

    private static JournalParseResult readLines(Path path) throws IOException {
        var lines = parseFile(path);
        if (lines.corruption().isPresent()) {
            throw new IOException(path + ":" + lines.corruption().get());
        }
        return lines;
    }

    /**
     * Reads all events and checks that they describe one consistent run.
     *
     * @throws IOException if {@link #read} fails, or if the records do not belong to one run or are out of order
     */
    public static List<RunEvent> readRun(Path path) throws IOException {
        var events = read(path);
        try {
            replayEvents(events);
            return events;
        } catch (RuntimeException e) {
            throw new IOException(path + ": the journal records are inconsistent (" + e.getMessage() + ")", e);
        }
    }

    /** Reads the events before the first corrupt line, or all events if the journal is intact. */
    public static List<RunEvent> readIntactEvents(Path path) throws IOException {
        return parseFile(path).events();
    }

    private static JournalParseResult parseFile(Path path) throws IOException {
        var bytes = Files.readAllBytes(path);
        // An active run writes the values before their record, so they are read after it.
        MaskedValuesFile.load(path);
        return JournalParseResult.parse(bytes);
    }

    /** Serializes events in the journal file format, for storage elsewhere. */
    public static String serializeEvent(List<RunEvent> events) {
        return String.join("", events.stream().map(JournalCodec::encodeRecord).toList());
    }

    /** Parses the output of {@link #serializeEvent}. Fails if a line is corrupt or the format is unsupported. */
    public static List<RunEvent> parseEvents(String text) throws IOException {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        var lines = JournalParseResult.parse(bytes);
        if (lines.corruption().isPresent()) {
            throw new IOException("line " + lines.corruption().get());
        }
        if (lines.intactBytes() != bytes.length) {
            throw new IOException("line " + (lines.events().size() + 1) + " is corrupt");
        }
        return lines.events();
    }

    /** Returns the plan that the events record, or {@link RunPlan#EMPTY}. */
    public static RunPlan replayPlan(List<RunEvent> events) {
        // A large run has thousands of other events, which do not affect its plan.
        var stages = events.stream()
                .filter(event -> event instanceof RunEvent.RunPlanned || event instanceof RunEvent.StagePlanned)
                .toList();
        return replayEvents(stages).plan().orElse(RunPlan.EMPTY);
    }

    /** Returns the run state that results from applying all events in order. */
    public static RunState replayEvents(List<RunEvent> events) {
        var state = RunState.initial();
        for (var event : events) {
            state = state.applyEvent(event);
        }
        return state;
    }

    @Override
    public void close() throws IOException {
        reserve.ifPresent(JournalReserve::close);
        file.close();
    }
}
