package dev.runbook.etcd.cluster.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.core.client.KeyEntry;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that comparing a running cluster with a snapshot reads only the cluster's keys. Values are read only for pods
 * that may be mirror pods.
 */
class LiveDiffTest {
    private static final TreeMap<String, String> LIVE_KEYS = new TreeMap<>(Map.of(
            "/registry/minions/cp3", "node",
            "/registry/pods/kube-system/etcd-cp3", "{..kubernetes.io/config.mirror..}",
            "/registry/pods/shop/debug-cp3", "{}",
            "/registry/pods/shop/web-0", "not read"));

    @SuppressWarnings("unchecked")
    private static Object handleReaderCall(String method, Object[] arguments) {
        return switch (method) {
            case "visitKeys" -> {
                LIVE_KEYS
                        .keySet()
                        .forEach(key -> ((Consumer<KeyEntry>) arguments[2])
                                .accept(new KeyEntry(
                                        ByteString.copyFrom(key, UTF_8), ByteString.EMPTY, 900_000, 900_000, 1, 0)));
                yield 900_000L;
            }
            case "listKeys" ->
                LIVE_KEYS.keySet().stream()
                        .filter(key -> key.startsWith((String) arguments[0]))
                        .toList();
            case "readValue" -> {
                assertThat(arguments[0]).isNotEqualTo("/registry/pods/shop/web-0");
                yield Optional.ofNullable(LIVE_KEYS.get((String) arguments[0])).map(text -> text.getBytes(UTF_8));
            }
            case "close" -> Optional.empty();
            default -> throw new UnsupportedOperationException(method);
        };
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void distinguishesMirrorPodsFromOtherDeletedPods(@TempDir Path directory) throws Exception {
        var facts = SampleFacts.stacked();
        var node = proxy(Node.class, (_, _, _) -> (MemberConnector) _ -> proxy(
                EtcdMemberClient.class,
                (_, method, callArguments) -> handleReaderCall(method.getName(), callArguments)));
        var nodes = new LinkedHashMap<String, Node>();
        facts.hosts().keySet().forEach(host -> nodes.put(host, node));

        try (var file = SnapshotFile.open(SampleSnapshots.writeTo("etcd-3.5.16-mixed", directory))) {
            var read = new LongAdder();
            var before = KeyspaceView.openAtLatestRevision(file);
            assertThat(SnapshotClusterComparator.compareSnapshotWithCluster(
                            new NodeSet(nodes), facts, before, read, _ -> {}))
                    .isInstanceOfSatisfying(
                            SnapshotClusterComparator.ComparisonResult.SuccessfulComparison.class,
                            compared -> assertThat(compared.mirrorPods())
                                    .containsExactly("/registry/pods/kube-system/etcd-cp3"));
            assertThat(read.sum()).isPositive();
        }
    }
}
