package dev.runbook.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs one command after another in the same process, which saves most of the processor time of a short command. The
 * test's own process cannot be used, because commands read the environment and write to standard output.
 */
public final class ResidentCli implements AutoCloseable {
    private final Process process;

    public ResidentCli(Path directory) throws IOException {
        var builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@" + CliRunner.home().resolve("src/dist/java.options"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        ResidentCli.class.getName())
                .redirectError(directory.resolve("resident.log").toFile());
        builder.environment().put("RUNBOOK_STATE", directory.resolve("state").toString());
        builder.environment().put("RUNBOOK_HOME", CliRunner.home().toString());
        builder.environment().keySet().removeIf(name -> name.startsWith("GITHUB_") || name.equals("SSH_AUTH_SOCK"));
        process = builder.start();
    }

    public CliResult run(List<String> arguments) throws IOException {
        var requests = process.outputWriter(UTF_8);
        requests.write(JsonMapper.shared().writeValueAsString(arguments) + "\n");
        requests.flush();
        var reply = Objects.requireNonNull(process.inputReader(UTF_8).readLine(), "the CLI process has exited");
        return JsonMapper.shared().readValue(reply, CliResult.class);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] unused) throws IOException {
        var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        var replies = new PrintStream(System.out, true, UTF_8);
        System.setIn(InputStream.nullInputStream());
        for (var line = requests.readLine(); line != null; line = requests.readLine()) {
            var out = new ByteArrayOutputStream();
            var err = new ByteArrayOutputStream();
            System.setOut(new PrintStream(out, true, UTF_8));
            System.setErr(new PrintStream(err, true, UTF_8));
            var start = Instant.now();
            int code = Main.executeCommandLine(JsonMapper.shared().readValue(line, String[].class));
            replies.println(JsonMapper.shared()
                    .writeValueAsString(new CliResult(
                            code, out.toString(UTF_8), err.toString(UTF_8), Duration.between(start, Instant.now()))));
        }
    }
}
