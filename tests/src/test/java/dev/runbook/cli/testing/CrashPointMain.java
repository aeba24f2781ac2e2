package dev.runbook.cli.testing;

import dev.runbook.cli.Main;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;

/**
 * Runs the CLI and stops it right after journal record number {@code args[0]}, counted from 1. If {@code args[1]} is
 * {@code kill}, the process receives SIGKILL. If it is {@code hold}, the process pauses until a line arrives on
 * standard input.
 */
public final class CrashPointMain {
    private CrashPointMain() {}

    public static void main(String[] args) {
        Runnable action = args[1].equals("kill") ? CrashPointMain::kill : CrashPointMain::hold;
        var counter = new RecordCounter(System.out, Integer.parseInt(args[0]), action);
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
