package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.shell.TaskWatchdog.TaskStoppedException;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.result.FileChecksum;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.ProgressOutputStream;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Executes the local part of actions that a host cannot perform alone, such as file transfers and probes through an SSH
 * tunnel.
 */
record LocalActionExecutor(RemoteShellNode node, SharedFileRegistry shared, Duration grace, BooleanSupplier cancelled) {

    /** The polling interval for health checks that run through an SSH tunnel. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** How often a wait checks that this process still holds the host's lock. */
    private static final Duration LOCK_CHECK_INTERVAL = Duration.ofSeconds(2);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Uploads a file to a temporary {@code .part} file on the host. Returns an error message, or empty on success.
     *
     * @param onProgress receives the number of bytes transferred so far
     * @param onStatus receives status messages about what the host is waiting for
     * @throws ShellDisconnectedException if the connection is lost during the upload. The next attempt sends only the
     *     remainder.
     */
    Optional<String> uploadFile(
            String run, TransferAction.SendFile send, LongConsumer onProgress, Consumer<String> onStatus)
            throws ShellDisconnectedException {
        try {
            if (send.heldBy().isPresent()) {
                return copyFromHolder(run, send, send.heldBy().get(), onProgress, onStatus);
            }
            if (send.needsLocalSourceFile() && Files.size(send.source()) != send.size()) {
                return Optional.of(send.source() + " has changed since planning: expected " + send.size() + " bytes");
            }
            try (var shell = node.openReceivingShell(run)) {
                var notLoaded = downloadFromStore(send, shell, onProgress, onStatus);
                if (notLoaded.isPresent() && !send.needsLocalSourceFile()) {
                    return notLoaded.map(reason ->
                            reason + "; there is no local copy to upload. Run `runbook apply` without --no-download");
                }
                if (notLoaded.isEmpty()
                        || (send.sharedAt().isPresent() && tryCopyFromPeer(send, shell, onProgress, onStatus))) {
                    onProgress.accept(send.size());
                    return Optional.empty();
                }
                return new FileUpload(send, shell, grace, node.stallLimit()).execute(onProgress);
            }
        } catch (IOException e) {
            return Optional.of("cannot read " + send.source() + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("interrupted");
        } catch (SudoLogException e) {
            return Optional.of(e.describeWithAdvice());
        } catch (ShellRefusedException e) {
            // A reconnection would be refused too, and would give up the only session that can roll the run back.
            return Optional.of("cannot upload " + send.path() + ": " + e.getMessage());
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            var lost = "upload of " + send.path() + " did not complete: " + e.getMessage();
            if (cancelled.getAsBoolean()) {
                return Optional.of(lost);
            }
            throw new ShellDisconnectedException(lost);
        }
    }

    /** Copies a file that is on another host. The controller relays it only if the hosts cannot transfer it directly. */
    private Optional<String> copyFromHolder(
            String run,
            TransferAction.SendFile send,
            TransferAction.SendFile.FileOnHost file,
            LongConsumer onProgress,
            Consumer<String> onStatus)
            throws NodeUnreachableException, ShellDisconnectedException {
        var holder = node.findPeer(file.host());
        // A holder that has finished its own actions does not notice a lost connection.
        if (holder.isPresent()) {
            holder.get().connect();
        }
        if (holder.isPresent() && file.address().isPresent()) {
            onStatus.accept("downloading from " + file.host());
            try (var shell = node.openReceivingShell(run)) {
                var failure = new HostToHostFileTransfer(
                                holder.get(), file.path(), file.address().get(), send, grace)
                        .execute(shell, onProgress);
                if (failure.isEmpty()) {
                    onProgress.accept(send.size());
                    return Optional.empty();
                }
                onStatus.accept("download from " + file.host() + " failed (" + failure.get()
                        + "); relaying through this machine instead");
            }
        }
        try {
            var relay = new TransferAction.RelayFile(file.host(), file.path(), send.path(), send.deadline());
            new FileRelay(run, relay, node, cancelled, /* compresses= */ true).execute(_ -> onProgress);
            return Optional.empty();
        } catch (IOException e) {
            var reason = "cannot copy " + file.path() + " from " + file.host() + ": " + e.getMessage();
            // Like an upload, a relay is repeated after a lost connection.
            if (e.getCause() instanceof ShellDisconnectedException
                    || e.getCause() instanceof NodeUnreachableException) {
                throw new ShellDisconnectedException(reason);
            }
            return Optional.of(reason);
        }
    }

    /** Makes the host download the file directly from a store. Returns the reason for failure, or empty on success. */
    private Optional<String> downloadFromStore(
            TransferAction.SendFile send, RemoteShellSession shell, LongConsumer onProgress, Consumer<String> onStatus)
            throws ShellDisconnectedException {
        var address = send.stored()
                .flatMap(file ->
                        node.findService(DownloadUrlProvider.class).flatMap(stores -> stores.createDownloadUrl(file)));
        if (address.isEmpty()) {
            return Optional.of(
                    "cannot create a presigned download URL for the host to fetch the file from the backup store");
        }
        var store = send.stored().orElseThrow();
        onStatus.accept("downloading from " + store);
        var failure = HostToHostFileTransfer.downloadFromStore(send, address.get(), shell, grace, onProgress)
                .map(reason -> "download from " + store + " failed: " + reason);
        failure.ifPresent(onStatus);
        return failure;
    }

    /**
     * Tries to copy the file from another host and returns whether the copy succeeded. If a reachable source host had
     * only part of the file, waits until that host has the complete file and retries.
     */
    private boolean tryCopyFromPeer(
            TransferAction.SendFile send, RemoteShellSession shell, LongConsumer onProgress, Consumer<String> onStatus)
            throws ShellDisconnectedException, InterruptedException {
        shared.beginDownload(send);
        try {
            for (var copy = shared.findCopyOnAnotherHost(node, send);
                    copy.isPresent();
                    copy = shared.waitForCompleteCopyOnAnotherHost(node, send, cancelled)) {
                var other = copy.get().holder().name();
                onStatus.accept("downloading from " + other);
                var first = copy.get().send();
                var fetching = new HostToHostFileTransfer(
                        copy.get().holder(), first.path(), first.sharedAt().orElseThrow(), send, grace);
                var failure = fetching.execute(shell, onProgress);
                if (failure.isEmpty()) {
                    return true;
                }
                if (copy.get().complete() || !fetching.isSourceReachable()) {
                    onStatus.accept("download from " + other + " failed (" + failure.get()
                            + "); uploading from this machine instead");
                    return false;
                }
            }
            return false;
        } finally {
            shared.endDownload(send);
        }
    }

    /** Records whether a file has arrived on this host, so that other hosts can download it from there. */
    void recordUploadResult(TransferAction.SendFile send, boolean arrived) {
        if (send.sharedAt().isPresent()) {
            shared.recordTransferResult(node, send, arrived);
        }
    }

    ActionResult downloadFile(
            TransferAction.FetchFile fetch, FileChecksum measure, Stopwatch watch, LongConsumer onProgress) {
        var target = fetch.target();
        boolean replaces = fetch.replaces().orElse(false);
        // Several hosts may replace the same file at the same time.
        var suffix = replaces ? "." + Sha256.hashText(node.name()).substring(0, 8) + ".part" : ".part";
        var part = target.resolveSibling(target.getFileName() + suffix);
        try {
            if (Files.isRegularFile(target)
                    && DownloadedFileWriter.computeSha256(target).equals(measure.sha256())) {
                return new ActionResult.UnchangedResult(watch.elapsed());
            }
            if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)
                    && !(replaces && Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS))) {
                return createTargetExistsResult(target, watch);
            }
            DownloadedFileWriter.createParentDirectories(target);
            var failure = receiveFile(fetch, measure, part, onProgress);
            if (failure.isPresent()) {
                return ActionResultParser.createFailedResult(failure.get(), watch);
            }
            if (replaces) {
                if (Files.exists(target)) {
                    Files.setPosixFilePermissions(part, Files.getPosixFilePermissions(target));
                }
                DurableFile.replace(part, target);
            } else {
                DurableFile.publish(part, target);
            }
            return new ActionResult.SuccessResult(watch.elapsed());
        } catch (FileAlreadyExistsException e) {
            return createTargetExistsResult(target, watch);
        } catch (IOException e) {
            return ActionResultParser.createFailedResult(
                    "failed to download " + fetch.path() + " to " + target + ": " + e, watch);
        } catch (SudoLogException e) {
            return ActionResultParser.createRefusedResult(e.describeWithAdvice(), watch);
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            return ActionResultParser.createFailedResult(
                    "download of " + fetch.path() + " did not complete: " + e.getMessage(), watch);
        }
    }

    private static ActionResult createTargetExistsResult(Path target, Stopwatch watch) {
        return new ActionResult.PreconditionFailedResult(
                OperationFailure.of(
                        target + " already exists on this machine with different content and was not overwritten"),
                watch.elapsed());
    }

    private Optional<String> receiveFile(
            TransferAction.FetchFile fetch, FileChecksum measure, Path part, LongConsumer onProgress)
            throws IOException, NodeUnreachableException, ShellDisconnectedException {
        var digest = Sha256.newDigest();
        try (var bytes = DecodingStreams.limitSize(
                        NodeFileReader.open(node, fetch.path()),
                        measure.size(),
                        () -> new IOException(fetch.path() + " changed during the download"));
                var out = new ProgressOutputStream(
                        new DigestOutputStream(DownloadedFileWriter.createPrivateFile(part), digest), onProgress)) {
            bytes.transferTo(out);
        }
        return HexFormat.of().formatHex(digest.digest()).equals(measure.sha256())
                ? Optional.empty()
                : Optional.of(fetch.path() + " changed during the download");
    }

    /**
     * Polls the probe until it succeeds or the timeout expires.
     *
     * @param onStatus receives the observed state after each unsuccessful attempt
     * @param fencedBy called periodically, and returns a description of the new lock holder if this process has lost
     *     the host's lock
     * @param timeoutDiagnosis returns text to append to the last observed state if the wait times out
     */
    ActionResult awaitProbe(
            WaitForProbeAction await,
            Probe probe,
            Stopwatch watch,
            Consumer<String> onStatus,
            Supplier<Optional<String>> fencedBy,
            Supplier<String> timeoutDiagnosis) {
        var deadline = Deadline.after(await.deadline());
        var nextLockCheck = Deadline.after(LOCK_CHECK_INTERVAL);
        var previous = "";
        while (true) {
            var result = evaluateProbeOnce(probe, deadline);
            if (result instanceof ProbeResult.ProbeSuccess(var reservation)) {
                return new ActionResult.SuccessResult(watch.elapsed(), reservation);
            }
            var failure = (ProbeResult.ProbeFailure) result;
            var found = failure.observation();
            if (failure.permanent()) {
                return failure.toFailedResult(found, watch.elapsed());
            }
            onStatus.accept(found);
            if (cancelled.getAsBoolean()) {
                return failure.toFailedResult("cancelled; last status: " + found, watch.elapsed());
            }
            if (nextLockCheck.remainingTime().isZero()) {
                var other = fencedBy.get();
                if (other.isPresent()) {
                    return new ActionResult.LockLostResult(OperationFailure.of(other.get()), watch.elapsed());
                }
                nextLockCheck = Deadline.after(LOCK_CHECK_INTERVAL);
            }
            if (deadline.remainingTime().compareTo(POLL_INTERVAL) < 0) {
                if (probe.isAdvisory()) {
                    return new ActionResult.SuccessResult(watch.elapsed(), Optional.of(found));
                }
                // If the deadline interrupted this attempt, the previous result is more likely to show the cause.
                if (deadline.isExpired() && !found.contains(previous)) {
                    found += "; previous attempt: " + previous;
                }
                return failure.toFailedResult(
                        ActionResultParser.formatWaitFailure(watch.elapsed(), found + timeoutDiagnosis.get()),
                        watch.elapsed());
            }
            previous = found;
            if (!Deadline.trySleep(POLL_INTERVAL)) {
                return failure.toFailedResult("interrupted; last status: " + found, watch.elapsed());
            }
        }
    }

    private ProbeResult evaluateProbeOnce(Probe probe, Deadline deadline) {
        var timeout = deadline.remainingTime().compareTo(PROBE_TIMEOUT) < 0 ? deadline.remainingTime() : PROBE_TIMEOUT;
        try {
            return TaskWatchdog.runUntilCancelled(cancelled, _ -> node.evaluateProbe(probe, timeout));
        } catch (NodeUnreachableException | TaskStoppedException e) {
            return new ProbeResult.ProbeFailure(String.valueOf(e.getMessage()));
        }
    }
}
