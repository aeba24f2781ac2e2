package dev.runbook.engine.language.inventory.sops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.runbook.engine.formats.io.SearchPath;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code sops} to decrypt one document. The document and its plaintext pass only through pipes. */
final class SopsProcess {
    // The exit statuses are defined in cmd/sops/codes/codes.go of SOPS.
    private static final int ERROR_DECRYPTING_MAC = 24;
    private static final int ERROR_DECRYPTING_TREE = 25;
    private static final int MAC_MISMATCH = 51;
    private static final int MAC_NOT_FOUND = 52;
    private static final int COULD_NOT_RETRIEVE_KEY = 128;

    sealed interface Result {}

    record Decrypted(JsonNode document) implements Result {
        @Override
        public String toString() {
            return "a decrypted document";
        }
    }

    /** No key can decrypt the document. The report of sops names each key and the reason. */
    record NoKey(String report) implements Result {}

    record Modified() implements Result {}

    record NotInstalled() implements Result {}

    record TimedOut() implements Result {}

    record Failed(String reason) implements Result {}

    private SopsProcess() {}

    /** Decrypts a YAML or JSON text. {@code variables} is the complete environment of sops, including its PATH. */
    static Result decrypt(String text, Map<String, String> variables, Duration timeout) {
        var binary = SearchPath.findExecutable("sops", variables);
        if (binary.isEmpty()) {
            return new NotInstalled();
        }
        var builder = new ProcessBuilder(
                binary.get().toString(),
                // Decryption needs no configuration, but would fail on an invalid .sops.yaml in any parent directory.
                "--config=/dev/null",
                "--decrypt",
                text.stripLeading().startsWith("{") ? "--input-type=json" : "--input-type=yaml",
                "--output-type=json",
                "/dev/stdin");
        builder.environment().clear();
        builder.environment().putAll(variables);
        try {
            return awaitResult(builder.start(), text, timeout);
        } catch (IOException | ExecutionException e) {
            return new Failed("cannot run sops: " + e.getMessage());
        } catch (TimeoutException e) {
            return new TimedOut();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Failed("interrupted while waiting for sops");
        }
    }

    private static Result awaitResult(Process process, String text, Duration timeout)
            throws ExecutionException, InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            // The write fails only if sops exits early, and then the exit status gives the reason.
            var _ = startThread(() -> {
                try (var input = process.getOutputStream()) {
                    input.write(text.getBytes(UTF_8));
                }
                return true;
            });
            var output = startThread(process.getInputStream()::readAllBytes);
            var errors = startThread(process.getErrorStream()::readAllBytes);
            if (!process.waitFor(timeout)) {
                return new TimedOut();
            }
            int status = process.exitValue();
            if (status == 0) {
                return parseOutput(output.get(deadline - System.nanoTime(), NANOSECONDS));
            }
            // Standard error is shown only if sops had no key. Any later message could reveal decrypted data.
            if (status == COULD_NOT_RETRIEVE_KEY) {
                return new NoKey(
                        condenseReport(new String(errors.get(deadline - System.nanoTime(), NANOSECONDS), UTF_8)));
            }
            if (status == ERROR_DECRYPTING_MAC
                    || status == ERROR_DECRYPTING_TREE
                    || status == MAC_MISMATCH
                    || status == MAC_NOT_FOUND) {
                return new Modified();
            }
            return new Failed("sops exited with status " + status);
        } finally {
            if (process.isAlive()) {
                var helpers = process.descendants().toList();
                process.toHandle().destroyForcibly();
                helpers.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    /** Joins the lines of the report on keys, without the general sentences and the locations that have no key. */
    private static String condenseReport(String report) {
        return report.replaceAll("\\s+(- )?(\\| )?", " ")
                .replaceAll("Failed to get the data key.*?Group 0: FAILED|Recovery failed because no master key.*", "")
                .replaceAll(" Did not find keys in locations .*?'\\.(?= )", "")
                .replace(": FAILED ", ": ")
                .strip();
    }

    private static Result parseOutput(byte[] json) {
        try {
            return new Decrypted(JsonMapper.shared().readTree(json));
        } catch (JacksonException e) {
            // The parser's message can quote the plaintext.
            return new Failed("sops did not print valid JSON");
        }
    }

    private static <T> Future<T> startThread(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().name("sops-pipe").start(task);
        return task;
    }
}
