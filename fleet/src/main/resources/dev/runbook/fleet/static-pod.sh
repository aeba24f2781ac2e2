#!/bin/sh
# Usage: static-pod.sh configure KIND, before the first boot
#        static-pod.sh start KIND ADDRESS
# Runs one etcd member under a kubelet that has no API server. KIND is a constant of RuntimeKind.java.
set -eu
kind=$2
socket=/run/containerd/containerd.sock
endpoint=$socket
case $kind in
    PODMAN) endpoint=/var/run/crio/crio.sock ;;
    CONTAINERD_2) socket=/run/own/containerd.sock endpoint=/run/own/containerd.sock ;;
esac

configure() {
    mkdir -p /etc/systemd/system/kubelet.service.d
    cat >/etc/systemd/system/kubelet.service.d/20-standalone.conf <<END
[Unit]
ConditionPathExists=/etc/kubernetes/manifests/etcd.yaml
[Service]
Environment=KUBELET_KUBECONFIG_ARGS=
END
    cat >/var/lib/kubelet/config.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://$endpoint
staticPodPath: /etc/kubernetes/manifests
fileCheckFrequency: 1s
authentication: {webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
enableServer: false
cgroupDriver: cgroupfs
oomScoreAdj: 0
maxOpenFiles: 20000
failSwapOn: false
makeIPTablesUtilChains: false
evictionHard: {nodefs.available: 0%, nodefs.inodesFree: 0%, imagefs.available: 0%}
imageGCHighThresholdPercent: 100
END
    printf '[grpc]\n  address = "%s"\n' "$socket" >>/etc/containerd/config.toml
    case $kind in
        PODMAN) configure_crio_stand_in ;;
        CONTAINERD_2) rm /usr/bin/crictl ;;
    esac
}

# CRI-O is not packaged. containerd serves its endpoint, and only crictl sees those containers. Like the ctr of Docker,
# the ctr on the PATH has neither the containers nor the images of the kubelet. podman shares the images, as with CRI-O.
configure_crio_stand_in() {
    echo "L /run/crio/crio.sock - - - - $socket" >/etc/tmpfiles.d/crio.conf
    cat >/usr/local/bin/ctr <<'END'
#!/bin/sh
for word; do
    shift
    [ "$word" != k8s.io ] || word=moby
    set -- "$@" "$word"
done
exec /usr/bin/ctr "$@"
END
    printf '#!/bin/sh\nPATH=/usr/bin exec /usr/local/lib/fleet/crictl "$@"\n' >/usr/local/bin/crictl
    chmod 0755 /usr/local/bin/ctr /usr/local/bin/crictl
    # A container lacks CAP_SYS_RESOURCE, and cannot raise these limits.
    cat >/etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
default_sysctls = []
keyring = false
END
}

run_ctr() {
    /usr/bin/ctr --address "$socket" -n k8s.io "$@"
}

start() { # address
    systemctl start containerd
    image=$(run_ctr images ls -q | grep /etcd:)
    digest=$(run_ctr images ls "name==$image" | grep -o 'sha256:[0-9a-f]*')
    if [ "$kind" = PODMAN ]; then
        run_ctr images export - "$image" | podman load -q
        digest=$(podman image inspect --format '{{.Digest}}' "$image")
    fi
    # After a pull by digest, containerd has the image under that name only.
    written=$image@$digest stored=${image%:*}@$digest
    [ "$kind" != CONTAINERD_2 ] || written=etcd@$digest stored=docker.io/library/etcd@$digest
    run_ctr images tag "$image" "$stored"
    run_ctr images rm "$image"
    cat >/root/kubeadm.yaml <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $1}
nodeRegistration: {criSocket: "unix://$endpoint"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
encryptionAlgorithm: ECDSA-P256
etcd: {local: {imageTag: "${image##*:}"}}
END
    for certificate in ca server peer healthcheck-client; do
        kubeadm init phase certs "etcd-$certificate" --config /root/kubeadm.yaml
    done
    kubeadm init phase etcd local --config /root/kubeadm.yaml
    # With the long interval, the latest writes stay in the log only, as they do for 100 ms on any member.
    sed -i -e "s|image: .*|image: $written|" -e 's|^\( *\)- --snapshot-count.*|&\n\1- --backend-batch-interval=1h|' \
        /etc/kubernetes/manifests/etcd.yaml
    systemctl restart kubelet
}

case $1 in
    configure) configure ;;
    start) start "$3" ;;
esac
