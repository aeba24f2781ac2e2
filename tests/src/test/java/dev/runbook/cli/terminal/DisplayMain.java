package dev.runbook.cli.terminal;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.engine.controller.reports.live.PendingHostsProgress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A program that displays progress, for tests on a pseudo-terminal whose output is copied to the file {@code
 * $TERMINAL_LOG}. It exits when it has shown two frames, or a minute later if given an argument.
 */
final class DisplayMain {
    private DisplayMain() {}

    static void main(String[] args) throws IOException, InterruptedException {
        var terminal = Terminal.of(CommandEnvironment.ofProcess(), new OutputOptions());
        var now = new AtomicReference<>(Instant.EPOCH);
        InstantSource time = now::get;
        var wait = new PendingHostsProgress(time.withZone(ZoneOffset.UTC), List.of("cp1", "cp2"));
        terminal.println("begin");
        try (var _ = LiveProgressDisplay.start(terminal, wait)) {
            now.set(Instant.EPOCH.plusSeconds(1));
            awaitFrame(terminal, "respond, 1 s");
            wait.markFinished("cp1");
            terminal.println("cp1 responded");
            awaitFrame(terminal, "waiting for cp2");
            Thread.sleep(args.length == 0 ? 500 : 60_000);
        }
        terminal.println("end");
    }

    private static void awaitFrame(Terminal terminal, String text) throws IOException, InterruptedException {
        var log = Path.of(Objects.requireNonNull(System.getenv("TERMINAL_LOG")));
        var deadline = Instant.now().plusSeconds(30);
        while (terminal.supportsLiveProgress()
                && !Files.readString(log, StandardCharsets.ISO_8859_1).contains(text)) {
            if (Instant.now().isAfter(deadline)) {
                throw new AssertionError("a frame was not drawn within 30 s");
            }
            Thread.sleep(20);
        }
    }
}
