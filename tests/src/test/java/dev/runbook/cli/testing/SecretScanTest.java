package dev.runbook.cli.testing;

import dev.runbook.fleet.Poller;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SecretScanTest {
    @Test
    void findsSecretAtEndOfLongArgumentsAfterExec() throws IOException {
        var secret = UUID.randomUUID().toString();
        var builder = new ProcessBuilder("sh", "-c", "sleep 0.5; exec sh -c 'read -r line' \"$TEXT\"");
        builder.environment().put("TEXT", "x".repeat(20_000) + secret);
        var process = builder.start();
        try (var scan = new SecretScan(List.of(secret))) {
            Poller.pollUntil(
                    "the scan to find the secret",
                    Duration.ofMinutes(2),
                    () -> scan.leakLocations().contains("arguments of " + process.pid()) ? "" : "no leak was found");
        } finally {
            process.destroyForcibly();
        }
    }
}
