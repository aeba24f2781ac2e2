package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.shell.script.ShellQuoter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * An interactive bash on a real pseudo-terminal, with the CLI as its foreground job. When the terminal is closed, both
 * bash and the kernel send SIGHUP to the job's process group, and all later reads and writes fail.
 */
public final class ClosableTerminal implements AutoCloseable {
    private final Process terminal;
    private final Path screen;
    private final ProcessHandle cli;

    /**
     * Types a command into a new terminal.
     *
     * @param suffix the shell text that follows the command, such as a pipe
     */
    public ClosableTerminal(CliRunner runner, Path directory, List<String> arguments, String suffix)
            throws IOException, InterruptedException {
        var files = Files.createTempDirectory(Files.createDirectories(directory), "terminal");
        var command = new ArrayList<>(runner.buildLaunchCommand());
        command.addAll(arguments);
        var pid = files.resolve("pid");
        var launcher = Files.writeString(
                files.resolve("launch"),
                "echo $$ >%1$s.new; mv %1$s.new %1$s; exec %2$s"
                        .formatted(ShellQuoter.quote(pid.toString()), ShellQuoter.quoteAll(command)));
        screen = files.resolve("screen");
        var builder = new ProcessBuilder(
                        "env", "--default-signal", "script", "-qfc", "exec bash --norc -i", "/dev/null")
                .redirectErrorStream(true)
                .redirectOutput(screen.toFile());
        builder.environment().put("TERM", "xterm");
        builder.environment().put("HISTFILE", "/dev/null");
        builder.environment().remove("SSH_AUTH_SOCK");
        terminal = builder.start();
        type("sh " + ShellQuoter.quote(launcher.toString()) + suffix + "\n");
        await("the CLI starts", () -> Files.exists(pid));
        cli = ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    }

    public void type(String keys) throws IOException {
        terminal.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
        terminal.getOutputStream().flush();
    }

    public void awaitText(String text) throws InterruptedException {
        await("the terminal shows " + text, () -> readScreen().contains(text));
    }

    /** Waits for a condition, and shows the contents of the terminal if the condition does not come true. */
    public void await(String description, BooleanSupplier condition) throws InterruptedException {
        var deadline = Instant.now().plusSeconds(180);
        while (!condition.getAsBoolean()) {
            assertThat(Instant.now())
                    .as(() -> description + ", on this terminal:\n" + readScreen())
                    .isBefore(deadline);
            Thread.sleep(20);
        }
    }

    public String readScreen() {
        try {
            return Files.readString(screen, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the master side of the pseudo-terminal, as a terminal emulator or sshd does when it exits. */
    public void hangUp() throws InterruptedException {
        terminal.destroyForcibly().waitFor();
    }

    public ProcessHandle cli() {
        return cli;
    }

    /** Waits for the end of the CLI and its children, which would otherwise still write to the test's directory. */
    @Override
    public void close() {
        var processes = new ArrayList<>(cli.descendants().toList());
        processes.addFirst(cli);
        processes.add(terminal.toHandle());
        for (var process : processes) {
            process.destroyForcibly();
        }
        try {
            for (var process : processes) {
                // An orphan may remain a zombie, which counts as alive but has no command.
                await("a killed process exits", () -> process.info().command().isEmpty());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
