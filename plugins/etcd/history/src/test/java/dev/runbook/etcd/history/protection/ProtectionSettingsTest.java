package dev.runbook.etcd.history.protection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.caller.UsageException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtectionSettingsTest {
    /** A repeated {@code protect} checks which backups would expire unless the service prunes as before. */
    @ParameterizedTest
    @CsvSource({
        "store=s3://bucket/prod/, true",
        "backup_interval=1h,      true",
        "keep_log=168h,           true",
        "store=s3://other/prod,   false",
        "keep_daily=3,            false",
        "keep_weekly=1,           false",
        "keep_log=1d,             false"
    })
    void prunesAsBeforeOnlyWithSameStoreAndRetention(String change, boolean isSame) throws UsageException {
        var installed = ProtectionSettings.DEFAULTS.withAssignment("store=s3://bucket/prod");

        assertThat(installed.withAssignment(change).prunesLike(installed)).isEqualTo(isSame);
    }
}
