# shellcheck shell=sh
# For benchmarks on a fleet: starts one, and times commands beside a client that writes. Needs fleet/setup, and Debian's python3-h2.
top=$(cd "$(dirname "$0")/.." && pwd)
runbook=${RUNBOOK:-$top/runbook}
work=$(mktemp -d "${TMPDIR:-/var/tmp}/runbook-benchmark.XXXXXX")
export RUNBOOK_STATE="$work/state" TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1
writer='' running=''
trap 'kill -9 $writer 2>/dev/null || :; kill $running 2>/dev/null || :; wait; rm -r "$work"' EXIT
trap 'exit 130' INT TERM

# start_fleet ARGUMENTS of FleetMain: sets fleet (its folder), nodes (containers) and addresses.
start_fleet() {
    "$runbook" --version
    : >"$work/fleet"
    "$(cat "$top/src/target/jdk")/bin/java" -cp "$top/src/target/lib/*:$top/demo/target/lib/*" dev.runbook.fleet.FleetMain "$@" </dev/null >"$work/fleet" 2>&1 &
    running=$!
    until fleet=$(sed -n 's/^directory: //p' "$work/fleet" | grep .); do
        kill -0 "$running" || { cat "$work/fleet"; exit 1; }
        sleep 1
    done
    nodes=$(sed -n 's/.*, container //p' "$work/fleet")
    # shellcheck disable=SC2086 # a list of words
    addresses=$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' $nodes)
    # As on most servers. The fleet has gzip alone, with which a transfer takes four times the processor time.
    for node in $nodes; do docker cp "$(command -v zstd)" "$node:/usr/bin/"; done
}

# on NUMBER SCRIPT: as root on a node, where `ctl` is etcdctl with its member, if that runs under systemd.
on() {
    docker exec "$(echo "$nodes" | sed -n "$1p")" sh -euc 'ctl() {
        etcdctl --command-timeout 30m --cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/pki/healthcheck-client.crt \
            --key /etc/etcd/pki/healthcheck-client.key --endpoints https://127.0.0.1:2379 "$@"
    }; '"$2"
}

raise_quota() { # bytes
    for node in 1 2 3; do
        on $node "echo ETCD_QUOTA_BACKEND_BYTES=$1 >>/etc/default/etcd; systemctl restart etcd"
    done
}

apply() { # runbook options...
    name=$1
    shift
    "$runbook" apply "$name" -i "$fleet/inventory.yml" --known-hosts "$fleet/known_hosts" -y --timings "$@"
}

begin_writes() { # a second
    # In a node's network, which leads nowhere once the fleet is removed.
    # shellcheck disable=SC2086 # a list of words
    nsenter -n -t "$(docker inspect -f '{{.State.Pid}}' "$(echo "$nodes" | head -n 1)")" \
        "$top/benchmarks/writer.py" "$fleet/etcd-ca.crt" "$fleet/etcd-client.crt" "$fleet/etcd-client.key" "$1" $addresses &
    writer=$!
    sleep 3
}

end_writes() {
    kill "$writer"
    wait "$writer"
    writer=''
}

# timed TITLE COMMAND...: with RUNBOOK_LOG, all that the command prints goes there too.
timed() {
    title=$1 began=$(date +%s%3N) status=0
    shift
    "$@" >"$work/said" 2>&1 || status=$?
    echo "== $title: $(($(date +%s%3N) - began)) ms" | cat "$work/said" - >>"${RUNBOOK_LOG:-/dev/null}"
    [ $status = 0 ] || tail -n 40 "$work/said"
    echo "== $title: $(($(date +%s%3N) - began)) ms"
    return $status
}
