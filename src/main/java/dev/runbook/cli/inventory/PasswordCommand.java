package dev.runbook.cli.inventory;

import dev.runbook.cli.terminal.UsageError;
import dev.runbook.model.Secret;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A command that prints a password, such as a password manager's. It has no standard input, which is for our own questions; one
 * that asks for something does so on the terminal itself.
 *
 * @param option where the command comes from, for messages
 * @param patience for the operator to unlock the password manager
 */
record PasswordCommand(String option, String command, Duration patience) {
    private static final Executor THREADS = task -> Thread.ofPlatform().daemon().start(task);
    private static final int LONGEST_REASON = 2000;

    Secret run() throws UsageError {
        try {
            var process = new ProcessBuilder("sh", "-c", command)
                    .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                    .start();
            try {
                return password(process);
            } finally {
                // What the shell started would outlive it.
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } catch (IOException e) {
            throw new UsageError(option + " cannot be run: " + e.getMessage());
        }
    }

    private Secret password(Process process) throws UsageError {
        var errors = read(process.getErrorStream());
        var output = read(process.getInputStream());
        try {
            var printed = output.thenCombine(process.onExit(), (text, _) -> text)
                    .get(patience.toMillis(), TimeUnit.MILLISECONDS);
            var password = printed.lines().findFirst().orElse("");
            if (process.exitValue() != 0) {
                var said = errors.get(1, TimeUnit.SECONDS).strip();
                throw new UsageError(option + " ended with status " + process.exitValue()
                        + (said.isEmpty() ? "" : ": " + without(password, said)));
            }
            if (password.isEmpty()) {
                throw new UsageError(option + " printed no password; its standard output has to begin with it");
            }
            return new Secret(password);
        } catch (TimeoutException e) {
            throw new UsageError(option + " did not end within " + patience.toSeconds()
                    + " s; if it waits for an answer, unlock the password first");
        } catch (ExecutionException e) {
            throw new UsageError(option + " cannot be read");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UsageError(option + " was interrupted");
        }
    }

    /** A shell with {@code set -x} repeats on one stream what it prints on the other. */
    private static String without(String password, String said) {
        var masked = password.isBlank() ? said : said.replace(password, "********");
        return masked.substring(Math.max(0, masked.length() - LONGEST_REASON));
    }

    private static CompletableFuture<String> read(InputStream stream) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (stream) {
                        return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                THREADS);
    }
}
