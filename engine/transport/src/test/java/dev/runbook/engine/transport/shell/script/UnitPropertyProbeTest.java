package dev.runbook.engine.transport.shell.script;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitPropertyProbeTest {
    /** systemctl prints a property with several values on several lines, and repeats its name on each line. */
    @ParameterizedTest
    @CsvSource({"/run/first, 0", "/etc/second.env, 0", "/etc/second, 1"})
    void findsUnitPropertyValueOnAnyOutputLine(String value, int status) throws Exception {
        var script = """
            . src/main/resources/dev/runbook/engine/transport/shell/script/probes.sh
            systemctl() { printf 'EnvironmentFiles=%s (ignore_errors=no)\\n' /run/first /etc/second.env; }
            rb_has_unit_property etcd.service EnvironmentFiles "$1" >/dev/null
            """;
        assertThat(new ProcessBuilder("sh", "-euc", script, "sh", value).start().waitFor())
                .isEqualTo(status);
    }
}
