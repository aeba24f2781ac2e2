package dev.runbook.cli.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.LocalKubernetes;
import dev.runbook.etcd.encryption.EncryptionConfiguration;
import dev.runbook.etcd.history.InferredHistory;
import dev.runbook.etcd.identity.MemberId;
import dev.runbook.etcd.objects.ObjectPathArgument;
import dev.runbook.etcd.snapshot.SnapshotFile;
import dev.runbook.etcd.wal.ReplayLogWriter;
import dev.runbook.etcd.wal.WriteAheadLog;
import dev.runbook.formats.crypto.AgeDecryptionKeys;
import dev.runbook.objects.search.SnapshotHistory;
import dev.runbook.objects.search.SnapshotIndexCache;
import dev.runbook.objects.search.TimestampedSnapshot;
import dev.runbook.objects.undelete.ApiClient;
import dev.runbook.objects.undelete.Kubeconfig;
import dev.runbook.objects.undelete.ObjectSelection;
import dev.runbook.objects.undelete.UndeleteExecutor;
import dev.runbook.objects.undelete.UndeleteOptions;
import dev.runbook.objects.undelete.UndeletePlan;
import dev.runbook.objects.undelete.UndeletePlanner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Recovers objects of a real API server whose values are spread over etcd's history, a partly purged log and a backup. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
class UndeleteFromHistoryTest {
    private static final String ENCRYPTION = """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
          - resources: [secrets]
            providers: [aescbc: {keys: [{name: test, secret: "%s"}]}]
        """.formatted(Base64.getEncoder().encodeToString(new byte[32]));

    @TempDir
    private Path directory;

    @Test
    void takesEachValueFromNewestSourceAndNamesMissingValues() throws Exception {
        try (var cluster = new LocalKubernetes(directory)) {
            cluster.start(
                    "--encryption-provider-config",
                    Files.writeString(directory.resolve("encryption.yml"), ENCRYPTION)
                            .toString());
            cluster.runShell("""
                kubectl create namespace shop
                for name in old changed; do kubectl -n shop create configmap $name --from-literal from=backup; done
                # kubectl does not wait if two objects are missing: see findings/kubectl-wait-for-create.sh.
                kubectl -n shop wait --for create serviceaccount/default --timeout 3m
                kubectl -n shop wait --for create configmap/kube-root-ca.crt --timeout 3m
                """);
            var backup = Files.move(cluster.saveSnapshot(), directory.resolve("backup.db"));
            long purged = readLog().lastIndex();
            cluster.runShell("""
                if kubectl -n shop create configmap old --from-literal from=refused; then exit 1; fi
                kubectl -n shop patch configmap changed -p 'data: {from: log}'
                kubectl -n shop create secret generic new --from-literal from=log
                kubectl delete namespace shop
                kubectl create configmap later
                """);
            assertThat(describeOrigins(plan(cluster, purged, List.of())))
                    .containsKeys("shop", "old", "changed", "new")
                    .allSatisfy((_, origin) -> assertThat(origin).startsWith("from etcd's history"));

            cluster.runShell("etcdctl compact --physical $(kubectl get configmap later -o"
                    + " 'jsonpath={.metadata.resourceVersion}')");
            var withoutBackup = plan(cluster, purged, List.of());
            assertThat(withoutBackup.unrecoverable()).containsExactly("configmaps/shop/old");
            assertThat(describeOrigins(withoutBackup))
                    .containsOnlyKeys("shop", "changed", "new")
                    .allSatisfy((_, origin) -> assertThat(origin).startsWith("from the write-ahead log"));

            var complete = plan(cluster, purged, List.of(TimestampedSnapshot.of(backup)));
            assertThat(describeOrigins(complete).get("old")).startsWith("from the backup");
            try (var client = connect(cluster)) {
                assertThat(UndeleteExecutor.execute(complete, client, Duration.ZERO, _ -> {}))
                        .allMatch(result -> result.outcome().isSuccess());
            }
            assertThat(cluster.runShell("kubectl -n shop get configmap/old configmap/changed secret/new -o"
                            + " 'jsonpath={.items[*].data.from}'"))
                    .isEqualTo("backup log " + Base64.getEncoder().encodeToString("log".getBytes(UTF_8)));
            assertThat(plan(cluster, purged, List.of()).objectsToChange()).isEmpty();

            // velero-io/velero#469: the object was created again with other content.
            cluster.runShell("kubectl -n shop patch configmap changed -p 'data: {from: reinstallation}'");
            assertThat(plan(cluster, purged, List.of()).objectsToChange()).isEmpty();
            assertThat(describeOrigins(plan(cluster, purged, List.of(), true)).get("changed"))
                    .startsWith("from the write-ahead log");
        }
    }

    private static Map<String, String> describeOrigins(UndeletePlan plan) {
        return plan.objectsToChange().stream()
                .collect(Collectors.toMap(
                        planned -> planned.object().toString().replaceAll(".*[ /]", ""),
                        planned -> planned.notes().getFirst()));
    }

    private UndeletePlan plan(LocalKubernetes cluster, long purged, List<TimestampedSnapshot> backups)
            throws Exception {
        return plan(cluster, purged, backups, false);
    }

    private UndeletePlan plan(
            LocalKubernetes cluster, long purged, List<TimestampedSnapshot> backups, boolean overwrite)
            throws Exception {
        var selection = new ObjectSelection(
                List.of(ObjectPathArgument.parse("namespaces/shop").orElseThrow()),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of());
        try (var current = SnapshotFile.open(cluster.saveSnapshot());
                var client = connect(cluster);
                var history = new SnapshotHistory(
                        backups,
                        new SnapshotIndexCache(directory.resolve("cache"), AgeDecryptionKeys.NONE),
                        Optional.of(EncryptionConfiguration.parse(ENCRYPTION)),
                        _ -> {})) {
            return new UndeletePlanner(
                            history,
                            client,
                            selection,
                            new UndeleteOptions(false, overwrite, Optional.empty(), false, false, false))
                    .planFromHistory(
                            new InferredHistory(readLogAfter(purged), Optional.of(current.read())), Instant.now());
        }
    }

    private static ApiClient connect(LocalKubernetes cluster) throws IOException {
        return ApiClient.create(
                new Kubeconfig(Optional.of(cluster.kubeconfig()), Optional.empty(), Map.of(), System.err));
    }

    /** Empties the older entries, because etcd itself purges a log only after 320 MB. */
    private WriteAheadLog.Span readLogAfter(long purged) throws IOException {
        var entries = readLog();
        var bytes = new ByteArrayOutputStream();
        var writer = new ReplayLogWriter(bytes, new MemberId(1));
        for (long index = 2; index <= entries.lastIndex(); index++) {
            writer.append(index <= purged ? MemorySegment.NULL : entries.getPayload(index));
        }
        return parseLog(bytes.toByteArray());
    }

    private WriteAheadLog.Span readLog() throws IOException {
        try (var source =
                Files.newInputStream(directory.resolve("default.etcd/member/wal/" + ReplayLogWriter.SEGMENT))) {
            return parseLog(source.readNBytes(8 << 20));
        }
    }

    private static WriteAheadLog.Span parseLog(byte[] bytes) {
        return new WriteAheadLog(List.of(new WriteAheadLog.Segment("first.wal", MemorySegment.ofArray(bytes))))
                .lastSpan();
    }
}
