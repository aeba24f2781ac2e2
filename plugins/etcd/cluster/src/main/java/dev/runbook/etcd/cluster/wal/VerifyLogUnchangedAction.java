package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.action.ControllerAction;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.wal.WalTailReader;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Fails if a member's write-ahead log has gained an entry since the plan read the log. Only a leader adds entries, so a
 * member that restarts or votes without quorum passes.
 *
 * @param segment the name of the last segment that the plan saw
 * @param term the term of the last entry that the plan saw
 * @param index the index of that entry
 */
@StoredName("data.verify-log-unchanged")
public record VerifyLogUnchangedAction(String directory, String segment, long term, long index)
        implements ControllerAction {
    public VerifyLogUnchangedAction(MemberDataOnDisk.RecoverableData data) {
        this(data.files().walDirectory(), data.files().segment(), data.term(), data.index());
    }

    @Override
    public String describe() {
        return "verify that the write-ahead log in " + directory + " still ends at index " + index;
    }

    @Override
    public String describeProgress() {
        return "checking the end of the write-ahead log";
    }

    @Override
    public Duration deadline() {
        return Duration.ofMinutes(5);
    }

    @Override
    public ActionResult run(Execution.Context context) {
        var watch = Stopwatch.createStarted();
        var node = TunnelledMemberConnector.of(context.host()).node();
        WalTailReader.WalEndPosition end;
        try {
            var later = new SegmentReader(node, directory).list().stream().filter(name -> name.compareTo(segment) > 0);
            end = new RemoteWalTail(node)
                    .read(directory, Stream.concat(Stream.of(segment), later).toList())
                    .getLogEnd();
        } catch (NodeUnreachableException | IOException | CorruptPageException e) {
            return ActionResultParser.createFailedResult(
                    "cannot read the write-ahead log in " + directory + ": " + e.getMessage(), watch);
        }
        // Every segment begins with the member's ID.
        if (end.memberId() == 0 || end.offset() == 0) {
            return ActionResultParser.createFailedResult(
                    "cannot read the write-ahead log in " + directory + ": a segment is missing or unreadable", watch);
        }
        // The index is 0 if the last entry is in an earlier segment.
        return end.index() == 0 || (end.index() == index && end.term() == term)
                ? new ActionResult.SuccessResult(watch.elapsed())
                : ActionResultParser.createFailedResult(
                        "the write-ahead log in " + directory
                                + " has changed since the plan was created, so the cluster regained quorum and may have"
                                + " acknowledged writes. Run "
                                + SuggestedCommand.of("doctor").withInventory().inBackticks()
                                + ". If a recovery is still needed, stop etcd on every member and create a new plan",
                        watch);
    }
}
