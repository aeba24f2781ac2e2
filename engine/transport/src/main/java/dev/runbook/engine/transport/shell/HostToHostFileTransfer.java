package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.TransferAction.SendFile;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.ScriptArguments;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Downloads a file from one host into a temporary {@code .part} file on another host. */
final class HostToHostFileTransfer {
    /** The time allowed for the source host to generate a TLS key and start listening for the download. */
    private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(20);

    private final RemoteShellNode holder;
    private final String source;
    private final String address;
    private final SendFile send;
    private final Duration grace;
    private boolean sourceReachable;

    HostToHostFileTransfer(RemoteShellNode holder, String source, String address, SendFile send, Duration grace) {
        this.holder = holder;
        this.source = source;
        this.address = address;
        this.send = send;
        this.grace = grace;
    }

    /**
     * Downloads the file. Returns the reason for failure, or empty if the download appears to be complete.
     *
     * @param shell the shell on the receiving host
     * @throws ShellDisconnectedException if the connection to the receiving host is lost
     */
    Optional<String> execute(RemoteShellSession shell, LongConsumer onProgress) throws ShellDisconnectedException {
        try (var offering = holder.openAdditionalShell()) {
            var path = ScriptArguments.normalizePath(source);
            offering.sendScript(BatchScriptRenderer.renderQuery(
                    0, List.of("rb_serve_file", path, ScriptArguments.formatSeconds(send.deadline()))));
            // The source host replies with the port, compression format, file name and TLS key. The key contains
            // spaces.
            var offer = waitForSourceHostToServeFile(offering).split(" ", 4);
            shell.setProgressListener(size -> onProgress.accept(Long.parseLong(size)));
            var call = List.of(
                    "rb_download_from_peer",
                    ScriptArguments.normalizePath(send.path()),
                    ScriptArguments.formatSeconds(send.deadline()),
                    UrlHostFormatter.formatHostForUrl(address) + ":" + offer[0],
                    offer[1],
                    offer[2],
                    Long.toString(send.size()),
                    offer[3]);
            var outcome = shell.query(call, Deadline.after(send.deadline().plus(grace)));
            sourceReachable = outcome.findMarker("reached").isPresent();
            return outcome.status() == 0 ? Optional.empty() : Optional.of(outcome.describeFailure());
        } catch (NodeUnreachableException | IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Downloads the file from a store. Returns the reason for failure, or empty on success. */
    static Optional<String> downloadFromStore(
            SendFile send,
            DownloadUrlProvider.DownloadUrl address,
            RemoteShellSession shell,
            Duration grace,
            LongConsumer onProgress)
            throws ShellDisconnectedException {
        shell.setProgressListener(size -> onProgress.accept(Long.parseLong(size)));
        var call = List.of(
                "rb_download_from_store",
                ScriptArguments.normalizePath(send.path()),
                ScriptArguments.formatSeconds(send.deadline()),
                Long.toString(send.size()),
                address.url().reveal(),
                address.caCertificates().orElse(""));
        var outcome = shell.query(call, Deadline.after(send.deadline().plus(grace)));
        return outcome.status() == 0 ? Optional.empty() : Optional.of(outcome.describeFailure());
    }

    /** Returns whether the receiving host could connect to the source host. */
    boolean isSourceReachable() {
        return sourceReachable;
    }

    private static String waitForSourceHostToServeFile(RemoteShellSession offering) throws IOException {
        try {
            var deadline = Deadline.after(OFFER_TIMEOUT);
            for (var mark = offering.readNextMarker(deadline);
                    !mark.hasType("end");
                    mark = offering.readNextMarker(deadline)) {
                if (mark.hasType("offered")) {
                    return mark.text();
                }
                if (mark.hasType("failed")) {
                    throw new IOException(mark.text());
                }
            }
            throw new IOException(
                    "cannot copy the file between hosts, because the TLS server (openssl) on the sending host did not"
                            + " start listening");
        } catch (ShellDisconnectedException e) {
            throw new IOException(String.valueOf(e.getMessage()));
        }
    }
}
