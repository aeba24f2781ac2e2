package dev.runbook.etcd.core.config.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackendQuotaTest {
    @ParameterizedTest
    @ValueSource(strings = {"176", "+176", "1_76", "0xb0", "0XB0", "+0x_b0", "0260", "0o260", "0O260", "0b1011_0000"})
    void parsesEveryGoIntegerSyntax(String flag) {
        assertThat(BackendQuota.parseQuotaBytes(Optional.of(flag))).hasValue(176);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "00", "0x0"})
    void usesDefaultForZero(String flag) {
        assertThat(BackendQuota.parseQuotaBytes(Optional.of(flag))).hasValue(2L << 30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "-0x10", "-010", "089", "0b2", "0x", "0o", "0x+1", "8GB", "", "0x8000000000000000"})
    void returnsEmptyForNegativeOrInvalidValue(String flag) {
        assertThat(BackendQuota.parseQuotaBytes(Optional.of(flag))).isEmpty();
    }
}
