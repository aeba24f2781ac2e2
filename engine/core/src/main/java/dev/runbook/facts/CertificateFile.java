package dev.runbook.facts;

import dev.runbook.model.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A certificate in a file on a host. The file may be a kubeconfig, and may also hold a private key.
 *
 * @param path with all symbolic links resolved
 * @param names DNS names and IP addresses among its subject alternative names
 * @param written the text in the file: PEM, or base64 of PEM in a kubeconfig
 * @param mountedBy containers of static pods, other than those of the control plane, that mount the file
 * @param renewal the text that replaces {@code written}; empty if the certificate is not due, or its CA's key is not available
 */
public record CertificateFile(
        String host,
        String path,
        Role role,
        String subject,
        String issuer,
        List<String> names,
        Instant notAfter,
        boolean authority,
        String written,
        List<String> mountedBy,
        Optional<String> renewal) {
    /** Who reads a certificate, which determines how it is renewed and what has to restart. */
    public enum Role {
        /** Read by etcd, a control plane component or the kubelet of such a host, or part of a kubeconfig that kubeadm issued. */
        CONTROL_PLANE,
        /** The client certificate of a worker's kubelet. */
        KUBELET_CLIENT,
        /** A serving certificate that the cluster's CA issued to a kubelet. */
        KUBELET_SERVING,
        /** The serving certificate that a kubelet generated for itself, followed by a CA certificate whose key the kubelet discarded. */
        KUBELET_SELF_SIGNED,
        /** A copy of a kubeconfig of the control plane, such as {@code ~/.kube/config}. */
        KUBECONFIG_COPY,
        /** Any other credential that the cluster's CA signed. It is reported but never renewed, because its owner is unknown. */
        UNMANAGED
    }

    public CertificateFile {
        names = List.copyOf(names);
        mountedBy = List.copyOf(mountedBy);
    }

    public CertificateFile renewedBy(Optional<String> text) {
        return new CertificateFile(
                host, path, role, subject, issuer, names, notAfter, authority, written, mountedBy, text);
    }

    /** Returns whether this is the certificate that an API server presents to its clients. */
    public boolean isApiServerCertificate() {
        return role == Role.CONTROL_PLANE
                && !authority
                && (path.endsWith("/apiserver.crt") || names.contains("kubernetes.default.svc"));
    }

    /** Returns whether the run replaces this certificate, and it has expired. */
    public boolean isRenewedAfterExpiry(Instant now) {
        return renewal.isPresent() && notAfter.isBefore(now);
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
