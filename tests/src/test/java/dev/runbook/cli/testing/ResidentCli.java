package dev.runbook.cli.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.cli.ResidentMain;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.json.JsonMapper;

/**
 * A CLI process that runs the commands of many tests, one at a time, and exits with the test JVM. The test's own process
 * cannot be used, because commands read the environment and write to standard output.
 */
final class ResidentCli {
    /** The idle processes. The one that was used last comes first, because it has compiled the most code. */
    private static final Deque<ResidentCli> IDLE = new ConcurrentLinkedDeque<>();

    /** The commands that create runs or backups, whose names are ordered only if they are from different seconds. */
    private static final Set<String> NAMING_COMMANDS = Set.of("apply", "plan", "revert", "create");

    private final Path errors;
    private final Process process;

    private ResidentCli() throws IOException {
        var directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "resident-");
        errors = directory.resolve("stderr");
        var command = CliRunner.buildJavaCommand();
        // Without the optimizing compiler, encryption and hashing take two thirds of the CPU time of a long test.
        command.addAll(List.of(PackagedCli.OPTIMIZING_COMPILER, ResidentMain.class.getName(), directory.toString()));
        var builder = new ProcessBuilder(command).redirectError(errors.toFile());
        // Child processes inherit these variables instead of those of a request.
        CliRunner.isolateEnvironment(builder.environment());
        process = builder.start();
    }

    /** Runs a command in an idle process, or in a new one if all are busy. */
    static CliResult run(Path directory, List<String> arguments, Map<String, String> environment) {
        try {
            if (!Collections.disjoint(arguments, NAMING_COMMANDS)) {
                Thread.sleep(1000 - System.currentTimeMillis() % 1000);
            }
            var idle = IDLE.pollFirst();
            var cli = idle == null ? new ResidentCli() : idle;
            var start = Instant.now();
            var reply = cli.send(new ResidentMain.Request(directory.toRealPath().toString(), arguments, environment));
            var elapsed = Duration.between(start, Instant.now());
            if (reply.isReusable()) {
                IDLE.addFirst(cli);
            } else {
                cli.process.destroyForcibly().onExit().join();
            }
            return new CliResult(reply.exitCode(), reply.stdout(), reply.stderr(), elapsed);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + arguments + " in a resident CLI", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the CLI", e);
        }
    }

    private ResidentMain.Reply send(ResidentMain.Request request) throws IOException {
        var timeout = CompletableFuture.runAsync(
                () -> process.toHandle().destroyForcibly(),
                CompletableFuture.delayedExecutor(CliRunner.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        try {
            var requests = process.outputWriter(UTF_8);
            requests.write(JsonMapper.shared().writeValueAsString(request) + "\n");
            requests.flush();
            var reply = process.inputReader(UTF_8).readLine();
            if (reply == null) {
                throw new IOException("the process exited, or was killed after %s; see the logs in %s%n%s"
                        .formatted(CliRunner.TIMEOUT, errors.getParent(), Files.readString(errors)));
            }
            return JsonMapper.shared().readValue(reply, ResidentMain.Reply.class);
        } finally {
            timeout.cancel(false);
        }
    }
}
