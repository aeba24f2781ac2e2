package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.TransferAction.SendFile;
import dev.runbook.engine.transport.LargeFileCopier;
import dev.runbook.engine.transport.shell.TaskWatchdog.TaskStoppedException;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.ScriptArguments;
import dev.runbook.engine.transport.shell.wire.BackgroundWriter;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.ProgressOutputStream;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Uploads a file to a temporary {@code .part} file on a host. Compresses the data if that helps, and skips the data
 * that an interrupted attempt has already transferred.
 */
record FileUpload(SendFile send, RemoteShellSession shell, Duration grace, Duration stallLimit) {
    /** The block size in bytes. The host reports the length of a partial upload as a number of blocks. */
    private static final long BLOCK_SIZE = 1 << 20;

    /** Uploads the file and returns any error. Progress includes the bytes that an earlier attempt uploaded. */
    Optional<String> execute(LongConsumer onProgress) throws IOException, ShellDisconnectedException {
        var path = ScriptArguments.normalizePath(send.path());
        var part = shell.query(
                List.of("rb_inspect_partial_file", path),
                Deadline.after(send.deadline().plus(grace)));
        if (part.status() != 0) {
            return Optional.of(part.describeFailure());
        }
        var fields = part.findMarker("measured").orElseThrow().text().split(" ", 3);
        var compression = chooseCompression(UploadCompression.valueOf(fields[0].toUpperCase(Locale.ROOT)));
        long existingBytes = Long.parseLong(fields[1]) * BLOCK_SIZE;
        boolean same = existingBytes > 0
                && existingBytes <= send.size()
                && DownloadedFileWriter.computeSha256(send.source(), existingBytes)
                        .equals(fields[2]);
        long from = same ? existingBytes : 0;
        shell.sendScript(BatchScriptRenderer.renderQuery(
                1,
                List.of(
                        "rb_receive",
                        path,
                        compression.name().toLowerCase(Locale.ROOT),
                        Long.toString(from / BLOCK_SIZE),
                        Boolean.toString(send.sharedAt().isPresent()))));
        var outcome = sendInput(shell, 1, Deadline.after(send.deadline().plus(grace)), stallLimit, out -> {
            // Close the stream only after a successful upload, because closing the stream of a lost connection would
            // throw the same exception again.
            var compressed =
                    new ProgressOutputStream(compression.compressTo(out), bytes -> onProgress.accept(from + bytes));
            LargeFileCopier.copy(send.source(), from, send.size(), compressed);
            compressed.close();
        });

        return outcome.status() == 0 ? Optional.empty() : Optional.of(outcome.describeFailure());
    }

    private UploadCompression chooseCompression(UploadCompression offered) throws IOException {
        // A host can forward a partially received file to other hosts only if the file is transferred in compressed
        // form.
        boolean shouldCompress =
                send.size() >= BLOCK_SIZE && (send.sharedAt().isPresent() || offered.isCompressible(send.source()));
        return shouldCompress ? offered : UploadCompression.NONE;
    }

    /** Writes the input of the shell's last script, and waits for the result of that script. */
    static ScriptResult sendInput(
            RemoteShellSession shell,
            int index,
            Deadline deadline,
            Duration stallLimit,
            BackgroundWriter.WriteTask input)
            throws ShellDisconnectedException {
        try {
            return TaskWatchdog.runUntilStalled(stallLimit, watchdog -> {
                shell.writeAndCloseInput(out -> {
                    input.writeTo(new ProgressOutputStream(out, _ -> watchdog.recordProgress()));
                    // The host now writes the data that it has buffered, which can take long and shows no progress.
                    var _ = watchdog.suspend();
                });
                return shell.awaitResult(index, deadline);
            });
        } catch (TaskStoppedException e) {
            throw new ShellDisconnectedException(String.valueOf(e.getMessage()));
        }
    }
}
