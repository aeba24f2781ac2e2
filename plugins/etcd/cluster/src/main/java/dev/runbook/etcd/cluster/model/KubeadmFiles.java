package dev.runbook.etcd.cluster.model;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The kubeadm files that are needed to create a new stacked etcd control plane host from an existing host. */
public final class KubeadmFiles {
    public static final String DIRECTORY = "/etc/kubernetes";
    public static final String PKI = DIRECTORY + "/pki";
    public static final String MANIFESTS = DIRECTORY + "/manifests";
    public static final String API_SERVER = MANIFESTS + "/kube-apiserver.yaml";
    public static final String ADMIN = DIRECTORY + "/admin.conf";
    public static final String KUBELET = "/var/lib/kubelet/config.yaml";

    /**
     * The ClusterRoleBinding that lets the API server access kubelets. Only {@code kubeadm init} and {@code kubeadm
     * upgrade} create it.
     */
    public static final String KUBELET_CLIENT_BINDING = "kubeadm:apiserver-kubelet-client";

    /** The CA and service account key files, which are identical on all control plane hosts. */
    public static final List<String> CA_FILES = resolveNamesInDirectory(
            PKI, "ca.crt ca.key front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key sa.key sa.pub");

    /** The certificates, keys and kubeconfigs that kubeadm issues for each host. */
    public static final List<String> PER_HOST_CREDENTIALS = Stream.concat(
                    resolveNamesInDirectory(
                                    PKI,
                                    "apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-client"
                                            + " etcd/server etcd/peer etcd/healthcheck-client")
                            .stream()
                            .flatMap(pair -> Stream.of(pair + ".crt", pair + ".key")),
                    resolveNamesInDirectory(DIRECTORY, "admin.conf controller-manager.conf scheduler.conf kubelet.conf")
                            .stream())
            .toList();

    /** The path of super-admin.conf, a kubeconfig that kubeadm has generated since Kubernetes 1.29. */
    public static final String SUPER_ADMIN = DIRECTORY + "/super-admin.conf";

    /** The kubeadm files that are required to create another control plane host. */
    public static final List<String> REQUIRED_FILES = Stream.of(
                    CA_FILES,
                    resolveNamesInDirectory(PKI, "apiserver.crt etcd/server.crt"),
                    resolveNamesInDirectory(
                            MANIFESTS,
                            "etcd.yaml kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml"),
                    List.of(KUBELET))
            .flatMap(List::stream)
            .toList();

    private static final String MESSAGE_PREFIX =
            "the backed-up files are not sufficient to set up a host with a different name or address. Such a host"
                    + " requires ";

    private KubeadmFiles() {}

    private static List<String> resolveNamesInDirectory(String directory, String names) {
        return Stream.of(names.split(" ")).map(name -> directory + "/" + name).toList();
    }

    /** Returns a message that lists the required kubeadm files that are missing, or empty if none are missing. */
    public static Optional<String> describeMissingFiles(Collection<String> paths) {
        return Optional.of(REQUIRED_FILES.stream()
                        .filter(path -> !paths.contains(path))
                        .toList())
                .filter(missing -> !missing.isEmpty())
                .map(missing -> MESSAGE_PREFIX + String.join(", ", missing));
    }

    /**
     * Explains why a control plane host cannot serve as a template for a new host, based on its files and API server
     * manifest. Returns empty if the host is suitable.
     */
    public static Optional<String> findReasonHostCannotBeTemplate(Collection<String> paths, String apiServer) {
        boolean isStandard = apiServer.contains("--tls-cert-file=" + PKI + "/apiserver.crt")
                && apiServer.matches("(?s).*--advertise-address=\\d+\\..*");
        return describeMissingFiles(paths)
                .or(() -> isStandard
                        ? Optional.empty()
                        : Optional.of(MESSAGE_PREFIX
                                + "an API server that uses the kubeadm certificate and an IPv4 --advertise-address"));
    }
}
