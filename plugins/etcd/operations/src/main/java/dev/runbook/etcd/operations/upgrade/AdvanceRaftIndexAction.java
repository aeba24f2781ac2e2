package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.Execution;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.cluster.action.ControllerAction;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Triggers a Raft snapshot without a restart. etcd has no API for this, but it saves a snapshot every
 * {@code --snapshot-count} entries. The action therefore sends alarm list requests until the member's applied Raft
 * index has grown by the given number of entries. Each request adds a Raft log entry and changes no key or revision
 * (etcd: server/etcdserver/v3_server.go, {@code Alarm}).
 */
@StoredName("raft.advance-index")
record AdvanceRaftIndexAction(EtcdConnectionConfig access, long entries, Duration deadline)
        implements ControllerAction {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /**
     * The number of concurrent clients that append entries to the Raft log. etcd batches their requests into shared
     * disk writes.
     */
    private static final int RAFT_CLIENTS = 32;

    /** The number of requests that each client sends between checks of the Raft index. */
    private static final int RAFT_REQUESTS = 10;

    @Override
    public String describe() {
        return "trigger a Raft snapshot on the member by sending up to "
                + CountFormatter.format(entries, "request that changes", "requests that change") + " no data";
    }

    @Override
    public String describeProgress() {
        return "triggering a Raft snapshot on the etcd member";
    }

    /** Sends requests until etcd's Raft log has grown by the requested number of entries. Reports how many remain. */
    @Override
    public ActionResult run(Execution.Context context) {
        var watch = Stopwatch.createStarted();
        var node = TunnelledMemberConnector.of(context.host()).node();
        var limit = Deadline.after(deadline);
        try (var member = EtcdMemberClient.open(node, access)) {
            long target = member.readStatus().raftAppliedIndex() + entries;
            for (long left = entries;
                    left > 0;
                    left = target - member.readStatus().raftAppliedIndex()) {
                var remaining = "advancing the raft index: " + left + " of "
                        + CountFormatter.format(entries, "entry", "entries") + " still have to be written";
                if (context.isCancelled() || limit.remainingTime().isZero()) {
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
