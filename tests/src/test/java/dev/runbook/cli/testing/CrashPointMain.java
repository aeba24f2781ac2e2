package dev.runbook.cli.testing;

import dev.runbook.cli.Main;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;

/**
 * Runs the CLI and disturbs it right after a journal record. {@code args[0]} is the number of the record, counted from 1,
 * or a regular expression that is found in it. {@code args[1]} is one of:
 *
 * <ul>
 *   <li>{@code kill}: the process receives SIGKILL
 *   <li>{@code hold}: the process pauses until a line arrives on standard input
 *   <li>{@code fill}: the {@link SmallDisk} with the state directory fills up
 * </ul>
 */
public final class CrashPointMain {
    private CrashPointMain() {}

    public static void main(String[] args) {
        Runnable action = switch (args[1]) {
            case "kill" -> CrashPointMain::kill;
            case "fill" -> CrashPointMain::fill;
            default -> CrashPointMain::hold;
        };
        var counter = args[0].matches("\\d+")
                ? new RecordCounter(System.out, Integer.parseInt(args[0]), action)
                : new RecordCounter(System.out, Pattern.compile(args[0]).asPredicate(), 1, action);
        System.setOut(new PrintStream(counter, true, StandardCharsets.UTF_8));
        Main.main(Arrays.copyOfRange(args, 2, args.length));
    }

    private static void kill() {
        try {
            new ProcessBuilder(
                            "kill",
                            "-KILL",
                            Long.toString(ProcessHandle.current().pid()))
                    .start();
            new CountDownLatch(1).await();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("the process could not be killed", e);
        }
    }

    private static void fill() {
        try (var filler = Files.newOutputStream(Path.of(System.getenv("RUNBOOK_STATE"), "filler"))) {
            var block = new byte[4096];
            while (true) {
                filler.write(block);
            }
        } catch (IOException e) {
            System.err.println(SmallDisk.FILLED_MESSAGE + ": " + e.getMessage());
        }
    }

    private static void hold() {
        try {
            System.err.println(RunningCommand.PAUSED_MESSAGE);
            if (System.in.read() < 0) {
                throw new IllegalStateException("standard input was closed while the CLI was paused");
            }
        } catch (IOException e) {
            throw new IllegalStateException("standard input cannot be read", e);
        }
    }
}
