package dev.runbook.etcd.cluster.facts;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A certificate that the control plane uses on a host.
 *
 * @param names the DNS names and IP addresses among the subject alternative names, or empty if they were not read
 */
public record CertificateFacts(String path, String subject, Instant notAfter, Optional<List<String>> names) {
    public CertificateFacts {
        names = names.map(List::copyOf);
    }
}
