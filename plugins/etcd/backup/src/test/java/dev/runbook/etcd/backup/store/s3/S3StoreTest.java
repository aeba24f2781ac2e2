package dev.runbook.etcd.backup.store.s3;

import dev.runbook.LocalS3;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the contract against a server that has conditional writes, and one that ignores them. */
@ParameterizedClass
@EnumSource(names = {"MINIO", "RCLONE"})
@Tag("slow")
class S3StoreTest extends S3ContractTest {
    S3StoreTest(LocalS3.Product product) throws IOException {
        super(product);
    }
}
