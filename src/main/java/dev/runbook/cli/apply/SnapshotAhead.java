package dev.runbook.cli.apply;

import dev.runbook.cli.terminal.SoFar;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.load.Request;
import dev.runbook.step.Snapshots;
import dev.runbook.text.Sizes;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the snapshot of a call while the runbook and the inventory are read: gigabytes take seconds. */
final class SnapshotAhead {
    /** The name that this input has in all shipped runbooks. */
    private static final String INPUT = "snapshot=";

    private SnapshotAhead() {}

    /** What is wrong with the file is reported when a step asks for it. */
    static void read(Request request, Snapshots snapshots, Terminal terminal) {
        request.values().stream()
                .map(Request.GivenText::text)
                .filter(text -> text.startsWith(INPUT))
                .map(text -> request.surroundings().resolve(text.substring(INPUT.length())))
                .filter(Files::isRegularFile)
                .forEach(path -> Thread.ofPlatform()
                        .daemon()
                        .name("snapshot-ahead")
                        // The step that asks for the file meets the same, and reports it in its place.
                        .uncaughtExceptionHandler((_, _) -> {})
                        .start(() -> read(path, snapshots, terminal)));
    }

    private static void read(Path path, Snapshots snapshots, Terminal terminal) {
        try (var _ = SoFar.tell(
                terminal,
                () -> "Reading " + path + ", " + Sizes.of(path.toFile().length()))) {
            snapshots.read(path);
        }
    }
}
