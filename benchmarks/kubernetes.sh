# shellcheck shell=sh disable=SC2154
# Helpers for benchmarks that run an API server and a controller manager on loopback. They keep their files in $work,
# which must be the current directory, and add their processes to $servers.
PATH=$("$top/fleet/images/get-kubernetes"):$PATH
export KUBECONFIG="$work/kubeconfig"

start_server() {
    "$@" >"$1.log" 2>&1 &
    servers="$servers $!"
}

start_kubernetes() { # API-server-options...
    openssl ecparam -name prime256v1 -genkey -noout -out accounts.key
    token=$(openssl rand -hex 16)
    echo "$token,admin,1,system:masters" >tokens
    {
        kubectl config set-cluster benchmark --server https://127.0.0.1:34443 --certificate-authority "$work/apiserver.crt"
        kubectl config set-credentials admin --token "$token"
        kubectl config set-context benchmark --cluster benchmark --user admin
        kubectl config use-context benchmark
    } >/dev/null
    start_server kube-apiserver --bind-address 127.0.0.1 --secure-port 34443 --cert-dir . --endpoint-reconciler-type none \
        --advertise-address 192.0.2.1 --token-auth-file tokens --service-cluster-ip-range 127.77.0.0/16 \
        --service-account-issuer https://benchmark --service-account-key-file accounts.key --service-account-signing-key-file accounts.key "$@"
    until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 1; done
    start_server kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0
}

# print_objects APPLICATIONS: prints the namespace "shop" with 20 objects for each application.
print_objects() {
    printf 'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n'
    for app in $(seq "$1"); do
        cat <<END
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: app-$app, namespace: shop}}
---
{apiVersion: v1, kind: Service, metadata: {name: app-$app, namespace: shop}, spec: {selector: {app: app-$app}, ports: [{port: 80}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app-$app, namespace: shop}
spec:
  replicas: 0
  selector: {matchLabels: {app: app-$app}}
  template: {metadata: {labels: {app: app-$app}}, spec: {containers: [{name: app, image: "app:1"}]}}
END
        for number in $(seq 17); do
            [ "$number" -le 10 ] && kind=ConfigMap || kind=Secret
            printf -- '---\n{apiVersion: v1, kind: %s, metadata: {name: app-%s-%s, namespace: shop}, data: {value: "%0512d"}}\n' \
                "$kind" "$app" "$number" 0
        done
    done
}

count_objects() {
    kubectl -n shop get serviceaccounts,services,deployments,configmaps,secrets -o name | grep -c /app-
}

delete_namespace() {
    kubectl delete namespace shop --wait=false >/dev/null
    while kubectl get namespace shop >/dev/null 2>&1; do sleep 1; done
}
