package dev.runbook.etcd.backup.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.client.MemberTunnel;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.core.client.DatabaseFile;
import dev.runbook.etcd.core.client.KeyEntry;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Verifies that hash comparison detects real differences and never reports a mismatch due to compaction. */
class HashComparisonTest {
    private static final List<EtcdConnectionConfig> ENDPOINTS = IntStream.range(0, 3)
            .mapToObj(index -> new EtcdConnectionConfig("127.0.0.1", index + 1, Optional.empty()))
            .toList();

    /** An idle fake member with one key. */
    private record FakeMember(long revision, String value, HashSource hashSource) implements EtcdMemberClient {
        private interface HashSource {
            HashKvResult compute(long revision) throws MemberUnreachableException;
        }

        @Override
        public MemberStatusReport readStatus() {
            return new MemberStatusReport(
                    "a1", "c1", Optional.of("a1"), "3.5.16", revision, 2, 20, 8_000_000_000L, 1, false);
        }

        @Override
        public HashKvResult computeHashAt(long requestedRevision) throws MemberUnreachableException {
            return hashSource.compute(requestedRevision);
        }

        @Override
        public List<EtcdMemberClient.MemberListEntry> listMembers() {
            return List.of();
        }

        @Override
        public void probeWrite() {
            throw new AssertionError("a comparison must not write");
        }

        @Override
        public List<String> listAlarms() {
            return List.of();
        }

        @Override
        public List<String> listKeys(String prefix, int limit) {
            return List.of();
        }

        @Override
        public List<String> listApiServers() {
            return List.of();
        }

        @Override
        public long visitKeys(long at, String prefix, Consumer<KeyEntry> visitor) {
            return 0;
        }

        @Override
        public void visitValues(String prefix, Consumer<KeyEntry> visitor) {
            visitor.accept(new KeyEntry(ByteString.copyFromUtf8("key"), ByteString.copyFromUtf8(value), 2, 2, 1, 0));
        }

        @Override
        public long countKeys(long at) {
            return 0;
        }

        @Override
        public SortedMap<String, Long> countObjects(long at) {
            return Collections.emptySortedMap();
        }

        @Override
        public Optional<byte[]> readValue(String key) {
            return Optional.empty();
        }

        @Override
        public String fetchMetrics() {
            return "";
        }

        @Override
        public void close() {}
    }

    private static EtcdMemberClient idleMember(long hash, long compactRevision, String value) {
        return new FakeMember(9, value, revision -> new EtcdMemberClient.HashKvResult(hash, compactRevision, revision));
    }

    private static EtcdMemberClient idleMember(long hash) {
        return idleMember(hash, -1, "same");
    }

    private static ProbeResult compareBeforeBackup(EtcdMemberClient... members) throws Exception {
        return new BestEffortConsistencyProbe(ENDPOINTS, Optional.of(true))
                .check(access -> members[ENDPOINTS.indexOf(access)]);
    }

    private static void assertDifferent(ProbeResult result) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        ProbeResult.ProbeFailure.class,
                        failure -> assertThat(failure.observation()).contains("the members' KV hashes differ"));
    }

    /**
     * On etcd 3.5.5 and later, two members return the hash that they cached at the last compaction. The third member
     * has restarted and computes a new hash.
     */
    @Test
    void comparesKeysOfIdleClusterAfterCompactionAndRestart() throws Exception {
        assertThat(compareBeforeBackup(idleMember(1), idleMember(1), idleMember(2, 9, "same")))
                .isEqualTo(new ProbeResult.ProbeSuccess());
        assertDifferent(compareBeforeBackup(idleMember(1), idleMember(1), idleMember(2, 9, "other")));
    }

    @Test
    void comparesHashesOfLargeDatabases() throws Exception {
        assertThat(compareBeforeBackup(idleMember(1), idleMember(1), idleMember(1)))
                .isEqualTo(new ProbeResult.ProbeSuccess());
        assertDifferent(compareBeforeBackup(idleMember(1), idleMember(2), idleMember(1)));
    }

    @Test
    void detectsMemberThatHasAppliedSameEntriesButLacksRevisions() throws Exception {
        var behind = new FakeMember(5, "same", revision -> new EtcdMemberClient.HashKvResult(1, -1, revision));

        assertDifferent(compareBeforeBackup(idleMember(1), behind, idleMember(1)));
    }

    /** A HashKV request can time out on a large and busy database, whose backup is still usable. */
    @Test
    void failsBackupOnHashMismatchButNotOnTimeout() throws Exception {
        var slow = new FakeMember(9, "same", _ -> {
            throw new MemberUnreachableException(
                    "etcd did not respond within 110 s", MemberUnreachableReason.TIMED_OUT);
        });

        assertThat(compareBeforeBackup(idleMember(1), slow, idleMember(1)))
                .isInstanceOfSatisfying(
                        ProbeResult.ProbeSuccess.class,
                        holds -> assertThat(holds.warning().orElse(""))
                                .contains("were not compared", "did not respond within 110 s"));
        assertDifferent(compareBeforeBackup(idleMember(1), slow, idleMember(2)));
    }

    @Test
    void selectsMemberOfMajorityForDirectBackupOrRefuses() throws Exception {
        assertThat(selectForBackup(idleMember(2), idleMember(1), idleMember(1))).satisfies(chosen -> {
            assertThat(chosen.access()).isEqualTo(ENDPOINTS.get(1));
            assertThat(chosen.warnings()).singleElement().asString().contains("the members have different data");
        });
        assertThatThrownBy(() -> selectForBackup(idleMember(1), idleMember(2), idleMember(3)))
                .hasMessageContaining("no specified member belongs to a majority");
    }

    private static BackupEndpointSelector.SelectedMember selectForBackup(EtcdMemberClient... members) throws Exception {
        return new BackupEndpointSelector(
                        new MemberDialer() {
                            @Override
                            public EtcdMemberClient dial(MemberEndpoint endpoint, Optional<MemberTunnel> tunnel) {
                                return members[endpoint.port() - 1];
                            }

                            @Override
                            public SnapshotTransferResult streamSnapshot(
                                    MemberEndpoint endpoint,
                                    DatabaseFile file,
                                    OutputStream target,
                                    Duration deadline,
                                    SnapshotProgressListener progress) {
                                throw new AssertionError("the selection must not take a snapshot");
                            }
                        },
                        Optional.empty())
                .selectMembersForBackup(ENDPOINTS, new EmptyStore())
                .getFirst();
    }
}
