#!/bin/sh
# Runs on the host. Makes etcd purge the log file that holds every write so far.
set -eu
cd /var/lib/etcd/default/member
export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_COMMAND_TIMEOUT=2m ETCDCTL_CACERT=/etc/etcd/pki/ca.crt
export ETCDCTL_CERT=/etc/etcd/pki/healthcheck-client.crt ETCDCTL_KEY=/etc/etcd/pki/healthcheck-client.key
first=$(ls wal/*.wal)

# etcd logs these transactions, but stores nothing, because their condition is false.
filler=$(head -c 1000000 /dev/zero | base64 -w0)
while [ "$(ls wal/*.wal)" = "$first" ]; do
    printf 'mod("filler") = "1"\n\nput filler %s\n\n\n' "$filler" | etcdctl txn >/dev/null
done

# A file is purged once a Raft snapshot covers it. etcd looks for such files when it starts, and then every 30 s.
printf 'ETCD_MAX_WALS=1\nETCD_SNAPSHOT_COUNT=1\n' >>/etc/default/etcd
systemctl restart etcd
for _ in 1 2 3 4; do etcdctl del filler >/dev/null; done
until ls snap/*.snap >/dev/null 2>&1; do sleep 0.2; done
sed -i /ETCD_SNAPSHOT_COUNT/d /etc/default/etcd
systemctl restart etcd
while [ -e "$first" ]; do sleep 0.2; done
