package dev.runbook.etcd.cluster.simulation;

import dev.runbook.engine.formats.io.Resources;
import java.util.LinkedHashMap;
import java.util.Map;

/** Generates the files of a simulated host, modeled on kubeadm 1.31 and Debian's etcd-server package. */
final class SimulatedFileGenerator {
    private static final String IMAGE_REGISTRY = "registry.k8s.io/";
    private static final String KUBERNETES_VERSION = "v1.31.4";

    private static final String CERTIFICATE = Resources.readText(SimulatedFileGenerator.class, "certificate.pem");
    private static final String CA_CERTIFICATE = Resources.readText(SimulatedFileGenerator.class, "authority.pem");

    private SimulatedFileGenerator() {}

    /**
     * Returns the etcd static pod manifest. The initial cluster lists only the local member on every node, whereas
     * kubeadm does so only on the first node.
     */
    static String renderEtcdManifest(SimulatedHostSpec host, String version) {
        return """
            apiVersion: v1
            kind: Pod
            metadata:
              annotations:
                kubeadm.kubernetes.io/etcd.advertise-client-urls: %7$s
              creationTimestamp: null
              labels:
                component: etcd
                tier: control-plane
              name: etcd
              namespace: kube-system
            spec:
              containers:
              - command:
                - etcd
                - --advertise-client-urls=%7$s
                - --cert-file=/etc/kubernetes/pki/etcd/server.crt
                - --client-cert-auth=true
                - --data-dir=/var/lib/etcd
                - --initial-advertise-peer-urls=%2$s
                - --initial-cluster=%1$s=%2$s
                - --key-file=/etc/kubernetes/pki/etcd/server.key
                - --listen-client-urls=%5$s
                - --listen-metrics-urls=http://127.0.0.1:2381
                - --listen-peer-urls=%6$s
                - --name=%1$s
                - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
                - --peer-client-cert-auth=true
                - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
                - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
                - --snapshot-count=10000
                - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
                image: %3$setcd:%4$s-0
                imagePullPolicy: IfNotPresent
                name: etcd
                volumeMounts:
                - mountPath: /var/lib/etcd
                  name: etcd-data
                - mountPath: /etc/kubernetes/pki/etcd
                  name: etcd-certs
              hostNetwork: true
              priorityClassName: system-node-critical
              volumes:
              - hostPath:
                  path: /etc/kubernetes/pki/etcd
                  type: DirectoryOrCreate
                name: etcd-certs
              - hostPath:
                  path: /var/lib/etcd
                  type: DirectoryOrCreate
                name: etcd-data
            status: {}
            """.formatted(
                        host.name(),
                        host.peerUrl(),
                        IMAGE_REGISTRY,
                        version,
                        host.listenClientUrls(),
                        host.listenPeerUrls(),
                        host.clientUrl());
    }

    static String renderEnvironmentFile(SimulatedHostSpec host, String initialCluster) {
        return """
            ETCD_NAME=%1$s
            ETCD_DATA_DIR=/var/lib/etcd/default
            ETCD_LISTEN_PEER_URLS=%5$s
            ETCD_LISTEN_CLIENT_URLS=%4$s
            ETCD_INITIAL_ADVERTISE_PEER_URLS=%2$s
            ETCD_ADVERTISE_CLIENT_URLS=%6$s
            ETCD_INITIAL_CLUSTER=%3$s
            ETCD_INITIAL_CLUSTER_STATE=new
            ETCD_CERT_FILE=/etc/etcd/pki/server.crt
            ETCD_KEY_FILE=/etc/etcd/pki/server.key
            ETCD_CLIENT_CERT_AUTH=true
            ETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt
            ETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt
            ETCD_PEER_KEY_FILE=/etc/etcd/pki/peer.key
            ETCD_PEER_CLIENT_CERT_AUTH=true
            ETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt
            """.formatted(
                        host.name(),
                        host.peerUrl(),
                        initialCluster,
                        host.listenClientUrls(),
                        host.listenPeerUrls(),
                        host.clientUrl());
    }

    /** Returns the properties of etcd.service as {@code systemctl show} prints them. */
    static Map<String, String> etcdUnitProperties() {
        return Map.of(
                "FragmentPath", "/lib/systemd/system/etcd.service",
                "ExecStart",
                        "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd ; ignore_errors=no ; start_time=[n/a] ;"
                                + " stop_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }",
                "EnvironmentFiles", "/etc/default/etcd (ignore_errors=yes)",
                "User", "etcd");
    }

    /** Returns the control plane manifests by pod name. */
    static Map<String, String> renderControlPlaneManifests(SimulatedHostSpec host, String etcdServers) {
        var manifests = new LinkedHashMap<String, String>();
        manifests.put(
                "kube-apiserver", renderPodManifest("kube-apiserver", """
                    - --advertise-address=%1$s
                    - --client-ca-file=/etc/kubernetes/pki/ca.crt
                    - --etcd-servers=%2$s
                    - --kubelet-client-certificate=/etc/kubernetes/pki/apiserver-kubelet-client.crt
                    - --kubelet-client-key=/etc/kubernetes/pki/apiserver-kubelet-client.key
                    - --secure-port=6443
                    """.formatted(host.address(), etcdServers)));
        manifests.put(
                "kube-controller-manager", renderPodManifest("kube-controller-manager", "- --leader-elect=true\n"));
        manifests.put("kube-scheduler", renderPodManifest("kube-scheduler", "- --leader-elect=true\n"));
        return manifests;
    }

    private static String renderPodManifest(String name, String flags) {
        return """
            apiVersion: v1
            kind: Pod
            metadata:
              labels:
                component: %1$s
                tier: control-plane
              name: %1$s
              namespace: kube-system
            spec:
              containers:
              - command:
                - %1$s
            %2$s    image: %3$s%1$s:%4$s
                name: %1$s
              hostNetwork: true
              priorityClassName: system-node-critical
            """.formatted(name, flags.indent(4), IMAGE_REGISTRY, KUBERNETES_VERSION);
    }

    /** Returns a self-signed placeholder certificate that is valid for 100 years. */
    static String selectPlaceholderCertificate(String path) {
        return path.matches(".*ca\\.\\w+") ? CA_CERTIFICATE : CERTIFICATE;
    }
}
