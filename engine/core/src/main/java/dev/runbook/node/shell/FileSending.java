package dev.runbook.node.shell;

import dev.runbook.model.action.TransferAction.SendFile;
import dev.runbook.node.LargeFile;
import dev.runbook.node.shell.script.BatchScript;
import dev.runbook.node.shell.script.ScriptArguments;
import dev.runbook.node.shell.wire.CountingStream;
import dev.runbook.node.shell.wire.Deadline;
import dev.runbook.node.shell.wire.FramedShell;
import dev.runbook.node.shell.wire.ScriptResult;
import dev.runbook.node.shell.wire.ShellLost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongConsumer;

/** A file on its way to the {@code .part} file of a node: compressed where that helps, and without what an interrupted attempt has left there. */
final class FileSending {
    /** The unit in which a node counts what is there. */
    private static final long PIECE = 1 << 20;

    private final SendFile send;
    private final FramedShell shell;
    private final Duration grace;

    FileSending(SendFile send, FramedShell shell, Duration grace) {
        this.send = send;
        this.shell = shell;
        this.grace = grace;
    }

    /**
     * What is wrong, if anything.
     *
     * @param moved is told how many bytes of the file are on their way or there
     */
    Optional<String> perform(LongConsumer moved) throws IOException, ShellLost {
        var path = ScriptArguments.path(send.path());
        shell.send(BatchScript.ask(0, List.of("rb_part", path)));
        var part = outcome(0);
        if (part.status() != 0) {
            return Optional.of(part.why());
        }
        var said = part.mark("measured").orElseThrow().text().split(" ", 3);
        var packing = packing(Packing.valueOf(said[0].toUpperCase(Locale.ROOT)));
        long there = Long.parseLong(said[1]) * PIECE;
        boolean same = there > 0
                && there <= send.size()
                && FetchedFiles.sha256(send.source(), there).equals(said[2]);
        long from = same ? there : 0;
        shell.send(BatchScript.ask(
                1,
                List.of(
                        "rb_receive",
                        path,
                        packing.name().toLowerCase(Locale.ROOT),
                        Long.toString(from / PIECE),
                        Boolean.toString(send.sharedAt().isPresent()))));
        shell.writeLast(out -> {
            // Closed only behind the last byte: a lost connection throws the same exception again when it is closed.
            var packed = new CountingStream(packing.to(out), bytes -> moved.accept(from + bytes));
            LargeFile.copy(send.source(), from, send.size(), packed);
            packed.close();
        });
        var outcome = outcome(1);
        return outcome.status() == 0 ? Optional.empty() : Optional.of(outcome.why());
    }

    private Packing packing(Packing offered) throws IOException {
        // A host passes on what is still coming only where it comes packed.
        boolean worthIt = send.size() >= PIECE && (send.sharedAt().isPresent() || offered.shrinks(send.source()));
        return worthIt ? offered : Packing.NONE;
    }

    private ScriptResult outcome(int index) throws ShellLost {
        return shell.outcome(index, Deadline.in(send.deadline().plus(grace)));
    }
}
