package dev.runbook.store.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.store.Store;
import dev.runbook.store.StoreContractTest;
import dev.runbook.store.StoreFailure;
import dev.runbook.store.StoreFailure.Kind;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** On servers that are not AWS. */
@ParameterizedClass
@EnumSource(S3Server.Maker.class)
@Tag("slow")
class S3StoreTest extends StoreContractTest {
    @TempDir
    static Path folder;

    private static final Map<S3Server.Maker, S3Server> STARTED = new EnumMap<>(S3Server.Maker.class);

    private final S3Server server;

    S3StoreTest(S3Server.Maker maker) throws IOException {
        if (!STARTED.containsKey(maker)) {
            STARTED.put(maker, S3Server.start(maker, folder));
        }
        server = Objects.requireNonNull(STARTED.get(maker));
    }

    @AfterAll
    static void stop() {
        STARTED.values().forEach(S3Server::close);
        STARTED.clear();
    }

    @Override
    protected Store open() throws StoreFailure {
        return S3Store.open(server.url("prod-" + UUID.randomUUID()));
    }

    @Test
    void aBucketThatIsNotThereIsReportedBeforeAnythingIsSent() throws Exception {
        try (var store = S3Store.open(server.url("prod").replace("backups", "no-such-bucket"))) {
            assertThat(kind(() -> store.create("one").close())).isEqualTo(Kind.MISSING);
            assertThat(kind(() -> store.list(""))).isEqualTo(Kind.MISSING);
        }
    }

    @Test
    void othersReadAnObjectAtItsSignedAddress() throws Exception {
        try (var store = open();
                var upload = store.create("folder/one")) {
            upload.bytes().write(new byte[] {1, 2, 3});
            upload.publish();
            var address = URI.create(store.address("folder/one").orElseThrow().url());
            try (var bytes = address.toURL().openStream()) {
                assertThat(bytes.readAllBytes()).containsExactly(1, 2, 3);
            }
        }
    }

    @Test
    void partsSufficeForTheLargestObject() {
        var first = S3Limits.usual().part();
        var total = 0L;
        for (var number = 1; number <= 10_000; number++) {
            assertThat(S3Parts.size(first, number)).isBetween(first, Integer.MAX_VALUE);
            total += S3Parts.size(first, number);
        }
        assertThat(total).isGreaterThanOrEqualTo(5L << 40);
    }
}
