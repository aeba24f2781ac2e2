package dev.runbook.etcd.backup.store.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoreContractTest;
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

/** Runs the store contract tests against S3-compatible servers other than AWS. */
@ParameterizedClass
@EnumSource(S3Server.Implementation.class)
@Tag("slow")
class S3StoreTest extends StoreContractTest {
    @TempDir
    static Path directory;

    private static final Map<S3Server.Implementation, S3Server> STARTED = new EnumMap<>(S3Server.Implementation.class);

    private final S3Server server;

    S3StoreTest(S3Server.Implementation implementation) throws IOException {
        if (!STARTED.containsKey(implementation)) {
            STARTED.put(implementation, S3Server.start(implementation, directory));
        }
        server = Objects.requireNonNull(STARTED.get(implementation));
    }

    @AfterAll
    static void stop() {
        STARTED.values().forEach(S3Server::close);
        STARTED.clear();
    }

    @Override
    protected BackupStore open() throws BackupStoreException {
        return S3Store.open(server.url("prod-" + UUID.randomUUID()));
    }

    @Test
    void reportsMissingBucketBeforeUpload() throws Exception {
        try (var store = S3Store.open(server.url("prod").replace("backups", "no-such-bucket"))) {
            assertThat(failureKindOf(() -> store.create("one").close())).isEqualTo(FailureKind.MISSING);
            assertThat(failureKindOf(() -> store.list(""))).isEqualTo(FailureKind.MISSING);
        }
    }

    @Test
    void servesObjectAtPresignedUrl() throws Exception {
        try (var store = open();
                var upload = store.create("folder/one")) {
            upload.outputStream().write(new byte[] {1, 2, 3});
            upload.publish();
            var address = URI.create(store.presign("folder/one").orElseThrow().url());
            try (var bytes = address.toURL().openStream()) {
                assertThat(bytes.readAllBytes()).containsExactly(1, 2, 3);
            }
        }
    }

    @Test
    void choosesPartSizesThatAllowMaximumObjectSize() {
        var first = S3RequestSettings.DEFAULTS.partSize();
        var total = 0L;
        for (var number = 1; number <= 10_000; number++) {
            assertThat(S3MultipartUpload.computePartSize(first, number)).isBetween(first, Integer.MAX_VALUE);
            total += S3MultipartUpload.computePartSize(first, number);
        }
        assertThat(total).isGreaterThanOrEqualTo(5L << 40);
    }
}
