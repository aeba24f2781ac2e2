package dev.runbook.facts;

import dev.runbook.model.Problem;
import java.time.Instant;
import java.util.Optional;

/**
 * A certificate in a file of a host, which may be a kubeconfig, or hold a private key too.
 *
 * @param path with every symbolic link in it followed
 * @param written as it stands in the file: PEM, or in a kubeconfig that in base64
 * @param renewal the same certificate for a later time; empty where none is due, or its authority's key is not at hand
 */
public record CertificateFile(
        String host,
        String path,
        String subject,
        String issuer,
        Instant notAfter,
        boolean authority,
        String written,
        Optional<String> renewal) {
    public CertificateFile renewedBy(Optional<String> text) {
        return new CertificateFile(host, path, subject, issuer, notAfter, authority, written, text);
    }

    /** What the end of an authority means, which no renewal postpones. */
    public Problem endOfAuthority() {
        return Problem.ofCall(
                "authority-expires",
                "the authority " + subject + " expires at " + notAfter + ", and with it all that it has signed",
                "a new one has to reach every node, kubeconfig and pod first, with two restarts of each: see \"Manual"
                        + " Rotation of CA Certificates\" in the documentation of Kubernetes");
    }
}
