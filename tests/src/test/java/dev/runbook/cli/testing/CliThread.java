package dev.runbook.cli.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import dev.runbook.cli.Main;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.log.DiagnosticLog;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.LoggerFactory;

/** A command that runs on a thread of this JVM. */
final class CliThread extends RunningCommand {
    static {
        printStackTracesOfInternalErrors();
    }

    private final CompletableFuture<Boolean> mayProceed = new CompletableFuture<>();
    private final FutureTask<Integer> task;
    private final Thread thread;

    /**
     * Starts a command.
     *
     * @param pauseAfter the number of the journal record after which the command waits for {@link #proceed}
     */
    CliThread(
            Path directory,
            Map<String, String> variables,
            List<String> arguments,
            CommandClock clock,
            OptionalInt pauseAfter) {
        var out = createStream(stdout);
        var err = createStream(stderr);
        if (pauseAfter.isPresent()) {
            out = createStream(new RecordCounter(out, pauseAfter.getAsInt(), () -> {
                err.println(PAUSED_MESSAGE);
                mayProceed.join();
            }));
        }
        var environment = CommandEnvironment.of(variables, directory, out, err, clock.withZone(ZoneOffset.UTC));
        clock.prepareFor(arguments);
        task = new FutureTask<>(() -> {
            try {
                return Main.execute(environment, arguments.toArray(String[]::new));
            } finally {
                clock.recordEndOf(arguments);
            }
        });
        thread = Thread.ofPlatform().daemon().name("command").start(task);
    }

    private static PrintStream createStream(OutputStream target) {
        return new PrintStream(target, true, StandardCharsets.UTF_8);
    }

    /** Only a process has a diagnostic log, so the stack traces go to the output of the tests. */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // see the comment on the lock
    private static void printStackTracesOfInternalErrors() {
        var printer = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                System.err.println(ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        };
        printer.start();
        Logger logger;
        // SLF4J holds this lock while it starts, and meanwhile gives other threads a substitute logger.
        synchronized (LoggerFactory.class) {
            logger = (Logger) LoggerFactory.getLogger(DiagnosticLog.class);
        }
        logger.setLevel(Level.ERROR);
        logger.addAppender(printer);
    }

    @Override
    public RunningCommand proceed() {
        mayProceed.complete(true);
        return this;
    }

    @Override
    boolean awaitEnd(Duration limit) throws InterruptedException {
        return thread.join(limit);
    }

    @Override
    int exitCode() {
        if (task.state() == Future.State.FAILED) {
            throw new AssertionError(
                    "the CLI crashed; output:%n%s%s".formatted(stdout.text(), stderr.text()), task.exceptionNow());
        }
        return task.resultNow();
    }

    @Override
    void abort() {
        proceed();
        thread.interrupt();
    }
}
