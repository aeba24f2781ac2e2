package dev.runbook.etcd.cluster.components;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.local.FakeCommandsTestBase;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class KubeconfigServerQueryTest extends FakeCommandsTestBase {

    @Test
    void readsEveryServerAndNoCredentials() throws Exception {
        var file = Files.writeString(directory.resolve("scheduler.conf"), """
            clusters:
            - cluster:
                server: https://192.0.2.1:6443
            - cluster:
                server: https://admin:secret@api.example:6443
            users:
            - user:
                token: secret
            """);

        var results = node.query(
                List.of(new KubeconfigServerQuery(file.toString()), new KubeconfigServerQuery(file + ".missing")),
                TIMEOUT);

        assertThat(results)
                .containsExactly(
                        new HostQueryResult.TextResult("https://192.0.2.1:6443\nhttps://api.example:6443\n"),
                        new HostQueryResult.NotFoundResult());
    }
}
