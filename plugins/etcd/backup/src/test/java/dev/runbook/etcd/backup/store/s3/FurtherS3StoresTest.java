package dev.runbook.etcd.backup.store.s3;

import dev.runbook.LocalS3;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the contract against the servers that only conda-forge provides. */
@ParameterizedClass
@EnumSource(names = {"GARAGE", "SEAWEEDFS"})
@Tag("thorough")
class FurtherS3StoresTest extends S3ContractTest {
    FurtherS3StoresTest(LocalS3.Product product) throws IOException {
        super(product);
    }
}
