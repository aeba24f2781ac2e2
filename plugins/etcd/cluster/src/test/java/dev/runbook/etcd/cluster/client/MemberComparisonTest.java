package dev.runbook.etcd.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.LocalEtcd;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Separate etcd servers stand for members, because members of one cluster cannot be made to diverge on request. */
class MemberComparisonTest {
    @ParameterizedTest
    @ValueSource(ints = {5, 150})
    void tellsLostWritesFromLagAfterCompaction(int writes, @TempDir Path directory) throws Exception {
        try (var full = start(directory, "full");
                var lacking = start(directory, "lacking")) {
            MemberComparison.Opener opener = name -> {
                int port = (name.equals("c") ? lacking : full).clientPort;
                var access = new EtcdConnectionConfig("127.0.0.1", port, Optional.empty());
                return new JetcdMemberDialer()
                        .dial(
                                new MemberDialer.MemberEndpoint("127.0.0.1", port, access, Optional.empty()),
                                Optional.empty());
            };
            var names = List.of("a", "b", "c");
            repeat(full, "put", writes);
            full.etcdctl("compact", Integer.toString(writes));

            assertThat(MemberComparison.compare(names, opener).hasDiverged()).isFalse();

            // The deletion of a missing key takes a log entry, but no revision.
            repeat(lacking, "deleterange", writes);
            var comparison = MemberComparison.compare(names, opener);

            assertThat(comparison.hasDiverged()).isTrue();
            assertThat(comparison.findMajority(3)).containsExactly("a", "b");
        }
    }

    private static LocalEtcd start(Path directory, String name) throws Exception {
        return LocalEtcd.start(directory, name, LocalEtcd.newPeerUrl(), "token").awaitReady();
    }

    private static void repeat(LocalEtcd member, String operation, int times) throws Exception {
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + member.clientPort + "/v3/kv/" + operation))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"a2V5\"}"))
                .build();
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (int count = 0; count < times; count++) {
                assertThat(client.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode())
                        .isEqualTo(200);
            }
        }
    }
}
