package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.core.client.PemCertificates;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A certificate in a file on a host. The file may be a kubeconfig, and may also hold a private key.
 *
 * @param path the file path with all symbolic links resolved
 * @param names the DNS names and IP addresses among the subject alternative names
 * @param written the certificate as it appears in the file, which is PEM, or base64-encoded PEM in a kubeconfig
 * @param mountedBy the containers that mount the file, in static pods outside the control plane
 * @param renewal the text that replaces {@code written}, or empty if renewal is not due or the CA's key is unavailable
 */
public record CertificateFile(
        String host,
        String path,
        CertificateRole role,
        String subject,
        String issuer,
        List<String> names,
        Instant notAfter,
        boolean authority,
        String written,
        List<String> mountedBy,
        Optional<String> renewal) {
    /** The purpose of a certificate, which determines how it is renewed and which components must restart. */
    public enum CertificateRole {
        /**
         * A certificate that etcd, a control plane component or the kubelet uses on a control plane host. Includes the
         * certificates in kubeconfig files issued by kubeadm.
         */
        CONTROL_PLANE,
        /** The client certificate of a worker's kubelet. */
        KUBELET_CLIENT,
        /** A serving certificate that the cluster's CA issued to a kubelet. */
        KUBELET_SERVING,
        /**
         * A self-signed serving certificate that a kubelet generated. The file also contains the generated CA
         * certificate, whose private key the kubelet has discarded.
         */
        KUBELET_SELF_SIGNED,
        /** A certificate in a copy of a control plane kubeconfig, such as {@code ~/.kube/config}. */
        KUBECONFIG_COPY,
        /** A certificate from the cluster's CA whose owner is unknown. It is reported but not renewed. */
        UNMANAGED
    }

    public CertificateFile {
        names = List.copyOf(names);
        mountedBy = List.copyOf(mountedBy);
    }

    public CertificateFile withRenewal(Optional<String> text) {
        return new CertificateFile(
                host, path, role, subject, issuer, names, notAfter, authority, written, mountedBy, text);
    }

    /** Returns whether this certificate is the one that an API server presents to its clients. */
    public boolean isApiServerCertificate() {
        return role == CertificateRole.CONTROL_PLANE
                && !authority
                && (path.endsWith("/apiserver.crt") || names.contains("kubernetes.default.svc"));
    }

    /** Returns whether this certificate is written as PEM, and has a {@link PemCertificates#fingerprint}. */
    public boolean hasFingerprint(String fingerprint) {
        var parsed = PemCertificates.parseValid(written);
        return !parsed.certificates().isEmpty() && parsed.fingerprint().equals(fingerprint);
    }

    /** Returns whether this certificate has expired and will be renewed by the run. */
    public boolean isExpiredAndWillBeRenewed(Instant now) {
        return renewal.isPresent() && notAfter.isBefore(now);
    }

    /** Returns the error for a CA certificate that has expired. */
    public Problem createExpiredCaProblem() {
        return Problem.onCommandLine(
                "ca-expires",
                "the certificate authority " + subject + " expired at " + notAfter
                        + ", which invalidates all certificates that it has signed",
                SuggestedCommand.of("doctor").withInventory().inBackticks()
                        + " prints the commands that sign the CA's certificate again");
    }

    /** Returns the error that reports the expiry of this CA certificate. Renewing leaf certificates does not help. */
    public Problem createCaExpiryProblem() {
        return Problem.onCommandLine(
                "ca-expires",
                "the certificate authority " + subject + " expires at " + notAfter
                        + ", which invalidates all certificates that it has signed",
                "first distribute a new CA to every node, kubeconfig and pod, which requires two restarts of each"
                        + " component. See \"Manual Rotation of CA Certificates\" in the Kubernetes documentation");
    }
}
