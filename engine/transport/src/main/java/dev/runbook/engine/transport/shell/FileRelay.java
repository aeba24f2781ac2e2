package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.TransferAction;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.shell.result.FileChecksum;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.ProgressOutputStream;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * Streams a file from one host through the controller to a {@code .part} file on another host. Unlike {@link
 * HostToHostFileTransfer}, a relay needs no route between the hosts and opens no port.
 *
 * @param compresses whether the file is known to be compressible
 */
record FileRelay(
        String run,
        TransferAction.RelayFile relay,
        RemoteShellNode target,
        BooleanSupplier cancelled,
        boolean compresses) {
    /**
     * Transfers the file, and returns the SHA-256 that it had on the source host.
     *
     * @param progress returns the listener for the transferred bytes of a file of the given size
     */
    String execute(LongFunction<LongConsumer> progress) throws IOException {
        var source = target.findPeer(relay.sourceHost())
                .orElseThrow(() -> new IOException(relay.sourceHost() + " is not part of the run"));
        try {
            source.relayPermits().acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("cancelled");
        }
        try (var reader = source.openAdditionalShell();
                var writer = target.openReceivingShell(run)) {
            source.sudoLog().checkOutput(reader, SudoLogGuard.describeFile(relay.source()));
            if (cancelled.getAsBoolean()) {
                throw new IOException("cancelled");
            }
            return transfer(reader, writer, progress);
        } catch (SudoLogException e) {
            throw new IOException(e.describeWithAdvice());
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            source.relayPermits().release();
        }
    }

    private String transfer(RemoteShellSession reader, RemoteShellSession writer, LongFunction<LongConsumer> progress)
            throws IOException, ShellDisconnectedException {
        var deadline = Deadline.after(relay.deadline());
        var checksum = FileChecksum.of(
                requireSuccess(reader.query(List.of("rb_measure_file", relay.source()), deadline), relay.sourceHost()));
        var onProgress = progress.apply(checksum.size());
        try (var content = DecodingStreams.limitSize(
                NodeFileReader.openInShell(reader, relay.source(), target.stallLimit()),
                checksum.size(),
                () -> new IOException("the source file changed during the transfer"))) {
            var compression = compresses ? findCompression(writer, deadline) : UploadCompression.NONE;
            var format = compression.name().toLowerCase(Locale.ROOT);
            writer.sendScript(
                    BatchScriptRenderer.renderQuery(0, List.of("rb_receive", relay.path(), format, "0", "false")));
            var received = FileUpload.sendInput(writer, 0, deadline, target.stallLimit(), out -> {
                var compressed = compression.compressTo(out);
                content.transferTo(new ProgressOutputStream(compressed, onProgress));
                compressed.close();
            });
            requireSuccess(received, target.name());
        }
        return checksum.sha256();
    }

    private UploadCompression findCompression(RemoteShellSession writer, Deadline deadline)
            throws IOException, ShellDisconnectedException {
        var fields = requireSuccess(
                        writer.query(List.of("rb_inspect_partial_file", relay.path()), deadline), target.name())
                .findMarker("measured")
                .orElseThrow()
                .text();
        return UploadCompression.valueOf(fields.split(" ", 2)[0].toUpperCase(Locale.ROOT));
    }

    private static ScriptResult requireSuccess(ScriptResult result, String host) throws IOException {
        if (result.status() != 0) {
            throw new IOException(host + ": " + result.describeFailure());
        }
        return result;
    }
}
