package dev.runbook.etcd.core.client;

import static dev.runbook.etcd.core.client.EtcdGateway.call;
import static dev.runbook.etcd.core.client.EtcdGateway.getRevision;
import static dev.runbook.etcd.core.client.EtcdGateway.parseLog;
import static dev.runbook.etcd.core.client.EtcdGateway.readAllKeys;
import static dev.runbook.etcd.core.client.EtcdGateway.readSegment;
import static dev.runbook.etcd.core.client.EtcdGateway.saveSnapshot;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.KeyspaceDigest;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.ReplayWindowFinder;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.identity.Alarm;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.identity.PeerUrl;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Cuts random histories of a real cluster at a random revision, replays them with a real etcd, and compares the result
 * with what the cluster reported at that revision. Set {@code -Dhistories} and {@code -Dseed} for a longer or another run.
 */
@Tag("slow")
class ReplayPropertyTest {
    private static final int HISTORIES = Integer.getInteger("histories", 6);
    private static final int REQUESTS = 40;

    /** A leader keeps 5,000 entries for slow members, and sends a snapshot to a member that is further behind. */
    private static final int ENTRIES_FOR_GAP = 5600;

    private static final List<String> NAMES = List.of("a", "b", "c");

    private final Random random = new Random(Long.getLong("seed", 1));
    private final RandomRequests requests = new RandomRequests(random);
    private final Map<String, String> peers = new TreeMap<>();
    private final NavigableMap<String, LocalEtcd> running = new TreeMap<>();
    private Path etcd = Path.of("etcd");
    private Path restoreTool = Path.of("etcdctl");
    private int refusals;

    @TempDir
    private Path directory;

    private enum Fault {
        NONE,
        LEADER_KILLED,
        NO_SPACE,
        MEMBER_DOWN,
        MEMBER_FAR_BEHIND
    }

    private record State(long revision, String keys, Map<Long, Long> leaseSeconds) {}

    @AfterEach
    void stopMembers() {
        running.values().forEach(LocalEtcd::close);
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @ValueSource(strings = {"bookworm", "trixie"})
    void reproducesEveryCutExactlyOrRefuses(String release) throws Exception {
        etcd = LocalBinaries.fromDebian("etcd", release).resolve("etcd");
        restoreTool = etcd.resolveSibling(release.equals("bookworm") ? "etcdctl" : "etcdutl");
        random.setSeed(random.nextLong() + release.hashCode());
        for (var name : NAMES) {
            peers.put(name, LocalEtcd.newPeerUrl());
        }
        startStoppedMembers();
        for (int history = 0; history < HISTORIES; history++) {
            // The gaps come last, because their entries slow down every later history.
            int remaining = HISTORIES - history;
            checkHistory(remaining < 20 && remaining % 5 == 2 ? Fault.MEMBER_FAR_BEHIND : Fault.values()[history % 4]);
        }
        System.out.println(release + ": " + HISTORIES + " histories were replayed exactly, and " + refusals
                + " single logs with a gap or damage were refused");
    }

    private void checkHistory(Fault fault) throws Exception {
        readAllKeys(member());
        var snapshot = saveSnapshot(member(), directory.resolve("base.db"));
        var expected = writeHistory(fault);
        var target = new RecoveryTarget.Revision(expected.revision());
        var segments = new ArrayList<byte[]>();
        for (var name : NAMES) {
            segments.add(readSegment(directory.resolve(name)));
        }
        Collections.shuffle(segments, random);
        try (var file = SnapshotFile.open(snapshot)) {
            var base = file.read();
            var logs = segments.stream().map(ReplayPropertyTest::toMemberLog).toList();
            var window = ReplayWindowFinder.find(base, logs, 3);
            long digest = replayAndCompare(snapshot, window, window.locate(target), expected);
            assertThat(window.getRevisionAt(window.locate(new RecoveryTarget.Latest())))
                    .isEqualTo(getRevision(readAllKeys(member())));

            int before = refusals;
            for (var log : logs) {
                checkSingleLog(base, log, target, digest);
            }
            if (fault == Fault.MEMBER_FAR_BEHIND) {
                assertThat(refusals - before).as("logs with a gap").isOne();
            }
            checkSingleLog(base, toMemberLog(damage(segments.getFirst())), target, digest);
        }
    }

    private void checkSingleLog(SnapshotFile.SnapshotContents base, LogSource log, RecoveryTarget target, long digest)
            throws InvalidSnapshotException {
        try {
            var window = ReplayWindowFinder.find(base, List.of(log), 3);
            assertThat(window.predictDigest(window.locate(target)).content()).isEqualTo(digest);
        } catch (UnreachablePointException refused) {
            assertThat(refused.getMessage()).containsAnyOf("Reachable: revisions", "covers Raft indexes");
            refusals++;
        }
    }

    /** Flips one bit among the last records. */
    private byte[] damage(byte[] segment) {
        int end = segment.length - 1;
        while (segment[end] == 0) {
            end--;
        }
        var damaged = segment.clone();
        damaged[end - random.nextInt(2000)] ^= (byte) (1 << random.nextInt(8));
        return damaged;
    }

    private static LogSource toMemberLog(byte[] segment) {
        var log = parseLog(segment);
        return LogSource.of(new LogOrigin.OnHost(LogOrigin.Kind.MEMBER, "host", "wal"), Optional.empty(), log);
    }

    /** Sends random requests, and returns the state directly after one of those that made a revision. */
    private State writeHistory(Fault fault) throws Exception {
        int cut = random.nextInt(REQUESTS);
        int faultAt = fault == Fault.MEMBER_FAR_BEHIND ? 0 : random.nextInt(REQUESTS - 10);
        long revision = getRevision(readAllKeys(member()));
        State atCut = null;
        for (int count = 0; count < REQUESTS || atCut == null; count++) {
            if (count == faultAt) {
                inject(fault);
            }
            if (count == faultAt + 8 && fault == Fault.NO_SPACE) {
                setAlarm("DEACTIVATE");
            }
            var request = requests.next(revision);
            long next = getRevision(call(member(), request.path(), request.body()));
            if (next > revision && count >= cut && atCut == null) {
                atCut = readState(member());
            }
            revision = Math.max(revision, next);
        }
        startStoppedMembers();
        return atCut;
    }

    private void inject(Fault fault) throws Exception {
        switch (fault) {
            case NONE -> {}
            case NO_SPACE -> setAlarm("ACTIVATE");
            case LEADER_KILLED -> kill(true);
            case MEMBER_DOWN -> kill(false);
            case MEMBER_FAR_BEHIND -> {
                kill(false);
                try (var client = member().reader();
                        var pool = Executors.newFixedThreadPool(64)) {
                    long end = client.getStatus().raftAppliedIndex() + ENTRIES_FOR_GAP;
                    while (client.getStatus().raftAppliedIndex() < end) {
                        pool.invokeAll(Collections.<Callable<List<Alarm>>>nCopies(400, client::listAlarms));
                    }
                }
            }
        }
    }

    private void setAlarm(String action) throws Exception {
        assertThat(call(member(), "maintenance/alarm", Map.of("action", action, "memberID", 1, "alarm", "NOSPACE"))
                        .path("alarms"))
                .hasSize(1);
    }

    private void kill(boolean leader) throws Exception {
        for (var name : NAMES) {
            if (isLeader(running.get(name)) == leader) {
                Objects.requireNonNull(running.remove(name)).kill();
                break;
            }
        }
        // A request that is forwarded to the dead leader would wait for its timeout.
        while (!isLeader(member()) && !isLeader(running.lastEntry().getValue())) {
            Thread.sleep(50);
        }
        readAllKeys(member());
    }

    private static boolean isLeader(@Nullable LocalEtcd member) throws Exception {
        var status = call(Objects.requireNonNull(member), "maintenance/status", Map.of());
        return status.path("leader").equals(status.at("/header/member_id"));
    }

    private void startStoppedMembers() throws Exception {
        for (var name : NAMES) {
            if (!running.containsKey(name)) {
                running.put(
                        name,
                        LocalEtcd.start(
                                etcd,
                                directory,
                                name,
                                name,
                                peers,
                                "original",
                                "--election-timeout=500",
                                "--pre-vote",
                                "--snapshot-count=200"));
            }
        }
        for (var member : running.values()) {
            readAllKeys(member);
        }
    }

    private LocalEtcd member() {
        return running.firstEntry().getValue();
    }

    /** Replays the log with a real etcd, and returns the digest of the result. */
    private long replayAndCompare(Path snapshot, ReplayWindow window, long index, State expected) throws Exception {
        var url = LocalEtcd.newPeerUrl();
        LocalBinaries.run(directory, "rm", "-rf", "replay");
        LocalBinaries.run(
                directory,
                restoreTool.toString(),
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=replay",
                "--name=replay",
                "--initial-cluster=replay=" + url,
                "--initial-advertise-peer-urls=" + url,
                "--initial-cluster-token=replay");
        window.writeReplayLog(
                index,
                MemberId.of(List.of(new PeerUrl(url)), "replay"),
                directory.resolve("replay/member/wal/" + ReplayLogWriter.SEGMENT));
        try (var replayed = LocalEtcd.start(
                etcd,
                directory,
                "replay",
                "replay",
                Map.of("replay", url),
                "replay",
                "--heartbeat-interval=10",
                "--election-timeout=50")) {
            assertThat(readState(replayed)).isEqualTo(expected);
            try (var result = SnapshotFile.open(saveSnapshot(replayed, directory.resolve("result.db")))) {
                long digest = KeyspaceDigest.of(result.read().keys()).content();
                assertThat(window.predictDigest(index).content())
                        .isEqualTo(digest)
                        .isNotEqualTo(window.predictDigest(index - 1).content());
                return digest;
            }
        }
    }

    private static State readState(LocalEtcd member) throws Exception {
        var keys = readAllKeys(member);
        var leases = new TreeMap<Long, Long>();
        for (var lease : call(member, "lease/leases", Map.of()).path("leases")) {
            long id = lease.path("ID").asLong();
            leases.put(
                    id,
                    call(member, "lease/timetolive", Map.of("ID", id))
                            .path("grantedTTL")
                            .asLong());
        }
        return new State(getRevision(keys), keys.path("kvs").toString(), leases);
    }
}
