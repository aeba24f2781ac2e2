package dev.runbook.etcd.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.LocalEtcd;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class V2KeysTest {
    @Test
    void findsV2KeysOnlyWhileOneExists(@TempDir Path directory) throws Exception {
        try (var etcd = LocalEtcd.start(directory, "data", LocalEtcd.newPeerUrl(), "token", "--enable-v2=true")
                        .awaitReady();
                var http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build();
                var member = new JetcdMemberDialer()
                        .dial(
                                new MemberDialer.MemberEndpoint(
                                        "127.0.0.1",
                                        etcd.clientPort,
                                        new EtcdConnectionConfig("127.0.0.1", etcd.clientPort, Optional.empty()),
                                        Optional.empty()),
                                Optional.empty())) {
            var key = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + etcd.clientPort + "/v2/keys/network"));
            etcd.etcdctl("put", "v3", "value");
            assertThat(member.hasV2Keys()).isFalse();

            http.send(key.PUT(HttpRequest.BodyPublishers.noBody()).build(), HttpResponse.BodyHandlers.discarding());
            assertThat(member.hasV2Keys()).isTrue();

            http.send(key.DELETE().build(), HttpResponse.BodyHandlers.discarding());
            assertThat(member.hasV2Keys()).isFalse();
        }
    }
}
