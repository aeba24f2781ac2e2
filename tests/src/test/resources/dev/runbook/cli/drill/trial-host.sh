# shellcheck shell=sh disable=SC2154 # TrialHost.java sets address
# The functions that the scripts of a TrialHost.Case may call on the host.

pki=/etc/kubernetes/pki
endpoint=https://127.0.0.1:2379

api() { # path curl-option...
    url=https://$address:6443$1
    shift
    curl -sS -m 30 --fail-with-body --cacert $pki/ca.crt --cert $pki/admin.pem -H 'Content-Type: application/json' "$url" "$@"
}

# Retries, because a new CustomResourceDefinition takes a moment to be served.
create() { # path json
    api "$1" -d "$2" --retry 5 --retry-all-errors >/root/created || { cat /root/created >&2; return 1; }
}

# Runs etcdctl on the real member, or on the copy between open_copy and save_copy.
ctl() {
    etcdctl --cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/pki/healthcheck-client.crt \
        --key /etc/etcd/pki/healthcheck-client.key --command-timeout 30s --endpoints "$endpoint" "$@"
}

# Stores standard input as the value of a key.
put() { ctl put -- "$1" >/dev/null; }

# Prints the exact value of a key.
get() { ctl get --print-value-only -- "$1" | head -c -1; }

# etcdctl has no command that raises an alarm. The gateway takes the member's ID in decimal.
raise_no_space_alarm() {
    member=$(ctl member list -w fields | sed -n 's/^"ID" : //p')
    curl -sS --fail-with-body --cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/pki/healthcheck-client.crt \
        --key /etc/etcd/pki/healthcheck-client.key "$endpoint/v3/maintenance/alarm" \
        -d "{\"action\": \"ACTIVATE\", \"memberID\": \"$member\", \"alarm\": \"NOSPACE\"}"
}

install_unit() {
    cat >/etc/systemd/system/kube-apiserver.service <<END
[Service]
TimeoutStopSec=1
Environment=GOGC=400 GOMAXPROCS=1
EnvironmentFile=/etc/kubernetes/flags
ExecStart=/usr/local/bin/kube-apiserver --advertise-address=$address --authorization-mode=Node,RBAC \\
  --etcd-servers=$endpoint --etcd-cafile=/etc/etcd/pki/ca.crt \\
  --etcd-certfile=/etc/etcd/pki/healthcheck-client.crt --etcd-keyfile=/etc/etcd/pki/healthcheck-client.key \\
  --client-ca-file=$pki/ca.crt --tls-cert-file=$pki/apiserver.pem --tls-private-key-file=$pki/apiserver.pem \\
  --kubelet-client-certificate=$pki/admin.pem --kubelet-client-key=$pki/admin.pem \\
  --service-account-issuer=https://example --service-account-key-file=$pki/apiserver.pem \\
  --service-account-signing-key-file=$pki/apiserver.pem --service-cluster-ip-range=10.96.0.0/16 \$FLAGS
END
    systemctl daemon-reload
}

erase_cluster() {
    systemctl stop kube-apiserver
    ! systemctl is-active -q second-etcd || systemctl stop second-etcd
    ctl del --prefix / >/dev/null
}

start_api_server() {
    systemctl reset-failed
    systemctl start kube-apiserver
    until api /readyz >/dev/null 2>&1; do
        systemctl is-active -q kube-apiserver || { journalctl -u kube-apiserver -n 5 >&2; return 1; }
        sleep 0.5
    done
}

start_etcd() { # unit port data-directory
    systemd-run -q --collect --unit="$1" etcd --data-dir "$3" --unsafe-no-fsync --max-request-bytes 10000000 \
        --listen-peer-urls "http://127.0.0.1:$(($2 + 1))" --heartbeat-interval 10 --election-timeout 100 \
        --listen-client-urls "http://127.0.0.1:$2" --advertise-client-urls "http://127.0.0.1:$2"
    until curl -sf "http://127.0.0.1:$2/health" >/dev/null; do sleep 0.2; done
}

count_members() {
    if systemctl is-active -q second-etcd; then echo 2; else echo 1; fi
}

# The copy keeps the name and the peer URL of the real member, so that a restore accepts its snapshot.
open_copy() {
    ! systemctl is-active -q copy || systemctl stop copy
    rm -rf /root/copy /root/copy.db
    ctl snapshot save /root/copy.db >/dev/null 2>&1
    etcdutl snapshot restore /root/copy.db --data-dir /root/copy --initial-cluster "default=https://$address:2380" \
        --initial-advertise-peer-urls "https://$address:2380" >/dev/null 2>&1
    start_etcd copy 12379 /root/copy
    endpoint=http://127.0.0.1:12379
}

save_copy() {
    ctl snapshot save /root/copy.db >/dev/null 2>&1
    systemctl stop copy
}

# Prints the files that a trial could have changed. The others change with every login, run or write to the member.
list_files() {
    find / /run /tmp -xdev \( -path /var/lib/etcd -o -path /var/lib/runbook -o -path /var/log/journal -o -path /run/log \
        -o -path /run/systemd -o -path /run/motd.dynamic -o -path /run/user \) -prune -o ! -type d -printf '%p %s %T@\n' -o -print | sort -u
}
