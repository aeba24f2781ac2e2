package dev.runbook.etcd.objects.history;

import static dev.runbook.etcd.core.client.EtcdGateway.call;
import static dev.runbook.etcd.core.client.EtcdGateway.getRevision;
import static dev.runbook.etcd.core.client.EtcdGateway.parseLog;
import static dev.runbook.etcd.core.client.EtcdGateway.readAllKeys;
import static dev.runbook.etcd.core.client.EtcdGateway.readSegment;
import static dev.runbook.etcd.core.client.EtcdGateway.saveSnapshot;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.history.InferredHistory;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.ReplayWindowFinder;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.source.HistoryCache;
import dev.runbook.etcd.history.source.LiveHistory;
import dev.runbook.etcd.objects.lookup.ClusterHistory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads the history of a real member that is written to as an API server would write to it. */
@Tag("slow")
class RecordedHistoryTest {
    private static final String LEASE = "/registry/leases/kube-system/kube-scheduler";
    private static final Instant START = Instant.parse("2026-03-01T03:00:00Z");

    private final Map<String, Long> revisions = new HashMap<>();
    private final List<String> acknowledged = new ArrayList<>();

    @TempDir
    private Path directory;

    private LocalEtcd etcd;

    @BeforeEach
    void startMember() throws Exception {
        etcd = start("data", LocalEtcd.newPeerUrl());
    }

    private LocalEtcd start(String data, String peerUrl) throws Exception {
        var member =
                LocalEtcd.start(directory, data, peerUrl, "token", "--heartbeat-interval=10", "--election-timeout=50");
        readAllKeys(member);
        return member;
    }

    @AfterEach
    void stopMember() {
        etcd.close();
    }

    @Test
    void infersAcknowledgedChangesWhereverTheLogStarts() throws Exception {
        var random = new Random(1);

        for (int count = 0; count < 300; count++) {
            var key = "/registry/configmaps/shop/c" + random.nextInt(25);
            long current = revisions.getOrDefault(key, 0L);
            // Some requests create an object that exists, and some lose the race with another client.
            long expected = random.nextInt(5) == 0 ? 0 : current;
            for (int client = random.nextInt(2); client >= 0; client--) {
                send(key, expected, expected != 0 && random.nextInt(3) == 0 ? "" : "value" + count + "-" + client);
            }
            if (count % 4 == 0) {
                renewLease(count);
            }
        }
        call(etcd, "kv/compaction", Map.of("revision", acknowledged.size() - 20, "physical", true));
        var entries = readLog().lastSpan();
        try (var current = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("now.db")))) {
            var revisionAt = new TreeMap<>(Map.of(0L, 1L));
            new InferredHistory(entries, Optional.of(current.read()))
                    .forEachChange(change -> revisionAt.put(change.index(), change.revision()));
            for (long first = 2; first < 400; first += 13) {
                var history = new InferredHistory(purgeBefore(first, entries), Optional.of(current.read()));
                long start = Collections.max(revisionAt.headMap(first).values());
                assertThat(history.describe()).matches("revisions (about \\d+|" + start + ") to .*");
                var found = new ArrayList<String>();
                history.forEachChange(change -> {
                    if (change.source() != LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION) {
                        found.add(change.revision() + " " + change.key() + " " + WalRequest.toKey(change.value()));
                    }
                });
                assertThat(found)
                        .as("changes from index %d", first)
                        .doesNotHaveDuplicates()
                        .filteredOn(change -> !acknowledged.contains(change))
                        .isEmpty();
                assertThat(found.size())
                        .as("changes from index %d", first)
                        .isGreaterThanOrEqualTo((acknowledged.size() - acknowledged.indexOf(found.getFirst())) * 9 / 10)
                        .isGreaterThan(40);
            }
        }
    }

    /** If these deletions were listed separately, the suggested commands would undo only the last one (kubectl#1774). */
    @Test
    void groupsDeletionsAcrossNamespacesAndUnrelatedWritesButNotAcrossPauses() throws Exception {
        var keys = Stream.of("clusterroles/shop", "configmaps/shop/a", "configmaps/other/a", "configmaps/shop/later")
                .map(key -> "/registry/" + key)
                .toList();
        for (var key : keys) {
            send(key, 0, "value");
        }
        for (var key : keys) {
            renewLease(key.endsWith("later") ? 60 : 0);
            send(key, revisions.getOrDefault(key, 0L), "");
            send("/application" + key.hashCode(), 0, "value");
        }

        assertThat(listDeletions()).map(ChangeGroup::keys).containsExactly(keys.subList(3, 4), keys.subList(0, 3));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
    'uid': 'a'                                         | 'ownerReferences': [{'uid': 'a'}]                  | 60  | 1
    'ownerReferences': [{'uid': 'a'}]                  | 'uid': 'a'                                         | 60  | 1
    'ownerReferences': [{'uid': 'a'}]                  | 'ownerReferences': [{'uid': 'a'}]                  | 60  | 2
    'labels': {'helm.toolkit.fluxcd.io/name': 'a'}     | 'labels': {'helm.toolkit.fluxcd.io/name': 'a'}     | 300 | 1
    'labels': {'helm.toolkit.fluxcd.io/name': 'a'}     | 'labels': {'helm.toolkit.fluxcd.io/name': 'a'}     | 400 | 2
    'labels': {'app.kubernetes.io/instance': 'a'}      | 'labels': {'app.kubernetes.io/instance': 'a'}      | 60  | 1
    'annotations': {'meta.helm.sh/release-name': 'a'}  | 'annotations': {'meta.helm.sh/release-name': 'b'}  | 60  | 2
    """)
    void joinsOnlyRelatedDeletionsAcrossPause(String first, String second, int seconds, int rows) throws Exception {
        writeConfigMap("first", first);
        writeConfigMap("second", second);

        deleteConfigMapAt(100, "first");
        deleteConfigMapAt(100 + seconds, "second");

        assertThat(listDeletions()).hasSize(rows);
    }

    @Test
    void joinsDeletionsOnlyWhileFinalizerHoldsTheFirst() throws Exception {
        for (var name : List.of("held", "during", "after")) {
            writeConfigMap(name, "'finalizers': []");
        }
        renewLease(100);
        writeConfigMap("held", "'finalizers': ['drain'], 'deletionTimestamp': '2026-03-01T03:00:00Z'");

        deleteConfigMapAt(130, "during");
        deleteConfigMapAt(140, "held");
        deleteConfigMapAt(160, "after");

        assertThat(listDeletions()).map(ChangeGroup::count).containsExactly(1L, 2L);
    }

    @Test
    void joinsPruningAndLongWaitToHelmUpgrade() throws Exception {
        var record = "sh.helm.release.v1.app.v";
        var status = "'namespace': 'shop', 'labels': {'status': '%s'}";
        writeConfigMap(record + 1, status.formatted("superseded"));
        writeConfigMap(
                "dropped",
                "'annotations': {'meta.helm.sh/release-name': 'app', 'meta.helm.sh/release-namespace': 'shop'}");
        writeConfigMap("unrelated", "'uid': 'a'");

        deleteConfigMapAt(100, "unrelated");
        deleteConfigMapAt(101, record + 1);
        writeConfigMap(record + 3, status.formatted("pending-upgrade"));
        deleteConfigMapAt(160, "dropped");
        renewLease(1000);
        writeConfigMap(record + 3, status.formatted("deployed"));

        assertThat(listDeletions()).map(ChangeGroup::count).containsExactly(4L, 1L);
    }

    @Test
    void joinsNothingToDeletionThatWasRepaired() throws Exception {
        var tracking = "'labels': {'argocd.argoproj.io/instance': 'shop'}";
        writeConfigMap("first", tracking);
        writeConfigMap("second", tracking);

        deleteConfigMapAt(100, "first");
        writeConfigMap("first", tracking);
        deleteConfigMapAt(130, "second");

        assertThat(listDeletions()).hasSize(2);
    }

    @Test
    void keepsPrintedRangeValidWhenCompactionLeavesOnlyEstimates() throws Exception {
        writeConfigMap("intended", "'uid': 'a'");
        writeConfigMap("accident", "'uid': 'b'");
        call(etcd, "lease/grant", Map.of("ID", 7, "TTL", 3600));
        long logStart = readLog().lastSpan().lastIndex() + 1;
        deleteConfigMapAt(100, "intended");
        renewLease(1000);
        var key = "/registry/configmaps/shop/accident";
        long printed = send(key, revisions.getOrDefault(key, 0L), "");
        // The log does not show whether this lease had keys, and thus whether its end made a revision.
        call(etcd, "lease/revoke", Map.of("ID", 7));
        long last = renewLease(1002);
        try (var before = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("before.db")))) {
            secureHistory(before, logStart, "prompt");
        }
        call(etcd, "kv/compaction", Map.of("revision", last, "physical", true));

        try (var after = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("after.db")))) {
            var range = List.of(new RevisionRange(printed, printed));
            var late = secureHistory(after, logStart, "late");
            var prompt = secureHistory(after, logStart, "prompt");

            assertThat(new ChangeSelection(late.changes(), Optional.empty(), range, "").changes())
                    .isEmpty();
            assertThat(new ChangeSelection(prompt.changes(), Optional.empty(), range, "").changes())
                    .filteredOn(each -> each.change().previousValue().isPresent())
                    .map(each -> each.change().key())
                    .containsExactly(key);
        }
    }

    @Test
    void warnsThatAccidentMayHaveBegunBeforeTheLog() throws Exception {
        for (var name : List.of("purged", "early", "late")) {
            writeConfigMap(name, "'finalizers': []");
        }
        deleteConfigMapAt(100, "purged");
        long logStart = readLog().lastSpan().lastIndex() + 1;
        deleteConfigMapAt(130, "early");
        long early = renewLease(132) - 1;
        deleteConfigMapAt(1000, "late");
        long late = renewLease(1002) - 1;
        call(etcd, "kv/compaction", Map.of("revision", late + 1, "physical", true));

        try (var current = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("now.db")))) {
            var whole = secureHistory(current, 2, "kept");
            whole.warnIfNearStartOfLog(early);
            whole.keep(_ -> true);
            assertThat(whole.warnings()).isEmpty();
            var cut = secureHistory(current, logStart, "kept");
            cut.warnIfNearStartOfLog(late);
            assertThat(cut.warnings()).isEmpty();
            cut.warnIfNearStartOfLog(early);
            assertThat(cut.warnings()).singleElement().asString().endsWith("--revision " + (early - 2));

            var suggested = new RecoveryTarget.Revision(early - 2);
            cut.reachBack(suggested, suggested);
            assertThat(cut.changes().firstRevision()).isLessThan(early - 2);
        }
    }

    private ClusterHistory secureHistory(SnapshotFile database, long logStart, String controller) throws Exception {
        var live = new InferredHistory(purgeBefore(logStart, readLog().lastSpan()), Optional.of(database.read()));
        return new ClusterHistory(
                new LiveHistory(live, new ClusterId(1)),
                new ClusterArchive(
                        new NodeSet(new TreeMap<>()),
                        Map.of(),
                        CurrentCluster.decide(List.of(), List.of(), Optional.empty())),
                new HistoryCache(directory.resolve("cache")),
                directory.resolve(controller),
                _ -> {});
    }

    private void writeConfigMap(String name, String metadata) throws Exception {
        var key = "/registry/configmaps/shop/" + name;
        var value =
                "{'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'name': '%s', %s}}".formatted(name, metadata);
        send(key, revisions.getOrDefault(key, 0L), value.replace("'", "\""));
    }

    private void deleteConfigMapAt(int seconds, String name) throws Exception {
        var key = "/registry/configmaps/shop/" + name;
        renewLease(seconds);
        send(key, revisions.getOrDefault(key, 0L), "");
    }

    @Test
    void hidesEventsAndLeasesOnlyUnderThePrefixOfAControlPlane() throws Exception {
        send("/prod/leases/kube-system/kube-scheduler", 0, "encrypted");
        var ordinary = List.of("/shop/events/1", "/shop/events/2026/1", "/shop/leases/cars/1", "/registry/events/a/b");
        for (var key : ordinary) {
            send(key, send(key, 0, "value"), "");
        }
        send("/prod/events/shop/web", send("/prod/events/shop/web", 0, "value"), "");

        assertThat(listDeletions()).flatMap(ChangeGroup::keys).containsExactlyInAnyOrderElementsOf(ordinary);
    }

    private List<ChangeGroup> listDeletions() throws Exception {
        try (var current = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("now.db")))) {
            var history = new InferredHistory(readLog().lastSpan(), Optional.of(current.read()));
            var summary = ChangeSummarizer.read(history, "", false, Optional.empty(), Long.MAX_VALUE, Long.MAX_VALUE);
            return summary.buildGroups().stream()
                    .filter(group -> group.has(ObjectChange.Type.DELETED))
                    .toList();
        }
    }

    private static WriteAheadLog.Span purgeBefore(long first, WriteAheadLog.Span entries) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var writer = new ReplayLogWriter(bytes, new MemberId(1));
        for (long index = 2; index <= entries.lastIndex(); index++) {
            writer.append(index < first ? MemorySegment.NULL : entries.getPayload(index));
        }
        return parseLog(bytes.toByteArray()).lastSpan();
    }

    @Test
    void resolvesTimeToLastRenewalBeforeItAndRefusesAmbiguousTimes() throws Exception {
        renewLease(0);
        renewLease(10);
        try (var base = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("base.db")))) {
            long renewal = renewLease(20);
            send("/registry/configmaps/shop/accident", 0, "value");
            for (int seconds : List.of(30, 19, 200, 100, 300)) {
                renewLease(seconds);
            }
            var window = findWindow(base, readLog());

            assertThat(window.getRevisionAt(window.locate(
                            RecoveryTarget.parse("2026-03-01 04:00:29 +0100").orElseThrow())))
                    .isEqualTo(renewal);
            assertThatThrownBy(() -> window.locate(
                            RecoveryTarget.parse("2026-03-01 03:00:29").orElseThrow()))
                    .hasMessageContainingAll("has no offset", "Reachable: revisions 3 to 10");
            Map.of(9, "may contain changes from after", 150, "more than once", 300, "beyond the end")
                    .forEach((seconds, message) -> assertThatThrownBy(
                                    () -> window.locate(new RecoveryTarget.Time(START.plusSeconds(seconds))))
                            .hasMessageContainingAll(
                                    message,
                                    "Reachable: revisions 3 to 10 (2026-03-01T03:00:10Z to 2026-03-01T03:04:59Z)"));
        }
    }

    @Test
    void refusesSnapshotOfEarlierClusterWithSameIds() throws Exception {
        send("key", 0, "first cluster");
        try (var base = SnapshotFile.open(saveSnapshot(etcd, directory.resolve("base.db")))) {
            etcd.close();
            etcd = start("recreated", etcd.peerUrl);
            send("key", 0, "second cluster");
            send("other", 0, "second cluster");

            assertThatThrownBy(() -> findWindow(base, parseLog(readSegment(directory.resolve("recreated")))))
                    .hasMessageContaining("its history differs");
        }
    }

    @Test
    void neverTakesDamageForTheEndOfTheLog() throws Exception {
        for (int seconds = 0; seconds < 4; seconds++) {
            renewLease(seconds);
        }
        var segment = Arrays.copyOf(readSegment(directory.resolve("data")), 8192);
        long last = parseLog(segment).lastSpan().lastIndex();
        int lastEntry = new String(segment, StandardCharsets.ISO_8859_1).lastIndexOf("renewTime");
        for (int bit = 8 * (lastEntry - 700); bit < 8 * lastEntry; bit++) {
            var damaged = segment.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            var log = parseLog(damaged);
            assertThat(log.hasGap() || log.lastSpan().lastIndex() == last)
                    .as("bit %d before the end", 8 * lastEntry - bit)
                    .isTrue();
        }

        Arrays.fill(segment, lastEntry, segment.length, (byte) 0);
        assertThat(parseLog(segment).damage()).as("an interrupted write").isEmpty();
        assertThat(parseLog(segment).lastSpan().lastIndex()).isEqualTo(last - 1);
    }

    private static ReplayWindow findWindow(SnapshotFile base, WriteAheadLog log) throws Exception {
        return ReplayWindowFinder.find(
                base.read(),
                List.of(LogSource.of(
                        new LogOrigin.OnHost(LogOrigin.Kind.MEMBER, "host", "wal"), Optional.empty(), log)),
                1);
    }

    private WriteAheadLog readLog() throws IOException {
        return parseLog(readSegment(directory.resolve("data")));
    }

    private long renewLease(int seconds) throws Exception {
        return send(
                LEASE,
                revisions.getOrDefault(LEASE, 0L),
                "{\"spec\":{\"renewTime\":\"" + START.plusSeconds(seconds) + "\"}}");
    }

    /** Writes a key, or deletes it if the value is empty, provided that it has the expected revision. */
    private long send(String key, long expected, String value) throws Exception {
        var name = key.getBytes(UTF_8);
        var response = call(
                etcd,
                "kv/txn",
                Map.of(
                        "compare",
                        List.of(Map.of("key", name, "target", "MOD", "mod_revision", expected)),
                        "success",
                        List.of(
                                value.isEmpty()
                                        ? Map.of("request_delete_range", Map.of("key", name))
                                        : Map.of("request_put", Map.of("key", name, "value", value.getBytes(UTF_8))))));
        if (response.path("succeeded").asBoolean(false)) {
            revisions.put(key, value.isEmpty() ? 0 : getRevision(response));
            acknowledged.add(getRevision(response) + " " + key + " " + value);
        }
        return getRevision(response);
    }
}
