package dev.runbook.node.shell;

import dev.runbook.etcd.client.SnapshotProgress;
import dev.runbook.model.ActionResult;
import dev.runbook.model.Failure;
import dev.runbook.model.Probe;
import dev.runbook.model.action.AdvanceRaftLog;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.TransferAction;
import dev.runbook.node.BackupWriter;
import dev.runbook.node.MemberReader;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.ProbeResult;
import dev.runbook.node.shell.result.ActionResults;
import dev.runbook.node.shell.result.FileMeasurement;
import dev.runbook.node.shell.script.ScriptArguments;
import dev.runbook.node.shell.wire.CountingStream;
import dev.runbook.node.shell.wire.Deadline;
import dev.runbook.node.shell.wire.FramedShell;
import dev.runbook.node.shell.wire.ShellLost;
import dev.runbook.node.shell.wire.Stopwatch;
import dev.runbook.seal.LimitedInput;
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
import java.util.stream.IntStream;

/** The part of this machine in actions that the node cannot do alone: transfers, and probes through a tunnel. */
final class ControllerActions {
    /** How often a probe through a tunnel is asked. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** How often the node is asked meanwhile whether its lock is still this controller's. */
    private static final Duration LOCK_LOOKS = Duration.ofSeconds(2);

    private static final Duration ONE_PROBE = Duration.ofSeconds(10);

    /** Concurrent requests that advance a raft log. etcd writes them to disk together. */
    private static final int RAFT_CLIENTS = 32;

    /** Requests of each client between two checks of the raft index. */
    private static final int RAFT_REQUESTS = 10;

    private final ShellNode node;
    private final SharedFiles shared;
    private final BackupWriter stores;
    private final Duration grace;
    private final BooleanSupplier cancelled;

    ControllerActions(
            ShellNode node, SharedFiles shared, BackupWriter stores, Duration grace, BooleanSupplier cancelled) {
        this.node = node;
        this.shared = shared;
        this.stores = stores;
        this.grace = grace;
        this.cancelled = cancelled;
    }

    /**
     * Sends the bytes to the {@code .part} file. What is wrong, if anything.
     *
     * @param moved is told how many bytes are on their way
     * @param waits is told what the host waits for meanwhile
     * @throws ShellLost when the connection was lost on the way: the next attempt sends the rest
     */
    Optional<String> send(TransferAction.SendFile send, LongConsumer moved, Consumer<String> waits) throws ShellLost {
        try {
            if (send.needsSource() && Files.size(send.source()) != send.size()) {
                return Optional.of(send.source() + " has changed: it had " + send.size() + " bytes");
            }
            try (var shell = node.openBulkShell()) {
                var notLoaded = load(send, shell, moved, waits);
                if (notLoaded.isPresent() && !send.needsSource()) {
                    return notLoaded.map(
                            why -> why + "; and this machine has no copy to send: apply without --no-download");
                }
                if (notLoaded.isEmpty() || (send.sharedAt().isPresent() && fetched(send, shell, moved, waits))) {
                    moved.accept(send.size());
                    return Optional.empty();
                }
                return new FileSending(send, shell, grace).perform(moved);
            }
        } catch (IOException e) {
            return Optional.of("cannot read " + send.source() + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("interrupted");
        } catch (NodeUnreachable | ShellLost e) {
            var lost = send.path() + " was not sent whole: " + e.getMessage();
            if (cancelled.getAsBoolean()) {
                return Optional.of(lost);
            }
            throw new ShellLost(lost);
        }
    }

    /** Lets the host fetch it from a store itself. Why it did not, if so. */
    private Optional<String> load(
            TransferAction.SendFile send, FramedShell shell, LongConsumer moved, Consumer<String> waits)
            throws ShellLost {
        var address = send.stored().flatMap(stores::addressOf);
        if (address.isEmpty()) {
            return Optional.of("no address in a store can be signed for the host");
        }
        var store = send.stored().orElseThrow();
        waits.accept("it comes from " + store);
        var failure = FileFetching.load(send, address.get(), shell, grace, moved)
                .map(why -> "it does not come from " + store + ": " + why);
        failure.ifPresent(waits);
        return failure;
    }

    /** Whether it came from another host. Where one could be reached and the file broke off, that host is waited for until it has all. */
    private boolean fetched(TransferAction.SendFile send, FramedShell shell, LongConsumer moved, Consumer<String> waits)
            throws ShellLost, InterruptedException {
        for (var copy = shared.find(node, send); copy.isPresent(); copy = shared.await(node, send, cancelled)) {
            var other = copy.get().holder().name();
            waits.accept("it comes from " + other);
            var fetching = new FileFetching(copy.get(), send, grace);
            var failure = fetching.perform(shell, moved);
            if (failure.isEmpty()) {
                return true;
            }
            if (copy.get().whole() || !fetching.reached()) {
                waits.accept("it does not come from " + other + " (" + failure.get() + "), so it is sent from here");
                return false;
            }
        }
        return false;
    }

    /** What has become of a file that was sent here, or was here already. */
    void sent(TransferAction.SendFile send, boolean arrived) {
        if (send.sharedAt().isPresent()) {
            shared.ended(node, send, arrived);
        }
    }

    ActionResult fetch(TransferAction.FetchFile fetch, FileMeasurement measure, Stopwatch watch, LongConsumer moved) {
        var target = fetch.target();
        var part = target.resolveSibling(target.getFileName() + ".part");
        try {
            if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
                return Files.isRegularFile(target)
                                && FetchedFiles.sha256(target).equals(measure.sha256())
                        ? new ActionResult.AlreadyDone(watch.read())
                        : inTheWay(target, watch);
            }
            FetchedFiles.makeFolderOf(target);
            var failure = receive(fetch, measure, part, moved);
            if (failure.isPresent()) {
                return ActionResults.failed(failure.get(), watch);
            }
            FetchedFiles.publish(part, target);
            return new ActionResult.Done(watch.read());
        } catch (FileAlreadyExistsException e) {
            return inTheWay(target, watch);
        } catch (IOException e) {
            return ActionResults.failed(fetch.path() + " was not fetched to " + target + ": " + e, watch);
        } catch (NodeUnreachable | ShellLost e) {
            return ActionResults.failed(fetch.path() + " was not fetched whole: " + e.getMessage(), watch);
        }
    }

    private static ActionResult inTheWay(Path target, Stopwatch watch) {
        return new ActionResult.Refused(
                Failure.of(target + " is there on this machine with another content, and is left as it is"),
                watch.read());
    }

    private Optional<String> receive(
            TransferAction.FetchFile fetch, FileMeasurement measure, Path part, LongConsumer moved)
            throws IOException, NodeUnreachable, ShellLost {
        var digest = ScriptArguments.digest();
        try (var bytes = new LimitedInput(
                        NodeFile.open(node, fetch.path()),
                        measure.size(),
                        () -> new IOException(fetch.path() + " changed while it was fetched"));
                var out = new CountingStream(new DigestOutputStream(FetchedFiles.create(part), digest), moved)) {
            bytes.transferTo(out);
        }
        return HexFormat.of().formatHex(digest.digest()).equals(measure.sha256())
                ? Optional.empty()
                : Optional.of(fetch.path() + " changed while it was fetched");
    }

    ActionResult stream(TransferAction.StreamSnapshot stream, Stopwatch watch, SnapshotProgress progress) {
        try {
            FetchedFiles.replace(
                    stream.target(),
                    file -> node.members()
                            .streamSnapshot(stream.access(), stream.database(), file, stream.deadline(), progress));
            return new ActionResult.Done(watch.read());
        } catch (IOException | NodeUnreachable | MemberUnreachable e) {
            return ActionResults.failed("no snapshot of " + stream.access().url() + ": " + e.getMessage(), watch);
        }
    }

    /** @param progress is told how many entries remain */
    ActionResult advanceRaftLog(AdvanceRaftLog action, Stopwatch watch, Consumer<String> progress) {
        var deadline = Deadline.in(action.deadline());
        try (var member = node.openMember(action.access())) {
            long target = member.status().raftAppliedIndex() + action.entries();
            for (long left = action.entries();
                    left > 0;
                    left = target - member.status().raftAppliedIndex()) {
                var remaining = left + " of " + action.entries() + " raft entries remain";
                if (cancelled.getAsBoolean() || deadline.left().isZero()) {
                    return ActionResults.failed(
                            (cancelled.getAsBoolean() ? "cancelled; " : "timed out; ") + remaining, watch);
                }
                progress.accept(remaining);
                var failures =
                        NodeSet.onEach(IntStream.range(0, RAFT_CLIENTS).boxed().toList(), _ -> listAlarms(member));
                // Single requests fail during an election.
                if (failures.values().stream().allMatch(Optional::isPresent)) {
                    progress.accept(failures.firstEntry().getValue().orElseThrow());
                    Thread.sleep(PAUSE);
                }
            }
            return new ActionResult.Done(watch.read());
        } catch (MemberUnreachable | NodeUnreachable e) {
            return ActionResults.failed(String.valueOf(e.getMessage()), watch);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ActionResults.failed("interrupted", watch);
        }
    }

    /** Lists the alarms several times, and returns the error of the first request that fails. */
    private static Optional<String> listAlarms(MemberReader member) {
        try {
            for (int request = 0; request < RAFT_REQUESTS; request++) {
                member.alarms();
            }
            return Optional.empty();
        } catch (MemberUnreachable e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Asks the probe until it holds or the deadline passes.
     *
     * @param waits is told what was found instead, each time
     * @param fencedBy asked now and then: who has the node's lock in place of this controller
     */
    ActionResult await(
            Await await,
            Probe.Tunnelled probe,
            Stopwatch watch,
            Consumer<String> waits,
            Supplier<Optional<String>> fencedBy) {
        var deadline = Deadline.in(await.deadline());
        var nextLook = Deadline.in(LOCK_LOOKS);
        while (true) {
            var looked = checkOnce(probe, deadline);
            if (looked instanceof ProbeResult.Holds(var reservation)) {
                return new ActionResult.Done(watch.read(), reservation);
            }
            var found = looked instanceof ProbeResult.DoesNotHold(var instead, var _) ? instead : "";
            if (looked instanceof ProbeResult.DoesNotHold(var _, var forGood) && forGood) {
                return ActionResults.failed(found, watch);
            }
            waits.accept(found);
            if (cancelled.getAsBoolean()) {
                return ActionResults.failed("cancelled; so far: " + found, watch);
            }
            if (nextLook.left().isZero()) {
                var other = fencedBy.get();
                if (other.isPresent()) {
                    return new ActionResult.Fenced(Failure.of(other.get()), watch.read());
                }
                nextLook = Deadline.in(LOCK_LOOKS);
            }
            if (deadline.left().compareTo(PAUSE) < 0) {
                if (probe.isAdvisory()) {
                    return new ActionResult.Done(watch.read(), Optional.of(found));
                }
                return ActionResults.failed(ActionResults.waited(watch.read(), found), watch);
            }
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return ActionResults.failed("interrupted; so far: " + found, watch);
            }
        }
    }

    private ProbeResult checkOnce(Probe.Tunnelled probe, Deadline deadline) {
        var patience = deadline.left().compareTo(ONE_PROBE) < 0 ? deadline.left() : ONE_PROBE;
        try {
            return node.tunnelled().check(probe, patience);
        } catch (NodeUnreachable e) {
            return new ProbeResult.DoesNotHold(String.valueOf(e.getMessage()));
        }
    }
}
