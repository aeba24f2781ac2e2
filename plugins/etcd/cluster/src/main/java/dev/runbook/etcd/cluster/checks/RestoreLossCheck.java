package dev.runbook.etcd.cluster.checks;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DataRelation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Queries the running members for data that a restore destroys, and that no revert brings back. */
public final class RestoreLossCheck {
    public static final String V2_CODE = "v2-keys-deleted";

    /** Requests the check on the step's host. The findings become problems in the facts of that host. */
    public record Request(Path snapshot) implements FactRequest.PluginRequest {}

    private RestoreLossCheck() {}

    public static Facts gather(
            Facts gathered, List<HostFactRequest> requests, NodeSet fleet, SnapshotReader snapshots) {
        var facts = gathered;
        for (var each : requests) {
            if (each.request() instanceof Request(var snapshot)) {
                var cluster = ClusterFacts.from(facts);
                var host = cluster.hosts().get(each.host());
                if (host != null && host.memberStatus().isPresent()) {
                    var problems = new LinkedHashSet<>(host.problems());
                    if (problems.addAll(check(cluster, host, fleet, snapshots, snapshot))) {
                        facts = facts.with(cluster.withHost(host.withProblems(List.copyOf(problems))));
                    }
                }
            }
        }
        return facts;
    }

    private static List<Problem> check(
            ClusterFacts cluster, HostFacts host, NodeSet fleet, SnapshotReader snapshots, Path file) {
        var member = host.member().orElseThrow();
        boolean hasOnlyCopy = RecoverySource.hasOnlyCopyInDeletedDatabase(cluster, host);
        boolean servesV2 = SnapshotFileChecks.servesV2Api(member);
        if (!hasOnlyCopy && !servesV2) {
            return List.of();
        }
        var problems = new ArrayList<Problem>();
        try (var client = EtcdMemberClient.open(fleet.node(host.host()), member.access())) {
            // The pre-flight step itself rejects a snapshot with a lower revision.
            if (hasOnlyCopy
                    && snapshots.read(file) instanceof SnapshotReader.SnapshotReadResult.ValidSnapshot(var facts)
                    && facts.revision() >= host.memberStatus().orElseThrow().revision()) {
                var snapshot = new DataFingerprint(
                        "",
                        facts.revision(),
                        facts.revision(),
                        Optional.empty(),
                        Optional.empty(),
                        snapshots.sampleWrites(file));
                if (isOtherHistory(snapshot, MemberComparison.readFingerprint(client, snapshot))) {
                    problems.add(RecoverySource.describeDeletedDatabase(
                            host, "its writes, because the snapshot has another history"));
                }
            }
            if (servesV2 && client.hasV2Keys()) {
                problems.add(Problem.onHost(
                        host.host(),
                        V2_CODE,
                        "the member has keys or users of the v2 API. No snapshot contains them, so the restore deletes them, and a revert does not bring them back",
                        "save the response of /v2/keys/?recursive=true on the member's client URL, then run "
                                + SuggestedCommand.repeatWith("allow=" + V2_CODE)
                                        .inBackticks()));
            }
        } catch (NodeUnreachableException | MemberUnreachableException _) {
            // As for a stopped member, the revisions and the flags are then the only evidence.
        }
        return List.copyOf(problems);
    }

    /**
     * Returns whether a snapshot has reached the member's revision without its writes. The member's last write cannot
     * decide, because its lease may have expired while the snapshot was made from a copy of the deleted database.
     */
    static boolean isOtherHistory(DataFingerprint snapshot, DataFingerprint member) {
        // The revision bump of a restore skips the writes that the restored snapshot lacked.
        boolean isBumped = snapshot.revision() - member.revision() > DataFingerprint.RESTORE_BUMP / 2;
        return isBumped
                || snapshot.compareWith(member) == DataRelation.DIVERGED
                || (snapshot.writes().isPresent()
                        && !member.listWrites().isEmpty()
                        && !snapshot.sharesWriteWith(member));
    }
}
