package dev.runbook.engine.controller.store;

import dev.runbook.api.action.Effect;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.engine.runtime.execute.LocalPathRewriter;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.journal.JournalFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Manages the lifetime of decrypted snapshots and keys on the local machine.
 *
 * <p>The files outlive their process in two cases: a saved plan refers to them, or an unfinished run still has to send
 * them to a host. All other files are removed when the process exits, or by the next process if the first process was
 * killed.
 */
public record DecryptedFileCleaner(RunStore store, Clock clock) {
    /** How long decrypted files are kept for a saved plan that has not been applied. */
    private static final Duration SAVED_PLAN_LIFETIME = Duration.ofHours(24);

    private static final String SAVED_PLAN_MARKER = "saved-plan";
    private static final String RUN_PREFIX = "run-";

    /**
     * Returns the directory for the decrypted files that a run uploads. The directory is created on the first write.
     */
    public TemporaryDirectory getDirectoryForRun(String run, Consumer<String> exitWarnings) {
        return new TemporaryDirectory(resolveRunDirectory(run), _ -> removeUnneededFiles(run), exitWarnings);
    }

    /** Creates a temporary directory and records its location, so that a later process can clean it up. */
    public TemporaryDirectory createTemporaryDirectoryIn(Path parent, Consumer<String> exitWarnings)
            throws IOException {
        if (parent.toAbsolutePath().equals(TemporaryDirectory.systemTempDirectory())) {
            return TemporaryDirectory.create(exitWarnings);
        }
        var path = TemporaryDirectory.generatePathIn(parent);
        var link = store.tempDirectoryLinksPath().resolve(path.getFileName());
        var scratch = new TemporaryDirectory(
                path,
                directory -> {
                    TemporaryDirectory.delete(directory);
                    Files.deleteIfExists(link);
                },
                exitWarnings);
        scratch.ensureExists();
        // Skip recording the temporary directory if the state directory is read-only, as in some containers. No later
        // process would clean up the temporary directory in that case.
        if (isWritable(store.tempDirectoryLinksPath())) {
            Files.createDirectories(store.tempDirectoryLinksPath(), OwnerOnly.DIRECTORY);
            Files.createSymbolicLink(link, path);
        }
        return scratch;
    }

    private static boolean isWritable(Path directory) {
        var parent = directory.getParent();
        return (Files.exists(directory) || parent == null) ? Files.isWritable(directory) : isWritable(parent);
    }

    /** Marks the decrypted files of a run, if any, as needed by a saved plan. */
    public void keepForSavedPlan(String run) throws IOException {
        if (Files.exists(resolveRunDirectory(run))) {
            Files.createFile(resolveRunDirectory(run).resolve(SAVED_PLAN_MARKER));
        }
    }

    /** Removes the decrypted files that a run no longer needs, unless they are in use. Reports any that are kept. */
    public void removeUnusedRunFiles(String run, Consumer<String> notes) throws IOException {
        if (Files.exists(resolveRunDirectory(run)) && !TemporaryDirectory.isInUse(resolveRunDirectory(run))) {
            removeUnneededFiles(run);
            describeRetainedRunFiles(run).ifPresent(notes);
        }
    }

    /** Removes the decrypted files of a saved plan that was not applied, and returns whether there were any. */
    public boolean removeSavedPlanFiles(String run) throws IOException {
        boolean saved = run.matches("[a-z0-9-]+")
                && findSavedPlanExpiry(run).isPresent()
                && !Files.exists(store.journalPath(run));
        if (saved) {
            TemporaryDirectory.delete(resolveRunDirectory(run));
        }
        return saved;
    }

    /** Removes decrypted files left by killed processes and expired plans. A failure is reported but is not fatal. */
    public void removeLeftoverFiles(Consumer<String> notes) {
        for (var parent : List.of(
                store.fetchedFilesDirectory(),
                store.tempDirectoryLinksPath(),
                TemporaryDirectory.systemTempDirectory())) {
            for (var path : listDirectory(parent)) {
                try {
                    removeAbandonedTemporaryPath(path)
                            .ifPresent(removed ->
                                    notes.accept("removed temporary files left by an earlier command: " + removed));
                } catch (IOException | UsageException e) {
                    notes.accept("cannot remove " + path + ", which may contain decrypted files: " + e);
                }
            }
        }
    }

    private Optional<Path> removeAbandonedTemporaryPath(Path path) throws IOException, UsageException {
        if (store.tempDirectoryLinksPath().equals(path.getParent())) {
            var target = Files.readSymbolicLink(path);
            boolean removed = TemporaryDirectory.removeIfAbandoned(target);
            if (!Files.exists(target)) {
                Files.deleteIfExists(path);
            }
            return removed ? Optional.of(target) : Optional.empty();
        }
        var run = parseRunId(path);
        if (run.isEmpty()) {
            return TemporaryDirectory.removeIfAbandoned(path) ? Optional.of(path) : Optional.empty();
        }
        // Skip empty directories, because another process may have just created them.
        if (listDirectory(path).isEmpty()
                || TemporaryDirectory.isInUse(path)
                || RunLock.findLockHolder(store, findRunThatUses(run.get())).isPresent()) {
            return Optional.empty();
        }
        removeUnneededFiles(run.get());
        return Optional.of(path).filter(Files::notExists);
    }

    /**
     * Returns a message for each remaining directory of decrypted files. The message says why the directory is kept and
     * how to remove it.
     */
    public List<String> describeRetainedFiles() throws IOException {
        var sentences = new ArrayList<String>();
        for (var path : listDirectory(store.fetchedFilesDirectory())) {
            var run = parseRunId(path);
            if (run.isPresent()) {
                describeRetainedRunFiles(run.get()).ifPresent(sentences::add);
            }
        }
        return sentences;
    }

    private Optional<String> describeRetainedRunFiles(String run) throws IOException {
        if (!Files.exists(resolveRunDirectory(run))) {
            return Optional.empty();
        }
        var kept = "Decrypted files are retained in " + resolveRunDirectory(run);
        if (Files.exists(store.journalPath(run))) {
            return Optional.of(kept + " because "
                    + SuggestedCommand.of("resume", findRunThatUses(run)).inBackticks()
                    + " still needs to upload them. They are removed when the run ends.");
        }
        return findSavedPlanExpiry(run)
                .map(expiry -> kept + " for the saved plan of run " + run + ". To remove them, apply the plan or run "
                        + SuggestedCommand.of("runs", "clean", run).inBackticks() + ". After "
                        + expiry.truncatedTo(ChronoUnit.SECONDS)
                        + ", the next runbook command removes them automatically.");
    }

    /** A command has one directory for all its runs, which has the name of the first run. */
    private String findRunThatUses(String firstRun) throws IOException {
        var directory = resolveRunDirectory(firstRun);
        var startTime = firstRun.replaceFirst("-\\w+$", "");
        for (var run : store.listRuns()) {
            if (run.compareTo(startTime) >= 0
                    && !store.isAbandoned(run)
                    && !RunIdentityGenerator.isSimulatedRunId(run)) {
                var state = JournalFile.replayEvents(store.readEventsBeforeCorruption(run));
                if (LocalPathRewriter.findPendingTransfers(state).stream()
                                .anyMatch(transfer -> transfer.source().startsWith(directory))
                        && RunDecision.isUnfinished(state)) {
                    return run;
                }
            }
        }
        return firstRun;
    }

    private void removeUnneededFiles(String firstRun) throws IOException {
        var directory = resolveRunDirectory(firstRun);
        var run = findRunThatUses(firstRun);
        if (!Files.exists(store.journalPath(run))) {
            if (findSavedPlanExpiry(run).filter(clock.instant()::isBefore).isEmpty()) {
                TemporaryDirectory.delete(directory);
            }
            return;
        }
        // A run with an unreadable local journal can be resumed from the journals on the hosts, or with the version of
        // runbook that started the run, so keep all of its decrypted files.
        if (store.findJournalError(run).isPresent()) {
            return;
        }
        var state = JournalFile.replayEvents(JournalFile.readRun(store.journalPath(run)));
        boolean canContinue = !store.isAbandoned(run)
                && RunDecision.isUnfinished(state)
                && (!RunDecision.resumesRollback(state)
                        || state.findLastCheckpoint().isPresent())
                && !RunIdentityGenerator.isSimulatedRunId(run);
        if (canContinue && state.plan().filter(plan -> !plan.hasLastStage()).isPresent()) {
            // A stage that is not planned yet may upload any of the files.
            return;
        }
        var needed = LocalPathRewriter.findPendingTransfers(state).stream()
                .map(Effect.ReadsControllerFile::source)
                .filter(source -> canContinue && source.startsWith(directory))
                .collect(Collectors.toSet());
        if (needed.isEmpty()) {
            TemporaryDirectory.delete(directory);
        } else {
            TemporaryDirectory.deleteContents(directory, needed);
        }
    }

    private Optional<Instant> findSavedPlanExpiry(String run) throws IOException {
        var marker = resolveRunDirectory(run).resolve(SAVED_PLAN_MARKER);
        return Files.exists(marker)
                ? Optional.of(Files.getLastModifiedTime(marker).toInstant().plus(SAVED_PLAN_LIFETIME))
                : Optional.empty();
    }

    /**
     * Returns the directory for a run's decrypted files. The directory name omits the suffix that marks a run ID as
     * simulated, because the name is needed before the caller knows whether the run is simulated.
     */
    private Path resolveRunDirectory(String run) {
        return store.fetchedFilesDirectory().resolve(RUN_PREFIX + RunIdentityGenerator.stripSimulatedSuffix(run));
    }

    private Optional<String> parseRunId(Path path) {
        return Optional.of(String.valueOf(path.getFileName()))
                .filter(name -> store.fetchedFilesDirectory().equals(path.getParent()) && name.startsWith(RUN_PREFIX))
                .map(name -> name.substring(RUN_PREFIX.length()));
    }

    /** Lists a directory. Returns an empty list if the directory is missing or unreadable. */
    private static List<Path> listDirectory(Path directory) {
        var names = directory.toFile().list();
        // Skip file names that the JVM's character set may be unable to encode. runbook creates only ASCII names.
        return names == null
                ? List.of()
                : Stream.of(names)
                        .filter(name -> name.matches("[\\w.-]+"))
                        .sorted()
                        .map(directory::resolve)
                        .toList();
    }
}
