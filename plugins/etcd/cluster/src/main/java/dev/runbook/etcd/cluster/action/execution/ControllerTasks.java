package dev.runbook.etcd.cluster.action.execution;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatOwner;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.Execution;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.DownloadedFileWriter;
import dev.runbook.engine.transport.shell.NodeFileReader;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.action.AdvanceRaftIndexAction;
import dev.runbook.etcd.cluster.action.BackupAction;
import dev.runbook.etcd.cluster.action.EncryptionAction;
import dev.runbook.etcd.cluster.action.StreamSnapshot;
import dev.runbook.etcd.cluster.action.VerifyLogUnchangedAction;
import dev.runbook.etcd.cluster.action.VerifyReplayAction;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.shell.ControlPlaneScript;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.KeyspaceDigest;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.wal.WalTailReader;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Executes the actions that need the controller, because they use an etcd client, an API client or a backup store. */
final class ControllerTasks {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /**
     * The number of concurrent clients that append entries to the Raft log. etcd batches their requests into shared
     * disk writes.
     */
    private static final int RAFT_CLIENTS = 32;

    /** The number of requests that each client sends between checks of the Raft index. */
    private static final int RAFT_REQUESTS = 10;

    private final Execution.Context context;
    private final TunnelledMemberConnector members;
    private final RemoteShellNode node;
    private final Stopwatch watch = Stopwatch.createStarted();

    ControllerTasks(Execution.Context context) {
        this.context = context;
        this.members = context.host().service(TunnelledMemberConnector.class);
        this.node = members.node();
    }

    ActionResult writeBackup(BackupAction backup, String run) {
        return node.findService(BackupActionExecutor.class)
                .map(backups -> backups.execute(backup, run, watch, context::reportTransfer))
                .orElseGet(() -> ActionResultParser.createFailedResult(
                        "failed to write backup " + backup.target()
                                + ": writing backups to a store is not supported by this command",
                        watch));
    }

    ActionResult stageEncryptionConfig(EncryptionAction.StageEncryptionConfig stage) {
        try {
            var content = new EncryptionConfigStager(node).computeContent(stage);
            return context.finishOnHost(ControlPlaneScript.toCall(renderStagingCommand(stage, content)));
        } catch (EncryptionException | NodeUnreachableException e) {
            return ActionResultParser.createRefusedResult(e.getMessage(), watch);
        }
    }

    /** Renders the shell call that stages an encryption configuration, after the controller has computed it. */
    private static List<String> renderStagingCommand(
            EncryptionAction.StageEncryptionConfig stage, SensitiveString content) {
        return List.of(
                "rb_stage_secret_file",
                normalizePath(stage.staged()),
                content.reveal(),
                stage.attributes().mode(),
                formatOwner(stage.attributes()));
    }

    ActionResult downloadSnapshot(StreamSnapshot stream) {
        try {
            DownloadedFileWriter.replaceAtomically(
                    stream.target(),
                    file -> members.streamSnapshot(
                            stream.access(), stream.database(), file, stream.deadline(), context::reportTransfer));
            return new ActionResult.SuccessResult(watch.elapsed());
        } catch (IOException | NodeUnreachableException | MemberUnreachableException e) {
            return ActionResultParser.createFailedResult(
                    "failed to take a snapshot from " + stream.access().url() + ": " + e.getMessage(), watch);
        }
    }

    ActionResult verifyReplay(VerifyReplayAction action) {
        // An earlier attempt may already have renamed the file.
        var path = Files.exists(action.unverifiedPath()) ? action.unverifiedPath() : action.target();
        try (var file = SnapshotFile.open(path)) {
            var keys = KeyspaceView.openAtLatestRevision(file);
            boolean isBeyond = keys.revision() > action.revision();
            if (isBeyond
                    || (!action.acceptsDifference().orElse(false)
                            && (keys.revision() != action.revision()
                                    || KeyspaceDigest.of(keys).content() != action.digest()))) {
                Files.deleteIfExists(action.unverifiedPath());
                return ActionResultParser.createFailedResult(
                        "the replayed data at revision " + keys.revision()
                                + " differs from the prediction for revision " + action.revision()
                                + ". Try again, because a short lease may have expired before the temporary member stopped. "
                                + (isBeyond
                                        ? "A result beyond the target is never accepted. If the failure repeats, choose an earlier revision"
                                        : "To accept etcd's result, pass -e allow=replay-differs"),
                        watch);
            }
            if (!path.equals(action.target())) {
                DurableFile.publish(path, action.target());
            }
            return new ActionResult.SuccessResult(watch.elapsed());
        } catch (IOException | InvalidSnapshotException e) {
            return ActionResultParser.createFailedResult(
                    "cannot verify and save the replayed snapshot: " + e.getMessage(), watch);
        }
    }

    ActionResult verifyLogUnchanged(VerifyLogUnchangedAction action) {
        var log = new WalTailReader();
        try {
            var names = node.query(List.of(new HostQuery.DirectoryListingQuery(action.directory())), action.deadline())
                                    .getFirst()
                            instanceof HostQueryResult.NameList(var found)
                    ? found
                    : List.<String>of();
            var later = names.stream()
                    .filter(name -> name.endsWith(".wal") && name.compareTo(action.segment()) > 0)
                    .sorted();
            for (var name : Stream.concat(Stream.of(action.segment()), later).toList()) {
                log.startNextSegment();
                try (var segment = NodeFileReader.open(node, action.directory() + "/" + name)) {
                    byte[] chunk;
                    do {
                        chunk = segment.readNBytes(1 << 20);
                    } while (chunk.length > 0 && log.readChunk(chunk));
                }
            }
        } catch (IOException | NodeUnreachableException | ShellDisconnectedException | CorruptPageException e) {
            return ActionResultParser.createFailedResult(
                    "cannot read the write-ahead log in " + action.directory() + ": " + e.getMessage(), watch);
        }
        var end = log.getLogEnd();
        // The index is 0 if the last entry is in an earlier segment.
        return end.index() == 0 || (end.index() == action.index() && end.term() == action.term())
                ? new ActionResult.SuccessResult(watch.elapsed())
                : ActionResultParser.createFailedResult(
                        "the write-ahead log in " + action.directory()
                                + " has changed since the plan was created, so the cluster regained quorum and may have"
                                + " acknowledged writes. Run "
                                + SuggestedCommand.of("doctor").withInventory().inBackticks()
                                + ". If a recovery is still needed, stop etcd on every member and create a new plan",
                        watch);
    }

    ActionResult rewriteObjects(EncryptionAction.RewriteEncryptedObjects action) {
        try (var client = TunnelledApiClient.open(node, action.api())) {
            new ObjectRewriter(client, EncryptionConfigStager.readConfiguration(node, action.configuration()))
                    .rewriteAll(Deadline.after(action.deadline()), context::isCancelled, context::reportStatus);
            return new ActionResult.SuccessResult(watch.elapsed());
        } catch (EncryptionException | NodeUnreachableException e) {
            return ActionResultParser.createFailedResult(String.valueOf(e.getMessage()), watch);
        }
    }

    /** Sends requests until etcd's Raft log has grown by the requested number of entries. Reports how many remain. */
    ActionResult advanceRaftLog(AdvanceRaftIndexAction action) {
        var deadline = Deadline.after(action.deadline());
        try (var member = EtcdMemberClient.open(node, action.access())) {
            long target = member.readStatus().raftAppliedIndex() + action.entries();
            for (long left = action.entries();
                    left > 0;
                    left = target - member.readStatus().raftAppliedIndex()) {
                var remaining = "advancing the raft index: " + left + " of "
                        + CountFormatter.format(action.entries(), "entry", "entries") + " still have to be written";
                if (context.isCancelled() || deadline.remainingTime().isZero()) {
                    return ActionResultParser.createFailedResult(
                            (context.isCancelled() ? "cancelled; " : "timed out; ") + remaining, watch);
                }
                context.reportStatus(remaining);
                var failures = NodeSet.runInParallel(
                        IntStream.range(0, RAFT_CLIENTS).boxed().toList(), _ -> sendAlarmListRequests(member));
                // Individual requests may fail during a leader election.
                if (failures.values().stream().allMatch(Optional::isPresent)) {
                    context.reportStatus(failures.firstEntry().getValue().orElseThrow());
                    Thread.sleep(RETRY_DELAY);
                }
            }
            return new ActionResult.SuccessResult(watch.elapsed());
        } catch (MemberUnreachableException | NodeUnreachableException e) {
            return ActionResultParser.createFailedResult(String.valueOf(e.getMessage()), watch);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ActionResultParser.createFailedResult("interrupted", watch);
        }
    }

    /** Sends alarm list requests, each of which adds a Raft log entry. Returns the first error, if any. */
    private static Optional<String> sendAlarmListRequests(EtcdMemberClient member) {
        try {
            for (int request = 0; request < RAFT_REQUESTS; request++) {
                member.listAlarms();
            }
            return Optional.empty();
        } catch (MemberUnreachableException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
