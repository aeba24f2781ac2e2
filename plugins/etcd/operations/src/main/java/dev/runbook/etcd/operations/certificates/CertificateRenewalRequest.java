package dev.runbook.etcd.operations.certificates;

import dev.runbook.api.step.FactRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Requests the certificates of all hosts, and a renewed certificate for each certificate that is due for renewal.
 * If several steps request certificate renewal, only the first step's settings are used.
 *
 * @param validity the validity period of a renewed certificate
 * @param renewalWindow certificates that expire within this period are due for renewal
 * @param keys the CA private keys on the controller, which are used in addition to the keys on the hosts
 * @param sans DNS names and IP addresses to add to the API servers' certificates
 */
record CertificateRenewalRequest(Duration validity, Duration renewalWindow, List<Path> keys, List<String> sans)
        implements FactRequest.PluginRequest {
    CertificateRenewalRequest {
        keys = List.copyOf(keys);
        sans = sans.stream().distinct().toList();
    }
}
