package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.transport.ConnectionFailedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionFailureTest {
    @ParameterizedTest
    @CsvSource({
        "Connection timed out, true",
        "No route to host, true",
        "Host key verification failed., false",
        "channel 0: open failed: administratively prohibited, false"
    })
    void takesHostForDownOnlyIfNoServerHasAnswered(String reason, boolean mayBeDown) {
        assertThat(SshConnector.classifyFailure("cp1: ", reason, "") instanceof ConnectionFailedException)
                .isEqualTo(mayBeDown);
    }
}
