package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.TransferAction.SendFile;
import dev.runbook.engine.transport.shell.wire.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Coordinates files that several hosts in a run need. Each file is uploaded to the first host, and the other hosts
 * download it from that host.
 */
public final class SharedFileRegistry {
    /**
     * The polling interval in milliseconds. It determines how quickly a host that waits for a shared file notices that
     * the run was cancelled.
     */
    private static final long POLL_INTERVAL_MILLIS = 100;

    private final Map<String, FileCopyOnHost> copies = new HashMap<>();
    private final Map<String, RemoteShellNode> nodes = new HashMap<>();

    /** The transfers that are reading another host's copy of their file, or waiting for that copy. */
    private final List<SendFile> downloads = new ArrayList<>();

    /** Registers a host, so that other hosts can download files from it. */
    synchronized void registerHost(RemoteShellNode node) {
        nodes.put(node.name(), node);
    }

    synchronized Optional<RemoteShellNode> findNode(String name) {
        return Optional.ofNullable(nodes.get(name));
    }

    /** A host's copy of a shared file, which is incomplete while the host is still receiving the file. */
    record FileCopyOnHost(RemoteShellNode holder, SendFile send, boolean complete) {}

    /** Returns another host's copy of a shared file, or empty if the file must be uploaded to the calling host. */
    synchronized Optional<FileCopyOnHost> findCopyOnAnotherHost(RemoteShellNode self, SendFile send) {
        var copy = copies.computeIfAbsent(send.sha256(), _ -> new FileCopyOnHost(self, send, false));
        return copy.holder().equals(self) ? Optional.empty() : Optional.of(copy);
    }

    /**
     * Waits until another host has a complete copy of a shared file. Returns empty if the file must be uploaded
     * instead.
     */
    synchronized Optional<FileCopyOnHost> waitForCompleteCopyOnAnotherHost(
            RemoteShellNode self, SendFile send, BooleanSupplier cancelled) throws InterruptedException {
        var deadline = Deadline.after(send.deadline());
        while (!cancelled.getAsBoolean() && !deadline.isExpired()) {
            var copy = findCopyOnAnotherHost(self, send);
            if (copy.isEmpty() || copy.get().complete()) {
                return copy;
            }
            wait(POLL_INTERVAL_MILLIS);
        }
        return Optional.empty();
    }

    /**
     * Records that a transfer to a host has succeeded or failed. Not called for a transfer interrupted by a lost
     * connection, because that transfer is resumed.
     */
    synchronized void recordTransferResult(RemoteShellNode self, SendFile send, boolean complete) {
        var copy = copies.get(send.sha256());
        if (copy == null || copy.holder().equals(self)) {
            if (complete) {
                copies.put(send.sha256(), new FileCopyOnHost(self, send, true));
            } else {
                copies.remove(send.sha256());
            }
            notifyAll();
        }
    }

    synchronized void beginDownload(SendFile send) {
        downloads.add(send);
    }

    synchronized void endDownload(SendFile send) {
        downloads.remove(send);
        notifyAll();
    }

    /**
     * Stops offering a host's copy to other hosts, unless one of them is downloading that copy. In that case, waits
     * briefly and returns false.
     */
    @SuppressWarnings("WaitNotInLoop") // the caller repeats the call until its deadline
    synchronized boolean tryWithdraw(RemoteShellNode holder, String path) throws InterruptedException {
        var offered = copies.values().stream()
                .filter(copy ->
                        copy.holder().equals(holder) && copy.send().path().equals(path))
                .map(copy -> copy.send().sha256())
                .toList();
        if (downloads.stream().anyMatch(send -> offered.contains(send.sha256()))) {
            wait(POLL_INTERVAL_MILLIS);
            return false;
        }
        offered.forEach(copies::remove);
        return true;
    }
}
