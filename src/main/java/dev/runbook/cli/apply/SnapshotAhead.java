package dev.runbook.cli.apply;

import dev.runbook.cli.terminal.Terminal;
import dev.runbook.load.Request;
import dev.runbook.step.Snapshots;
import dev.runbook.text.Sizes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Reads the snapshot of a call while the runbook and the inventory are read: gigabytes take seconds. */
final class SnapshotAhead {
    /** The name that this input has in all shipped runbooks. */
    private static final String INPUT = "snapshot=";

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private SnapshotAhead() {}

    /** What is wrong with the file is reported when a step asks for it. */
    static void read(Request request, Snapshots snapshots, Terminal terminal) {
        request.values().stream()
                .map(Request.GivenText::text)
                .filter(text -> text.startsWith(INPUT))
                .map(text -> request.surroundings().resolve(text.substring(INPUT.length())))
                .filter(Files::isRegularFile)
                .forEach(path -> {
                    var reading = Thread.ofPlatform()
                            .daemon()
                            .name("snapshot-ahead")
                            // The step that asks for the file meets the same, and reports it in its place.
                            .uncaughtExceptionHandler((_, _) -> {})
                            .start(() -> snapshots.read(path));
                    Thread.ofVirtual().start(() -> tell(reading, path, terminal));
                });
    }

    /** From a slow disk gigabytes take minutes, and nothing else can be done before. */
    private static void tell(Thread reading, Path path, Terminal terminal) {
        try {
            for (var seconds = INTERVAL.toSeconds(); !reading.join(INTERVAL); seconds += INTERVAL.toSeconds()) {
                terminal.note(
                        "Reading " + path + ", " + Sizes.of(path.toFile().length()) + ": " + seconds + " s so far");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
