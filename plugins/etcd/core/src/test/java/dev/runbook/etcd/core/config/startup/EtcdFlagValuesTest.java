package dev.runbook.etcd.core.config.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdFlagValuesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        snapshot-count                              | 10000                    | many
        experimental-watch-progress-notify-interval | 1m30s                    | 5
        auto-compaction-retention                   | 8                        | 1d
        heartbeat-interval                          | 200                      | 201
        election-timeout                            | 50000                    | 50001
        log-level                                   | warn                     | verbose
        tls-min-version                             | TLS1.3                   | TLS1.1
        cipher-suites                               | TLS_AES_128_GCM_SHA256   | TLS_AES_128
        listen-peer-urls                            | http://[::1]:2380        | http://etcd1:2380
        listen-peer-urls                            | http://0.0.0.0:2380      | https://0.0.0.0:2380
        listen-client-urls                          | http://localhost:2379    | http://etcd1:2379
        listen-metrics-urls                         | http://127.0.0.1:2381    | http://etcd1:2381
        """)
    void objectsOnlyToValueThatEtcdRejects(String flag, String accepted, String rejected) {
        assertThat(EtcdFlagValues.findObjections(Map.of(flag, accepted), false)).isEmpty();
        assertThat(EtcdFlagValues.findObjections(Map.of(flag, rejected), false))
                .extracting(EtcdFlagValues.Objection::flag)
                .containsExactly(flag);
    }

    @Test
    void objectsToCipherSuitesIfOnlyTls13IsEnabled() {
        var flags = Map.of("tls-min-version", "TLS1.3", "cipher-suites", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");

        assertThat(EtcdFlagValues.findObjections(flags, false))
                .extracting(EtcdFlagValues.Objection::flag)
                .containsExactly("cipher-suites");
    }

    @Test
    void acceptsNumbersOfConfigurationFile() {
        var flags = Map.of("quota-backend-bytes", "8e9", "grpc-keepalive-timeout", "20000000000", "logger", "");

        assertThat(EtcdFlagValues.findObjections(flags, true)).isEmpty();
    }
}
