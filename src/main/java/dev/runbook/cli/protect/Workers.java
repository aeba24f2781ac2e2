package dev.runbook.cli.protect;

import com.google.common.collect.Maps;
import dev.runbook.cli.log.DiagnosticLog;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.CommandError;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.history.protection.ServiceLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs each task on a thread of its own, so that neither its failure nor its delay affects the others. */
final class Workers implements AutoCloseable {
    @FunctionalInterface
    interface Work {
        void run() throws IOException, UsageException;
    }

    private final Consumer<String> notes;
    private final Path runtimeDirectory;
    private final Map<Task, Thread> threads = new EnumMap<>(Task.class);
    private final Map<Task, String> problems = new EnumMap<>(Task.class);

    Workers(Consumer<String> notes, Path runtimeDirectory) {
        this.notes = notes;
        this.runtimeDirectory = runtimeDirectory;
    }

    synchronized boolean isRunning(Task task) {
        var thread = threads.get(task);
        return thread != null && thread.isAlive();
    }

    synchronized boolean hasFailed(Task task) {
        return problems.containsKey(task);
    }

    /** Starts the work unless the task is running. */
    synchronized void start(Task task, Work work) {
        if (!isRunning(task)) {
            threads.put(task, Thread.ofPlatform().daemon().name(task.label()).start(() -> attempt(task, work)));
        }
    }

    /** Does the work on this thread, and returns the reason for its failure. */
    Optional<String> attempt(Task task, Work work) {
        Optional<String> failure = Optional.empty();
        try {
            work.run();
        } catch (IOException | UsageException e) {
            failure = Optional.of(CommandError.of(e).map(CommandError::text).orElse(String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            DiagnosticLog.reportUnexpectedError(e);
            failure = Optional.of("internal error: " + e);
        }
        if (record(task, failure)) {
            notes.accept(failure.map(text -> "warning: the " + task.label() + " has failed: " + text)
                    .orElse("The " + task.label() + " works again."));
        }
        return failure;
    }

    /** Keeps the state of a task for {@code backups status} and {@code protect}, and returns whether the state has changed. */
    synchronized boolean record(Task task, Optional<String> failure) {
        var earlier = failure.isPresent() ? problems.put(task, failure.get()) : problems.remove(task);
        if (failure.equals(Optional.ofNullable(earlier))) {
            return false;
        }
        try {
            writeProblems(ServiceLayout.PROBLEMS, _ -> true);
            writeProblems(ServiceLayout.OBSTACLES, Task::isNeededToStart);
        } catch (UsageException e) {
            notes.accept("warning: " + e.getMessage());
        }
        return true;
    }

    private void writeProblems(String file, Predicate<Task> isIncluded) throws UsageException {
        var text = new StringBuilder();
        Maps.filterKeys(problems, isIncluded::test)
                .forEach((task, problem) ->
                        text.append("the " + task.label() + " has failed: " + problem.replaceAll("\\s+", " ") + "\n"));
        AtomicFile.writePrivate(runtimeDirectory.resolve(file), text.toString());
    }

    @Override
    public synchronized void close() {
        threads.values().forEach(Thread::interrupt);
    }
}
