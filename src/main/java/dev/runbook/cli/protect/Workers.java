package dev.runbook.cli.protect;

import dev.runbook.cli.log.DiagnosticLog;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.CommandError;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs each kind of work on a thread of its own, so that neither its failure nor its delay affects the others. */
final class Workers implements AutoCloseable {
    @FunctionalInterface
    interface Work {
        void run() throws IOException, UsageException;
    }

    private final Terminal terminal;
    private final Path problemsFile;
    private final Map<String, Thread> threads = new HashMap<>();
    private final Map<String, String> problems = new TreeMap<>();

    Workers(Terminal terminal, Path problemsFile) {
        this.terminal = terminal;
        this.problemsFile = problemsFile;
    }

    synchronized boolean isRunning(String name) {
        var thread = threads.get(name);
        return thread != null && thread.isAlive();
    }

    /** Starts the work unless it is running, and returns whether it has done so. */
    synchronized boolean start(String name, Work work) {
        if (isRunning(name)) {
            return false;
        }
        threads.put(name, Thread.ofPlatform().daemon().name(name).start(() -> attempt(name, work)));
        return true;
    }

    /** Does the work on this thread, and returns the reason for its failure. */
    Optional<String> attempt(String name, Work work) {
        Optional<String> failure = Optional.empty();
        try {
            work.run();
        } catch (IOException | UsageException e) {
            failure = Optional.of(CommandError.of(e).map(CommandError::text).orElse(String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            DiagnosticLog.reportUnexpectedError(e);
            failure = Optional.of("internal error: " + e);
        }
        if (record(name, failure)) {
            terminal.printNote(failure.map(text -> "warning: the " + name + " has failed: " + text)
                    .orElse("The " + name + " works again."));
        }
        return failure;
    }

    /** Keeps the state of some work for {@code backups status}, and returns whether the state has changed. */
    synchronized boolean record(String name, Optional<String> failure) {
        var earlier = failure.isPresent() ? problems.put(name, failure.get()) : problems.remove(name);
        if (failure.equals(Optional.ofNullable(earlier))) {
            return false;
        }
        var text = new StringBuilder();
        problems.forEach((work, problem) ->
                text.append("the " + work + " has failed: " + problem.replaceAll("\\s+", " ") + "\n"));
        try {
            AtomicFile.writePrivate(problemsFile, text.toString());
        } catch (UsageException e) {
            terminal.printNote("warning: " + e.getMessage());
        }
        return true;
    }

    @Override
    public synchronized void close() {
        threads.values().forEach(Thread::interrupt);
    }
}
