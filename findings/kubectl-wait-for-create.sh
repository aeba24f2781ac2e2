#!/usr/bin/env bash
# `kubectl wait --for create` does not wait if more than one of the named objects is missing.
#
# Versions: Kubernetes 1.34.3 and etcd 3.4.16, from conda-forge.
# Observed, for a command that names two ConfigMaps:
# - If both are missing, it ignores --timeout and exits at once with status 1, and prints for each object:
#   Error from server (NotFound): configmaps "first" not found
# - If only one is missing, it waits until that object is created, and exits with status 0.
# Impact: a script that waits for controllers to create objects again after a restore works while they are fast, and
# fails when they are slow. Use one command for each object.
set -euo pipefail
[ -n "${BOUNDED:-}" ] || BOUNDED=1 exec timeout 600 bash "$0"
work=$(mktemp -d)
cd "$work"
trap 'kill -KILL $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

micromamba create -q -y -p "$work/root" -c conda-forge kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16
export PATH=$work/root/bin:$PATH KUBECONFIG=$work/kubeconfig
port=$((RANDOM % 10000 + 20000)) token=$(openssl rand -hex 16)
member=http://127.0.0.1:$((port + 1))
openssl ecparam -name prime256v1 -genkey -noout -out accounts.key
echo "$token,admin,1,system:masters" >tokens
etcd --listen-client-urls "$member" --advertise-client-urls "$member" --listen-peer-urls "http://127.0.0.1:$((port + 2))" >etcd.log 2>&1 &
kube-apiserver --etcd-servers "$member" --secure-port "$port" --bind-address 127.0.0.1 --advertise-address 192.0.2.1 --cert-dir . \
	--token-auth-file tokens --service-account-issuer https://test --service-account-key-file accounts.key \
	--service-account-signing-key-file accounts.key >api.log 2>&1 &
api() { kubectl --server "https://127.0.0.1:$port" --certificate-authority apiserver.crt --token "$token" --cache-dir cache "$@"; }
until api get --raw /readyz >/dev/null 2>&1; do sleep 1; done

api create namespace shop
await_both() { api -n shop wait --for create configmap/first configmap/second --timeout 2m; }
SECONDS=0
if await_both 2>output; then exit 1; fi
echo "It failed after $SECONDS s."
[ "$SECONDS" -lt 30 ]
grep '"first" not found' output
grep '"second" not found' output

api -n shop create configmap first
{ sleep 10 && api -n shop create configmap second; } &
await_both
echo "Reproduced."
