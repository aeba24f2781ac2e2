package dev.runbook.etcd.backup.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.LocalS3;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoreContractTest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the store contract tests against a real S3 server. */
abstract class S3ContractTest extends StoreContractTest {
    @TempDir
    static Path directory;

    private static final Map<LocalS3.Product, LocalS3> STARTED = new EnumMap<>(LocalS3.Product.class);

    private final LocalS3.Product product;
    private final LocalS3 server;
    private final String prefix = "prod-" + UUID.randomUUID();

    S3ContractTest(LocalS3.Product product) throws IOException {
        if (!STARTED.containsKey(product)) {
            STARTED.put(product, LocalS3.start(product, directory.resolve(product.name())));
        }
        this.product = product;
        server = Objects.requireNonNull(STARTED.get(product));
    }

    @AfterAll
    static void stop() {
        STARTED.values().forEach(LocalS3::close);
        STARTED.clear();
    }

    @Override
    protected BackupStore open() throws BackupStoreException {
        return S3Store.open(server.url(prefix), server.environment());
    }

    @Test
    void reportsMissingBucketBeforeUpload() throws Exception {
        try (var store = S3Store.open(server.url("prod").replace("backups", "no-such-bucket"), server.environment())) {
            assertThat(failureKindOf(() -> store.create("one").close())).isEqualTo(FailureKind.MISSING);
            assertThat(failureKindOf(() -> store.list(""))).isEqualTo(FailureKind.MISSING);
        }
    }

    @Test
    void blamesCredentialsForWrongKey() throws Exception {
        for (var variable : server.environment().keySet()) {
            var variables = new HashMap<>(server.environment());
            variables.put(variable, "mistyped-secret");
            try (var store = S3Store.open(server.url(prefix), variables)) {
                var failure = catchThrowableOfType(
                        BackupStoreException.class, () -> store.create("one").close());
                assertThat(failure.hint()).startsWith("check the credentials");
                assertThat(failure).hasMessageNotContaining("mistyped");
            }
        }
    }

    /** Only SeaweedFS encrypts without further configuration. */
    @Test
    void storesNothingWithoutRequestedEncryption() throws Exception {
        try (var store = S3Store.open(server.url(prefix) + "&sse=AES256", server.environment())) {
            for (int size : List.of(1, 17 << 20)) {
                if (product == LocalS3.Product.SEAWEEDFS) {
                    store.put("size-" + size, new byte[size]);
                } else {
                    var failure =
                            catchThrowableOfType(BackupStoreException.class, () -> store.put("one", new byte[size]));
                    assertThat(failure.hint()).contains("remove sse");
                    assertThat(store.list("")).isEmpty();
                }
            }
        }
    }

    @Test
    void servesObjectAtPresignedUrl() throws Exception {
        try (var store = open()) {
            store.put("folder/one", new byte[] {1, 2, 3});
            var address = URI.create(store.presign("folder/one").orElseThrow().url());
            try (var bytes = address.toURL().openStream()) {
                assertThat(bytes.readAllBytes()).containsExactly(1, 2, 3);
            }
        }
    }
}
