package dev.runbook.cli.apply;

import dev.runbook.cli.terminal.ScratchFolder;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.execute.PathRelocation;
import dev.runbook.journal.JournalFile;
import dev.runbook.journal.RunState;
import dev.runbook.model.action.TransferAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
 * Decides how long decrypted snapshots and keys stay on the controller.
 *
 * <p>They outlive their process in two cases: a saved plan refers to them, or an unfinished run still has to send them to a host.
 * Everything else is removed when the process exits, or by the next process if the first one was killed.
 */
public final class DecryptedFiles {
    /** How long the files of a saved plan wait for the plan to be applied. */
    private static final Duration SAVED_PLAN_LIFETIME = Duration.ofHours(24);

    private static final String SAVED_PLAN_MARKER = "saved-plan";
    private static final String RUN_PREFIX = "run-";

    private final RunStore store;
    private final Clock clock;

    public DecryptedFiles(RunStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    /** Returns the directory for the files that a run sends to hosts. It is created when the first file is written. */
    ScratchFolder forRun(String run) {
        return new ScratchFolder(directoryOf(run), _ -> removeUnneeded(run));
    }

    /** Creates a scratch directory below any directory, and records where it is so that the next process can find it. */
    public ScratchFolder createScratchIn(Path parent) throws IOException {
        if (parent.toAbsolutePath().equals(ScratchFolder.systemDirectory())) {
            return ScratchFolder.create();
        }
        var path = ScratchFolder.newPathIn(parent);
        var link = store.scratchLinks().resolve(path.getFileName());
        var folder = new ScratchFolder(path, directory -> {
            ScratchFolder.delete(directory);
            Files.deleteIfExists(link);
        });
        folder.ensureExists();
        // A container with a read-only root file system has no state directory, and no later process either.
        if (isWritable(store.scratchLinks())) {
            Files.createDirectories(
                    store.scratchLinks(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Files.createSymbolicLink(link, path);
        }
        return folder;
    }

    private static boolean isWritable(Path directory) {
        var parent = directory.getParent();
        return (Files.exists(directory) || parent == null) ? Files.isWritable(directory) : isWritable(parent);
    }

    /** Keeps the files of a run whose plan was saved, if there are any. */
    void keepForSavedPlan(String run) throws IOException {
        if (Files.exists(directoryOf(run))) {
            Files.createFile(directoryOf(run).resolve(SAVED_PLAN_MARKER));
        }
    }

    /** Removes the files that a run no longer needs, unless another part of the program still uses them. Reports the others. */
    public void release(String run, Consumer<String> notes) throws IOException {
        if (Files.exists(directoryOf(run)) && !ScratchFolder.isInUse(directoryOf(run))) {
            removeUnneeded(run);
            describe(run).ifPresent(notes);
        }
    }

    /** Removes the files of a saved plan that was not applied. Returns whether there were any. */
    public boolean removeOfSavedPlan(String run) throws IOException {
        boolean saved =
                run.matches("[a-z0-9-]+") && savedPlanExpiry(run).isPresent() && !Files.exists(store.journalOf(run));
        if (saved) {
            ScratchFolder.delete(directoryOf(run));
        }
        return saved;
    }

    /** Removes what killed processes and expired plans left behind. A failure is reported and does not stop the command. */
    public void removeLeftovers(Consumer<String> notes) {
        for (var parent : List.of(store.fetchedFolder(), store.scratchLinks(), ScratchFolder.systemDirectory())) {
            for (var path : list(parent)) {
                try {
                    removeLeftover(path)
                            .ifPresent(removed ->
                                    notes.accept("removed temporary files of an earlier command: " + removed));
                } catch (IOException | UsageError e) {
                    notes.accept("cannot remove " + path + ", which may hold decrypted files: " + e);
                }
            }
        }
    }

    private Optional<Path> removeLeftover(Path path) throws IOException, UsageError {
        if (store.scratchLinks().equals(path.getParent())) {
            var target = Files.readSymbolicLink(path);
            boolean removed = ScratchFolder.removeIfAbandoned(target);
            if (!Files.exists(target)) {
                Files.deleteIfExists(path);
            }
            return Optional.of(target).filter(_ -> removed);
        }
        var run = runOf(path);
        if (run.isEmpty()) {
            return ScratchFolder.removeIfAbandoned(path) ? Optional.of(path) : Optional.empty();
        }
        // An empty directory may be one that another process is creating.
        if (list(path).isEmpty()
                || ScratchFolder.isInUse(path)
                || RunLock.holder(store, run.get()).isPresent()) {
            return Optional.empty();
        }
        removeUnneeded(run.get());
        return Optional.of(path).filter(Files::notExists);
    }

    /** Returns one sentence for each directory that is kept, with the reason and the way to remove it. */
    public List<String> describeAll() throws IOException {
        var sentences = new ArrayList<String>();
        for (var path : list(store.fetchedFolder())) {
            var run = runOf(path);
            if (run.isPresent()) {
                describe(run.get()).ifPresent(sentences::add);
            }
        }
        return sentences;
    }

    private Optional<String> describe(String run) throws IOException {
        if (!Files.exists(directoryOf(run))) {
            return Optional.empty();
        }
        var kept = "Decrypted files are kept in " + directoryOf(run);
        if (Files.exists(store.journalOf(run))) {
            return Optional.of(kept + ", because `runbook resume " + run
                    + "` still has to send them. They are removed when the run ends.");
        }
        return savedPlanExpiry(run)
                .map(expiry -> kept + " for the saved plan of run " + run
                        + ". They are removed when the plan is applied, by `runbook runs clean " + run
                        + "`, or by the first command after " + expiry.truncatedTo(ChronoUnit.SECONDS) + ".");
    }

    private void removeUnneeded(String run) throws IOException {
        var directory = directoryOf(run);
        if (!Files.exists(store.journalOf(run))) {
            if (savedPlanExpiry(run).filter(clock.instant()::isBefore).isEmpty()) {
                ScratchFolder.delete(directory);
            }
            return;
        }
        // A run with a damaged journal can be resumed from the journals on its hosts, and may need any of its files.
        if (store.isDamaged(run)) {
            return;
        }
        var state = JournalFile.fold(JournalFile.readRun(store.journalOf(run)));
        boolean canContinue = state.phase() != RunState.Phase.ENDED
                && state.phase() != RunState.Phase.BACKWARD
                && !NewRun.isSimulated(run);
        var needed = PathRelocation.toBeSent(state).stream()
                .map(TransferAction.SendFile::source)
                .filter(source -> canContinue && source.startsWith(directory))
                .collect(Collectors.toSet());
        if (needed.isEmpty()) {
            ScratchFolder.delete(directory);
        } else {
            ScratchFolder.deleteContents(directory, needed);
        }
    }

    private Optional<Instant> savedPlanExpiry(String run) throws IOException {
        var marker = directoryOf(run).resolve(SAVED_PLAN_MARKER);
        return Files.exists(marker)
                ? Optional.of(Files.getLastModifiedTime(marker).toInstant().plus(SAVED_PLAN_LIFETIME))
                : Optional.empty();
    }

    /** The directory is chosen before it is known whether the hosts are simulated. */
    private Path directoryOf(String run) {
        return store.fetchedFolder().resolve(RUN_PREFIX + NewRun.withoutSimulatedMark(run));
    }

    private Optional<String> runOf(Path path) {
        return Optional.of(String.valueOf(path.getFileName()))
                .filter(name -> store.fetchedFolder().equals(path.getParent()) && name.startsWith(RUN_PREFIX))
                .map(name -> name.substring(RUN_PREFIX.length()));
    }

    /** Returns no entries for a directory that is missing or cannot be read. */
    private static List<Path> list(Path directory) {
        var names = directory.toFile().list();
        // Skips names that the character set of this process may not represent. Our own names are ASCII.
        return names == null
                ? List.of()
                : Stream.of(names)
                        .filter(name -> name.matches("[\\w.-]+"))
                        .sorted()
                        .map(directory::resolve)
                        .toList();
    }
}
