#!/bin/sh
# Functions that break, check and repair a kubeadm test host. BreakableCluster appends the commands that call them.
set -eu
saved=/run/fleet-saved
bundles=/run/containerd/io.containerd.runtime.v2.task/k8s.io

list_configuration() {
    find /etc/kubernetes /etc/containerd /etc/default /etc/hosts /usr/lib/systemd/system/kubelet.service* \
        /var/lib/kubelet/pki "$@"
    find /var/lib/kubelet -maxdepth 1 \( -name '*.yaml' -o -name '*.env' \) "$@"
}

save_configuration() {
    rm -rf "$saved"
    mkdir -m 0700 "$saved"
    list_configuration -print >"$saved/paths"
    list_configuration ! -type d >"$saved/files"
    xargs cp -a --parents -t "$saved" <"$saved/files"
    sed -n 's/^ *client-.*-data: //p' /etc/kubernetes/admin.conf | base64 -d >"$saved/admin.pem"
}

# Writes files in place, because running containers have some of them mounted.
restore_configuration() {
    runtime=start
    cmp -s "$saved/etc/containerd/config.toml" /etc/containerd/config.toml || runtime=restart
    list_configuration -print | grep -Fvx -f "$saved/paths" | xargs rm -rf
    while read -r file; do
        cmp -s "$saved$file" "$file" || cp -P --preserve=mode,timestamps "$saved$file" "$file"
    done <"$saved/files"
    rm -rf /var/lib/etcd-new
    systemctl unmask --quiet kubelet containerd
    systemctl reset-failed
    systemctl "$runtime" containerd
}

# kill_pods COMPONENT...
# A graceful shutdown of an API server can take 30 s.
kill_pods() {
    for component; do
        grep -ls "\"io.kubernetes.cri.sandbox-name\":\"$component-" "$bundles"/*/config.json | while read -r spec; do
            # A failing container may exit by itself at any moment.
            kill -s KILL "$(cat "${spec%/*}/init.pid")" || :
        done
    done
}

# A scheduler that has started without an API server waits up to a minute between its attempts to connect.
kill_waiting_scheduler() {
    request_local https://127.0.0.1:10259/readyz || kill_pods kube-scheduler
}

# A new kubelet process reads the manifests at once, and has no restart back-off.
start_kubelet() {
    [ "$(systemctl show --value -p NeedDaemonReload kubelet)" = no ] || systemctl daemon-reload
    systemctl start kubelet
}

# has_failed COMPONENT
# Succeeds if the kubelet has exited, or has failed to start the component.
has_failed() {
    systemctl is-active --quiet kubelet || return 0
    journalctl -q -o cat "_SYSTEMD_INVOCATION_ID=$(systemctl show --value -p InvocationID kubelet)" |
        grep -Eq "Error syncing pod.*kube-system/$1-|Could not process manifest"
}

# The requests use the saved credentials, because a test may have damaged the host's own.
request_api() {
    curl -sS --max-time 3 --fail-with-body --cacert "$saved/etc/kubernetes/pki/ca.crt" --cert "$saved/admin.pem" "$@"
}

request_etcd() {
    pki=$saved/etc/kubernetes/pki/etcd
    curl -sS --max-time 3 --fail --cacert "$pki/ca.crt" --cert "$pki/healthcheck-client.crt" \
        --key "$pki/healthcheck-client.key" "$@"
}

kube() {
    kubectl --kubeconfig "$saved/etc/kubernetes/admin.conf" --server https://127.0.0.1:6443 --tls-server-name kubernetes \
        --cache-dir "$saved/cache" --request-timeout 15s "$@"
}

request_local() {
    curl -sS --max-time 3 --fail --insecure "$1"
}

# require NAME COMMAND...
require() {
    name=$1
    shift
    error=$("$@" 2>&1 >/dev/null) || {
        echo "$name is not healthy: $error" | head -n 1
        exit 1
    }
}

# check_components ADDRESS
check_components() {
    require containerd systemctl is-active containerd
    require kubelet request_local http://127.0.0.1:10248/healthz
    require etcd request_local http://127.0.0.1:2381/readyz
    require kube-apiserver request_api --connect-to "::$1:" https://api.example:6443/readyz
    require kube-scheduler request_local https://127.0.0.1:10259/readyz
    require kube-controller-manager request_local https://127.0.0.1:10257/healthz
    require etcd request_etcd "https://$1:2379/health"
}

# sign CA DAYS OPTION...
sign() {
    ca=$1 days=$2
    shift 2
    openssl x509 -CA "$ca.crt" -CAkey "$ca.key" -set_serial 7 -days "$days" "$@"
}

# find_issuer CERTIFICATE-FILE
find_issuer() {
    for ca in /etc/kubernetes/pki/ca /etc/kubernetes/pki/etcd/ca /etc/kubernetes/pki/front-proxy-ca; do
        if openssl verify -CAfile "$ca.crt" "$1" >/dev/null 2>&1; then echo "$ca"; fi
    done
}

# create_foreign_ca CERTIFICATE-FILE
# Creates a CA with the same name as the certificate's issuer, as another kubeadm cluster has, and prints its path.
create_foreign_ca() {
    issuer=$(openssl x509 -in "$1" -noout -issuer -nameopt compat)
    openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj "${issuer#issuer=}" \
        -keyout "$saved/foreign.key" -out "$saved/foreign.crt" 2>/dev/null
    echo "$saved/foreign"
}

# reissue expired|foreign|misnamed FILE
# Replaces the certificate in a PEM file or a kubeconfig, and keeps the key.
reissue() {
    old=$saved/old.crt
    case $2 in
    *.conf) sed -n 's/.*client-certificate-data: //p' "$2" | base64 -d >"$old" ;;
    *) cat "$2" >"$old" ;;
    esac
    echo 'subjectAltName=DNS:other.example,IP:192.0.2.1' >"$saved/names"
    case $1 in
    expired) new=$(sign "$(find_issuer "$old")" 0 -in "$old") ;;
    foreign) new=$(sign "$(create_foreign_ca "$old")" 365 -in "$old") ;;
    misnamed) new=$(sign "$(find_issuer "$old")" 365 -extfile "$saved/names" -in "$old") ;;
    esac
    case $2 in
    *.conf) sed -i "s#\(client-certificate-data: \).*#\1$(echo "$new" | base64 -w0)#" "$2" ;;
    *) { echo "$new" && sed -n '/BEGIN.*KEY/,/END.*KEY/p' "$old"; } >"$2" ;;
    esac
}
