package dev.runbook.etcd.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests finding API server leases. If several Kubernetes clusters share one etcd, each has its own lease prefix, and a
 * restore affects all of the clusters.
 */
class ApiServerLeasesTest {
    private static List<String> findApiServers(Stream<String> keys) throws EtcdClientException {
        var store = new TreeSet<ByteString>(
                Comparator.comparing(key -> key, ByteString.unsignedLexicographicalComparator()));
        keys.map(ByteString::copyFromUtf8).forEach(store::add);
        return new ApiServerLeases(request -> read(store, request)).findAddresses();
    }

    private static RangeResponse read(NavigableSet<ByteString> store, RangeRequest request) {
        var response = RangeResponse.newBuilder();
        store.subSet(request.getKey(), request.getRangeEnd()).stream()
                .limit(request.getLimit())
                .forEach(key -> response.addKvs(KeyValue.newBuilder().setKey(key)));
        return response.build();
    }

    @Test
    void findsApiServerLeasesUnderEveryKeyPrefix() throws EtcdClientException {
        assertThat(findApiServers(Stream.of(
                        "/cluster1/configmaps/default/a",
                        "/cluster1/masterleases/192.0.2.11",
                        "/other",
                        "/registry/configmaps/default/a",
                        "/registry/masterleases/192.0.2.12",
                        "/tenants/blue/masterleases/192.0.2.13",
                        "/tenants/blue/pods/default/p")))
                .containsExactlyInAnyOrder("192.0.2.11", "192.0.2.12", "192.0.2.13");
    }

    @Test
    void findsApiServerLeasesWithoutScanningNonKubernetesKeys() throws EtcdClientException {
        var others = IntStream.range(0, 100_000).mapToObj(number -> "/zz" + number);
        assertThat(findApiServers(Stream.concat(Stream.of("/registry/masterleases/192.0.2.12"), others)))
                .containsExactly("192.0.2.12");
    }
}
