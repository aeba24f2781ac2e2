package dev.runbook.step;

import dev.runbook.facts.CertificateFile;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Certificates that a step wants signed.
 *
 * @param life of a renewed one
 * @param within those are due that expire so soon
 * @param keys of authorities on this machine, beside those that hosts have
 */
public record Renewal(Duration life, Duration within, List<Path> keys) {
    public Renewal {
        keys = List.copyOf(keys);
    }

    public boolean isDue(CertificateFile certificate, Instant now) {
        // A kubelet replaces these itself, as long as it has a valid one.
        boolean rotated = certificate.path().matches(".*/kubelet-(client|server)-[0-9-]+\\.pem");
        return !certificate.authority() && certificate.notAfter().isBefore(rotated ? now : now.plus(within));
    }
}
