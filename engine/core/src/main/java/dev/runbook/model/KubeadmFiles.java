package dev.runbook.model;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The files of a stacked kubeadm host of which a host with another name and address is made. */
public final class KubeadmFiles {
    public static final String FOLDER = "/etc/kubernetes";
    public static final String PKI = FOLDER + "/pki";
    public static final String MANIFESTS = FOLDER + "/manifests";
    public static final String API_SERVER = MANIFESTS + "/kube-apiserver.yaml";
    public static final String ADMIN = FOLDER + "/admin.conf";
    public static final String KUBELET = "/var/lib/kubelet/config.yaml";

    /** Grants the API server's kubelet client certificate access to kubelets. Only {@code kubeadm init} and {@code upgrade} create it. */
    public static final String KUBELET_CLIENT_BINDING = "kubeadm:apiserver-kubelet-client";

    /** The same on every host of a control plane. */
    public static final List<String> AUTHORITIES =
            in(PKI, "ca.crt ca.key front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key sa.key sa.pub");

    /** What kubeadm issues for each host. */
    public static final List<String> ISSUED = Stream.concat(
                    in(
                                    PKI,
                                    "apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-client"
                                            + " etcd/server etcd/peer etcd/healthcheck-client")
                            .stream()
                            .flatMap(pair -> Stream.of(pair + ".crt", pair + ".key")),
                    in(FOLDER, "admin.conf controller-manager.conf scheduler.conf kubelet.conf").stream())
            .toList();

    /** Issued too, from 1.29 on. */
    public static final String SUPER_ADMIN = FOLDER + "/super-admin.conf";

    /** Without one of these no other host can be made. */
    public static final List<String> NEEDED = Stream.of(
                    AUTHORITIES,
                    in(PKI, "apiserver.crt etcd/server.crt"),
                    in(MANIFESTS, "etcd.yaml kube-apiserver.yaml kube-controller-manager.yaml kube-scheduler.yaml"),
                    List.of(KUBELET))
            .flatMap(List::stream)
            .toList();

    private static final String TAKES = "its files make no host with another name or address, which takes ";

    private KubeadmFiles() {}

    private static List<String> in(String folder, String names) {
        return Stream.of(names.split(" ")).map(name -> folder + "/" + name).toList();
    }

    /** Which files a host lacks, as a clause. */
    public static Optional<String> lack(Collection<String> paths) {
        return Optional.of(NEEDED.stream().filter(path -> !paths.contains(path)).toList())
                .filter(lacking -> !lacking.isEmpty())
                .map(lacking -> TAKES + String.join(", ", lacking));
    }

    /** Why no other host can be made of one with these files and this manifest of its API server, as a clause. */
    public static Optional<String> obstacle(Collection<String> paths, String apiServer) {
        boolean usual = apiServer.contains("--tls-cert-file=" + PKI + "/apiserver.crt")
                && apiServer.matches("(?s).*--advertise-address=\\d+\\..*");
        return lack(paths)
                .or(() -> usual
                        ? Optional.empty()
                        : Optional.of(
                                TAKES + "an API server with kubeadm's certificate and an IPv4 --advertise-address"));
    }
}
