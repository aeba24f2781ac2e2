package dev.runbook.engine.controller.store;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.runtime.execute.LocalPathRewriter;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.MarkRevertedAction;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.UnsupportedJournalException;
import dev.runbook.engine.transport.NodeLockRequest;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The directory on the controller that holds the journal and the retained artifacts of every run. */
public record RunStore(Path directory) {
    private static final String SUPERSEDED = "superseded";
    private static final String ABANDONED = "abandoned";
    private static final String REVERTS = "reverts";
    private static final String UNTRUSTED_PLAN = "untrusted-plan";
    private static final Set<String> MARKER_FILES =
            Set.of("cleaned", "lock", "controller", "stop", ABANDONED, REVERTS, UNTRUSTED_PLAN);

    public static RunStore forDirectory(Path directory) {
        return new RunStore(directory.toAbsolutePath());
    }

    /** Returns the directory in which runs keep the decrypted files that they send to hosts. */
    public Path fetchedFilesDirectory() {
        return directory.resolve("fetched");
    }

    /** Returns the directory with links to the temporary directories that are in use. */
    public Path tempDirectoryLinksPath() {
        return directory.resolve("scratch");
    }

    /** Returns the directory in which the implicit localhost keeps what other hosts keep in /var/lib/runbook. */
    public Path localhostDirectory() {
        return directory.resolve("localhost");
    }

    public Path runDirectory(String run) {
        return directory.resolve("runs").resolve(run);
    }

    public Path journalPath(String run) {
        return runDirectory(run).resolve("journal.jsonl");
    }

    /** Returns the private file with the results of an unfinished run that has several stages. */
    public Path resultsPath(String run) {
        return runDirectory(run).resolve("results");
    }

    /** Returns the private file with what the first stage has read, for the plan and again when the run stopped. */
    public Path readsPath(String run) {
        return runDirectory(run).resolve("reads");
    }

    /** Returns the private file of {@link HiddenText}. */
    public Path hiddenTextPath(String run) {
        return runDirectory(run).resolve("hidden");
    }

    /** Returns the file that caches a successful run's measured downtime for later estimates. */
    public Path downtimePath(String run) {
        return runDirectory(run).resolve("journal.outage");
    }

    /**
     * Creates a run's directories with access for the current user only, because artifacts can contain secrets. A run can start only once, even if two processes try at the same time.
     */
    public void create(RunIdentity run) throws UsageException, IOException {
        DurableFile.createPrivateDirectories(directory.resolve("runs"));
        try {
            Files.createDirectory(runDirectory(run.id()), OwnerOnly.DIRECTORY);
        } catch (FileAlreadyExistsException e) {
            throw new UsageException(
                    "run " + run.id() + " has already started, and a plan can be applied only once; create a new plan");
        }
        DurableFile.syncParent(runDirectory(run.id()));
        // Create the artifact directory separately. It may be outside the run's directory if the plan was saved with a
        // different state directory.
        DurableFile.createPrivateDirectories(run.artifacts());
    }

    /** Creates, if necessary, the directory for a run that started on another machine or lost its local journal. */
    public void createRunDirectoryForTakeover(String run) throws IOException {
        DurableFile.createPrivateDirectories(runDirectory(run));
    }

    /** Returns the IDs of the runs that have a journal, newest first. */
    public List<String> listRuns() throws IOException {
        var runs = directory.resolve("runs");
        if (!Files.isDirectory(runs)) {
            return List.of();
        }
        try (Stream<Path> directories = Files.list(runs)) {
            return directories
                    .map(path -> path.getFileName().toString())
                    .filter(run -> Files.exists(journalPath(run)))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    /**
     * Reads the journal of a run. Returns empty if there is no local journal.
     *
     * @throws UsageException if the journal is corrupt or has an unsupported format. The message gives the cause and a
     *     hint.
     */
    public Optional<List<RunEvent>> readEvents(String run) throws UsageException {
        if (!Files.exists(journalPath(run))) {
            return Optional.empty();
        }
        try {
            return Optional.of(JournalFile.readRun(journalPath(run)));
        } catch (UnsupportedJournalException e) {
            throw new UsageException(createUnsupportedJournalProblem(run, e));
        } catch (IOException e) {
            var hint = buildCorruptJournalHint(run);
            throw new UsageException(describeJournalError(run, e) + (hint.isEmpty() ? "" : "; " + hint));
        }
    }

    /** Describes why a journal is unreadable, without a hint. */
    public static String describeJournalError(String run, IOException error) {
        return "cannot read the journal of run " + run + ": " + error.getMessage();
    }

    /** Reads the journal of a run that must exist on this machine. */
    public List<RunEvent> requireEvents(String run) throws UsageException {
        return readEvents(run)
                .orElseThrow(() -> new UsageException("run " + run + " not found on this machine; use "
                        + SuggestedCommand.of("runs").inBackticks() + " to list local runs, or "
                        + SuggestedCommand.of("runs", "--from-node", "HOST")
                                .withInventory()
                                .inBackticks() + " to list the runs on a host"));
    }

    /** Returns the events of a run, or none if its journal is missing or unreadable. */
    public List<RunEvent> readEventsOrEmpty(String run) {
        try {
            return readEvents(run).orElse(List.of());
        } catch (UsageException e) {
            return List.of();
        }
    }

    /** Returns the problem to report for a run whose journal was written by another version of runbook. */
    public static Problem createUnsupportedJournalProblem(String run, UnsupportedJournalException cause) {
        return Problem.onCommandLine(
                "unsupported-journal", "cannot read run " + run + ": " + cause.getMessage(), cause.hint());
    }

    /**
     * Returns the reason why a run's local journal cannot be read completely, or empty if the journal is readable or
     * does not exist. The reason is an {@link UnsupportedJournalException} if the journal is not damaged.
     */
    public Optional<IOException> findJournalError(String run) {
        try {
            if (Files.exists(journalPath(run))) {
                JournalFile.readRun(journalPath(run));
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    /** Returns the events of a corrupt journal up to the point of corruption. */
    public List<RunEvent> readEventsBeforeCorruption(String run) {
        try {
            var events = JournalFile.readIntactEvents(journalPath(run));
            JournalFile.replayEvents(events);
            return events;
        } catch (IOException | RuntimeException e) {
            return List.of();
        }
    }

    /**
     * Returns a hint on how to recover a run with a corrupt local journal from the journals on its hosts. Returns an
     * empty string if the start record is unreadable.
     */
    public String buildCorruptJournalHint(String run) {
        var start = readEventsBeforeCorruption(run).stream()
                .filter(RunEvent.RunBegan.class::isInstance)
                .map(RunEvent.RunBegan.class::cast)
                .findFirst();
        if (start.isEmpty() || RunIdentityGenerator.isSimulatedRunId(run)) {
            return "";
        }
        var began = start.get();
        return "to recover from the journals on the hosts, run "
                + SuggestedCommand.of(
                                "resume", run, "--from-node", began.hosts().getFirst())
                        .withInventories(began.call().inventories())
                        .inBackticks()
                + " (or `runbook rollback` with the same arguments). --from-node accepts any of "
                + String.join(", ", began.hosts());
    }

    /** Returns the file that records the place of a finished run in its series. See {@code RunRetention}. */
    public Path seriesPath(String run) {
        return runDirectory(run).resolve("journal.series");
    }

    /** Lists the files in a run's directory, except for the journals and the marker files. */
    public List<Path> listArtifacts(String run) throws IOException {
        try (var files = Files.walk(runDirectory(run))) {
            return files.filter(Files::isRegularFile)
                    .filter(path -> !path.getFileName().toString().startsWith("journal"))
                    .filter(path -> !MARKER_FILES.contains(path.getFileName().toString()))
                    .sorted()
                    .toList();
        }
    }

    /** Returns those of the given files that an unfinished run may still have to upload, with the ID of that run. */
    public Map<Path, String> findRunsThatNeed(List<Path> files) throws IOException {
        var needed = new HashMap<Path, String>();
        for (var run : files.isEmpty() ? List.<String>of() : listRuns()) {
            if (Files.exists(seriesPath(run)) || isAbandoned(run) || RunIdentityGenerator.isSimulatedRunId(run)) {
                continue;
            }
            // A run with a corrupt journal can still be resumed from its hosts, and then needs the same files.
            var events = readEventsBeforeCorruption(run);
            var state = JournalFile.replayEvents(events);
            if (RunDecision.acceptsResume(state)) {
                for (var source : listPossibleUploads(events, state)) {
                    for (var file : files) {
                        if (Files.exists(file) && Files.exists(source) && Files.isSameFile(file, source)) {
                            needed.put(file, run);
                        }
                    }
                }
            }
        }
        return needed;
    }

    /** Returns those of the given runs that have left a file on a host for an unfinished run, with the ID of that run. */
    public Map<String, String> findRunsThatNeedFilesOf(List<String> finished) throws IOException {
        var needed = new HashMap<String, String>();
        for (var run : finished.isEmpty() ? List.<String>of() : listRuns()) {
            if (Files.exists(seriesPath(run)) || isAbandoned(run)) {
                continue;
            }
            var state = JournalFile.replayEvents(readEventsBeforeCorruption(run));
            if (RunDecision.acceptsResume(state)) {
                var plan = state.plan().map(Object::toString).orElse("");
                for (var other : finished) {
                    if (!other.equals(run) && plan.contains("/runbook-" + other + "/")) {
                        needed.put(other, run);
                    }
                }
            }
        }
        return needed;
    }

    /** Returns the pending uploads. A stage that is not planned yet may also upload any file that an input names. */
    private static List<Path> listPossibleUploads(List<RunEvent> events, RunState state) {
        var sources = new ArrayList<Path>();
        LocalPathRewriter.findPendingTransfers(state).forEach(send -> sources.add(send.source()));
        if (state.plan().isPresent()
                && !state.plan().get().hasLastStage()
                && events.getFirst() instanceof RunEvent.RunBegan began) {
            for (var value : began.call().inputs().values()) {
                try {
                    sources.add(Path.of(value));
                } catch (InvalidPathException _) {
                    // This input is not a path.
                }
            }
        }
        return sources;
    }

    /** Deletes a run's directory. The journal is deleted after the artifacts, so an interrupted deletion is repeated. */
    public void delete(String run) throws IOException {
        for (var file : listArtifacts(run)) {
            Files.deleteIfExists(file);
        }
        Files.deleteIfExists(journalPath(run));
        try (var paths = Files.walk(runDirectory(run))) {
            for (var path : paths.toList().reversed()) {
                Files.deleteIfExists(path);
            }
        }
    }

    /** Returns the marker file that records that a run's artifacts were removed. The journal is kept. */
    private Path cleanupMarkerPath(String run) {
        return runDirectory(run).resolve("cleaned");
    }

    public boolean areArtifactsRemoved(String run) {
        return Files.exists(cleanupMarkerPath(run));
    }

    /** Returns whether a run has neither been cleaned up nor expired. */
    public boolean hasArtifacts(String run) {
        return Files.exists(journalPath(run)) && !areArtifactsRemoved(run);
    }

    /** Deletes a file that a run has created on the controller, and that must not be used. */
    public void deleteArtifact(Path file) throws IOException {
        Files.deleteIfExists(file);
    }

    public void markArtifactsRemoved(String run, Instant at) throws IOException {
        Files.writeString(cleanupMarkerPath(run), at + "\n");
    }

    /**
     * Marks a run as superseded, which means that a later run succeeded while this run was still unfinished on hosts
     * that were down.
     */
    public void markSuperseded(String run, String supersedingRun) throws IOException {
        writeMarker(run, SUPERSEDED, supersedingRun);
    }

    private void writeMarker(String run, String name, String value) throws IOException {
        var part = Files.writeString(runDirectory(run).resolve(name + ".part"), value + "\n");
        DurableFile.replace(part, runDirectory(run).resolve(name));
    }

    /**
     * Records whether a run was taken over with a plan that only its hosts vouch for.
     *
     * @param sha256 the SHA-256 of the plan that each host must store, or empty if the plan is trusted
     */
    public void recordUntrustedPlanDigest(String run, Optional<String> sha256) throws IOException {
        if (sha256.isPresent()) {
            writeMarker(run, UNTRUSTED_PLAN, sha256.get());
        } else {
            Files.deleteIfExists(runDirectory(run).resolve(UNTRUSTED_PLAN));
        }
    }

    /** Returns the SHA-256 of the plan that each host must store, or empty if the run's plan is trusted. */
    public Optional<String> findUntrustedPlanDigest(String run) throws IOException {
        return readMarker(run, UNTRUSTED_PLAN);
    }

    /** Returns the later run that replaced the data on the remaining hosts, or empty if the run was not superseded. */
    public Optional<String> findSupersedingRun(String run) throws IOException {
        return readMarker(run, SUPERSEDED);
    }

    public void markAbandoned(String run, String overwritingRun) throws IOException {
        writeMarker(run, ABANDONED, overwritingRun);
        Files.deleteIfExists(hiddenTextPath(run));
    }

    /** Returns whether a run can never finish, because a later run has committed changes to the same paths. */
    public boolean isAbandoned(String run) {
        return Files.exists(runDirectory(run).resolve(ABANDONED));
    }

    /** Returns the later run because of which a run is abandoned. */
    public Optional<String> findOverwritingRun(String run) throws IOException {
        return readMarker(run, ABANDONED);
    }

    /** Records an attempt to revert a run with a runbook, because the journal of such a run does not show its purpose. */
    public void recordRevertAttempt(String run, String revert) throws IOException {
        writeMarker(run, REVERTS, revert + "\n" + readMarker(run, REVERTS).orElse(""));
    }

    public List<String> listRevertAttempts(String run) throws IOException {
        return readMarker(run, REVERTS).orElse("").lines().toList();
    }

    /** Returns a run of this controller that has reverted a run on some host, unless that revert was reverted too. */
    public Optional<String> findRevertingRun(String run) throws IOException {
        for (var revert : listRevertAttempts(run)) {
            if (readEventsBeforeCorruption(revert).stream().anyMatch(RunEvent.RunCommitted.class::isInstance)
                    && findRevertingRun(revert).isEmpty()) {
                return Optional.of(revert);
            }
        }
        // On each host, the newest mark counts.
        var markedHosts = new HashSet<String>();
        for (var later : listRuns()) {
            for (var step : JournalFile.replayEvents(readEventsBeforeCorruption(later))
                    .steps()
                    .values()) {
                for (var host : step.actions().keySet()) {
                    for (var action : step.listActions(host, RunState.ActionStatus::hasSucceeded)) {
                        if (action instanceof MarkRevertedAction mark
                                && mark.run().endsWith(run)
                                && markedHosts.add(host)
                                && mark.isReverted()) {
                            return Optional.of(later);
                        }
                    }
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> readMarker(String run, String name) throws IOException {
        var marker = runDirectory(run).resolve(name);
        return Files.exists(marker) ? Optional.of(Files.readString(marker).strip()) : Optional.empty();
    }

    /**
     * Returns whether the local journal shows that the run holding a host lock has finished. Returns false if another
     * runbook process has taken over the run since.
     */
    public boolean hasEnded(NodeLockRequest holder) {
        // An unreadable journal has no events, so it cannot confirm that the run has finished.
        return !RunDecision.isUnfinished(JournalFile.replayEvents(readEventsOfLockHolder(holder)));
    }

    /** Returns whether the run that holds a host lock can be continued from a local journal. */
    public boolean hasJournalOf(NodeLockRequest holder) {
        return !readEventsOfLockHolder(holder).isEmpty();
    }

    /**
     * Returns the journal events of the run that holds a host lock. The list is empty if the run has no readable local
     * journal, or if another process has since taken over the run without updating that journal.
     */
    public List<RunEvent> readEventsOfLockHolder(NodeLockRequest holder) {
        var events =
                holder.run().matches("[a-z0-9][a-z0-9-]{0,62}") ? readEventsOrEmpty(holder.run()) : List.<RunEvent>of();
        return events.stream()
                        .anyMatch(event -> event instanceof RunEvent.RunBegan began && began.epoch() >= holder.epoch())
                ? events
                : List.of();
    }
}
