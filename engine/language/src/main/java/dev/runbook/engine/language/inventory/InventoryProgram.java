package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.SecretMasker;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An executable that prints hosts as JSON. Its output passes only through a pipe, because it can contain passwords.
 *
 * @param variables the complete environment of the process
 */
record InventoryProgram(Path executable, Path workingDirectory, Map<String, String> variables, Duration timeout) {
    private static final int MAXIMUM_BYTES = 64 << 20;
    private static final int REPORTED_CHARACTERS = 600;

    /** Runs the program and returns the JSON object that it prints. The message of an exception never quotes standard output. */
    JsonNode run(List<String> arguments) throws IOException {
        var command = new ArrayList<>(arguments);
        command.addFirst(executable.toString());
        var builder =
                new ProcessBuilder(command).directory(workingDirectory.toFile()).redirectInput(new File("/dev/null"));
        builder.environment().clear();
        builder.environment().putAll(variables);
        var process = builder.start();
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            var errors = startReading(process.getErrorStream());
            var output = startReading(process.getInputStream()).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            int status = process.onExit()
                    .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .exitValue();
            if (status != 0) {
                throw new IOException(executable.getFileName() + " exited with status " + status
                        + formatErrors(errors.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)));
            }
            return parseObject(output).orElseThrow(() -> new IOException("the output is not a JSON object"));
        } catch (TimeoutException e) {
            throw new IOException("timed out after " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IOException("cannot read the output: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            if (process.isAlive()) {
                var children = process.descendants().toList();
                process.toHandle().destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private static Optional<JsonNode> parseObject(String output) {
        try {
            return Optional.of(JsonMapper.shared().readTree(output)).filter(JsonNode::isObject);
        } catch (JacksonException _) {
            // The parser's message can quote a password.
            return Optional.empty();
        }
    }

    private static String formatErrors(String errors) {
        var text = SecretMasker.maskSecrets(errors)
                .replaceAll("[\\s\\p{Cntrl}]+", " ")
                .strip();
        if (text.length() > 2 * REPORTED_CHARACTERS) {
            // Ansible prints the cause first, and a Python traceback has it last.
            text = text.substring(0, REPORTED_CHARACTERS) + " ... "
                    + text.substring(text.length() - REPORTED_CHARACTERS);
        }
        return text.isEmpty() ? "" : ": " + text;
    }

    private static Future<String> startReading(InputStream stream) {
        var task = new FutureTask<>(() -> {
            try (stream) {
                return new String(stream.readNBytes(MAXIMUM_BYTES), StandardCharsets.UTF_8);
            }
        });
        Thread.ofPlatform().daemon().name("inventory-pipe").start(task);
        return task;
    }

    /** Omits the environment variables, which may contain secrets. */
    @Override
    public String toString() {
        return executable.toString();
    }
}
