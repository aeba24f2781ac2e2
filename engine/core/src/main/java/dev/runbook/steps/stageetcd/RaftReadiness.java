package dev.runbook.steps.stageetcd;

import dev.runbook.facts.DataFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.AdvanceRaftLog;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.EtcdVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the next minor version needs from a member's raft files. At startup, etcd loads its latest raft snapshot and replays
 * the WAL entries after it. etcd 3.6 rejects data and requests of the v2 API, and etcd 3.7 rejects the entries that 3.5 wrote.
 *
 * @param log a check of the WAL, which passes once the member has saved a new raft snapshot
 * @param snapshot a check of the raft snapshot's content, which only the operator can fix
 */
record RaftReadiness(MemberFacts member, EtcdVersion running, Probe log, Optional<Probe> snapshot) {
    /** Raft entries per second that even a slow cluster commits for concurrent clients. */
    private static final int SLOWEST_RATE = 50;

    /** Returns the checks for the host's running member; empty if the upgrade needs none. */
    static Optional<RaftReadiness> of(HostFacts host, EtcdVersion wanted) {
        return host.answer()
                .flatMap(answer -> EtcdVersion.find(answer.version()))
                .filter(running -> running.isMinorBefore(wanted))
                .flatMap(running -> {
                    var member = host.member().orElseThrow();
                    var snapshots = member.data().path() + "/member/snap";
                    var wal = member.walDir()
                            .map(DataFacts::path)
                            .orElse(member.data().path() + "/member/wal");
                    return switch (wanted.minor()) {
                        case 6 ->
                            Optional.of(new RaftReadiness(
                                    member,
                                    running,
                                    new Probe.NoV2Requests(wal),
                                    Optional.of(new Probe.NoV2Keys(snapshots))));
                        case 7 ->
                            Optional.of(new RaftReadiness(
                                    member, running, new Probe.RaftSnapshotSaved(snapshots, wal), Optional.empty()));
                        default -> Optional.empty();
                    };
                });
    }

    List<Probe> probes() {
        return Stream.concat(Stream.of(log), snapshot.stream()).toList();
    }

    /** Returns the error for v2 data. If later v2 requests may have deleted the data, the run checks a new snapshot instead. */
    Optional<Problem> problem(StepContext context) {
        return snapshot.filter(_ -> reasonForSnapshot(context).isEmpty())
                .flatMap(probe -> failure(context, probe))
                .map(found -> Problem.on(context.host(), "v2-data", found, ""));
    }

    /** Returns why the member must save a raft snapshot first; empty if it need not. */
    Optional<String> reasonForSnapshot(StepContext context) {
        return failure(context, log);
    }

    /** Adds the actions that make the member ready, and the checks that it is ready. */
    void prepare(StepContext context, Actions actions) {
        if (reasonForSnapshot(context).isPresent()) {
            long entries = snapshotCount() + 1;
            actions.add(new AdvanceRaftLog(
                    member.access(),
                    entries,
                    context.timeoutOr(Duration.ofMinutes(1).plusSeconds(entries / SLOWEST_RATE))));
        }
        probes().forEach(probe ->
                actions.add(new Await(probe, context.timeoutOr(Duration.ofSeconds(30)), Direction.FORWARD)));
    }

    /** The default is {@code DefaultSnapshotCount} in etcd's server/etcdserver/server.go. It also applies to the value 0. */
    private long snapshotCount() {
        return Optional.ofNullable(member.flags().get("snapshot-count"))
                .filter(count -> count.matches("[1-9]\\d{0,17}"))
                .map(Long::parseLong)
                .orElse(running.minor() < 6 ? 100_000L : 10_000L);
    }

    private static Optional<String> failure(StepContext context, Probe probe) {
        return context.cluster().forSteps().versions().failure(context.host(), probe);
    }
}
