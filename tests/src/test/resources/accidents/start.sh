#!/bin/sh
# Runs on the host. Starts an API server, and writes the two kubeconfig files that kubeadm would write.
set -eu
address=$1
mkdir -p /etc/kubernetes/pki
cd /etc/kubernetes/pki
for user in admin super-admin; do
    cat >"../$user.conf" <<END
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
clusters: [{name: test, cluster: {server: "https://$address:6443", certificate-authority-data: $(base64 -w0 ca.crt)}}]
users: [{name: test, user: {client-certificate-data: $(base64 -w0 $user.crt), client-key-data: $(base64 -w0 $user.key)}}]
END
done
cat >../encryption.yml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: [secrets], providers: [aescbc: {keys: [{name: test, secret: "$(head -c 32 /dev/urandom | base64)"}]}]}]
END
# Only the test compacts and renews a Lease. Services have loopback addresses, so that a call of a webhook fails at once.
cat >/etc/systemd/system/kube-apiserver.service <<END
[Service]
Restart=on-failure
Environment=GOGC=300 GOMAXPROCS=1
ExecStart=/usr/local/bin/kube-apiserver --advertise-address=$address --authorization-mode=RBAC \
    --etcd-servers=https://127.0.0.1:2379 --etcd-cafile=/etc/etcd/pki/ca.crt \
    --etcd-certfile=/etc/etcd/pki/healthcheck-client.crt --etcd-keyfile=/etc/etcd/pki/healthcheck-client.key \
    --client-ca-file=$PWD/ca.crt --tls-cert-file=$PWD/apiserver.crt --tls-private-key-file=$PWD/apiserver.key \
    --service-account-issuer=https://example --service-account-key-file=$PWD/apiserver.crt \
    --service-account-signing-key-file=$PWD/apiserver.key --encryption-provider-config=/etc/kubernetes/encryption.yml \
    --etcd-compaction-interval=0 --feature-gates=APIServerIdentity=false \
    --service-cluster-ip-range=127.77.0.0/16 --endpoint-reconciler-type=none
END
systemctl daemon-reload
systemctl start kube-apiserver
