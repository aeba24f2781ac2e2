# shellcheck shell=sh
# Helpers for benchmarks that start a test cluster and time commands while a client writes.
top=$(cd "$(dirname "$0")/.." && pwd)
runbook=${RUNBOOK:-$top/runbook}
baseline=${BASELINE:+$(realpath -m "$BASELINE")}
work=$(mktemp -d "${TMPDIR:-/var/tmp}/runbook-benchmark.XXXXXX")
export PYTHONDONTWRITEBYTECODE=1 RUNBOOK_STATE="$work/state" TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1
writer='' running='' servers='' title_suffix='' builds="${baseline:+baseline }current"
trap 'kill -9 $writer $servers 2>/dev/null || :; kill $running 2>/dev/null || :; wait; rm -r "$work"' EXIT
trap 'exit 130' INT TERM

# Exits unless the prerequisites of every test cluster and the given ones are met. benchmarks/require lists the names.
require() { # prerequisite...
    "$top/benchmarks/require" root docker flock nsenter zstd "$runbook" ${baseline:+"$baseline"} "$@"
}

# Lets each launcher build its checkout. A launcher holds the lock until it has created the startup cache.
prepare_builds() {
    for launcher in "$runbook" ${baseline:+"$baseline"}; do
        "$launcher" --version
        lock=$(dirname "$launcher")/src/target/lock
        [ ! -f "$lock" ] || flock "$lock" true
    done
}

# for_each_build COMMAND...: runs a command. If BASELINE is the launcher of another build, also runs the command with that
# build as $runbook. The order alternates, because the first run can warm a cache or leave writes for the second.
for_each_build() {
    current=$runbook
    for build in $builds; do
        # The other build may have another format for its journals.
        [ "$build" = current ] || runbook=$baseline RUNBOOK_STATE=$work/baseline-state title_suffix=' (baseline)'
        "$@"
        runbook=$current RUNBOOK_STATE=$work/state title_suffix=''
    done
    [ -z "$baseline" ] || builds="${builds#* } ${builds% *}"
}

# take_turns ROUNDS FUNCTION...: calls every function in each round. Each round starts with the next function.
take_turns() {
    for _ in $(seq "$1"); do
        rounds_given=$1
        shift
        for turn; do "$turn"; done
        turn=$1
        shift
        set -- "$rounds_given" "$@" "$turn"
    done
}

# Sets $members to the NAME=ADDRESS of each node, and writes $work/ssh_config for the scripts that runbook is compared with.
prepare_ssh() {
    # shellcheck disable=SC2034 # read by the scripts that source this file
    members=$(sed -n 's/^  \([^ ]*\) (\([0-9.]*\)).*/\1=\2/p' "$work/fleet")
    printf 'User root\nIdentityFile %s\nUserKnownHostsFile %s\n' "$fleet/id_ed25519" "$fleet/known_hosts" >"$work/ssh_config"
}

# start_fleet ARGUMENT...: runs TestClusterMain, and sets $fleet (the test cluster's directory), $nodes (container IDs) and $addresses.
start_fleet() {
    prepare_builds
    : >"$work/fleet"
    "$(cat "$top/src/target/jdk")/bin/java" -cp "$top/src/target/lib/*:$top/demo/target/lib/*" dev.runbook.fleet.TestClusterMain "$@" </dev/null >"$work/fleet" 2>&1 &
    running=$!
    until fleet=$(sed -n 's/^directory: //p' "$work/fleet" | grep .); do
        kill -0 "$running" || { cat "$work/fleet"; exit 1; }
        sleep 1
    done
    nodes=$(sed -n 's/.*, container //p' "$work/fleet")
    # shellcheck disable=SC2086 # word splitting is intended
    addresses=$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' $nodes)
    # Install zstd, as on most servers. The test hosts have only gzip, which needs four times the CPU time for a transfer.
    for node in $nodes; do docker cp "$(command -v zstd)" "$node:/usr/bin/"; done
}

# run_on NUMBER SCRIPT: runs a script as root on a node. In the script, `ctl` runs etcdctl against the local member.
run_on() {
    docker exec "$(echo "$nodes" | sed -n "$1p")" sh -euc 'ctl() {
        etcdctl --command-timeout 30m --cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/pki/healthcheck-client.crt \
            --key /etc/etcd/pki/healthcheck-client.key --endpoints https://127.0.0.1:2379 "$@"
    }; '"$2"
}

raise_quota() { # bytes
    for node in 1 2 3; do
        run_on $node "echo ETCD_QUOTA_BACKEND_BYTES=$1 >>/etc/default/etcd; systemctl restart etcd"
    done
}

# mount_xfs SIZE: gives each member its own XFS file system in a sparse file, with room for four databases of that size.
mount_xfs() {
    for node in $nodes; do
        truncate -s "$((1000 + $(numfmt --from=si "$1") / 250000))M" "$work/$node.xfs"
        mkfs.xfs -q "$work/$node.xfs"
        device=$(losetup --find --show --direct-io=on "$work/$node.xfs")
        docker exec "$node" sh -ec 'systemctl stop etcd; mv /var/lib/etcd /var/lib/etcd.before; mkdir /var/lib/etcd'
        nsenter -m -p -t "$(docker inspect -f '{{.State.Pid}}' "$node")" sh -ec "mknod /dev/data b 7 ${device#/dev/loop}; mount -o discard /dev/data /var/lib/etcd"
        # The kernel defers the detach until the node is removed.
        losetup --detach "$device"
        docker exec "$node" sh -ec 'cp -a /var/lib/etcd.before/. /var/lib/etcd; systemctl start etcd'
    done
}

apply() { # runbook options...
    name=$1
    shift
    "$runbook" apply "$name" -i "$fleet/inventory.yml" --known-hosts "$fleet/known_hosts" -y --timings "$@"
}

# Creates the pod "probe" as soon as the API server of the first node accepts it, and waits until the pod is scheduled.
schedule_pod() {
    # shellcheck disable=SC2016 # the script is expanded on the host
    run_on 1 'sed -n "s/.*client-[a-z]*-data: //p" /etc/kubernetes/admin.conf | while read -r data; do echo "$data" | base64 -d; done >/root/admin.pem
        api() { path=$1; shift; curl -fsk -m 2 --cert /root/admin.pem "$@" "https://127.0.0.1:6443/api/v1/namespaces/default/$path"; }
        pod="{metadata: {name: probe}, spec: {containers: [{name: probe, image: absent, imagePullPolicy: Never}]}}"
        until api pods -o /dev/null -H "Content-Type: application/yaml" --data-binary "$(printf -- "---\n%s" "$pod")"; do sleep 0.25; done
        until api pods/probe | grep -q "\"nodeName\""; do sleep 0.25; done'
}

# Removes the data that successful runs have retained on the hosts.
clean_runs() {
    "$runbook" runs | awk '$2 == "succeeded" { print $1 }' | xargs -r "$runbook" runs clean --older-than 0s --known-hosts "$fleet/known_hosts" -y >/dev/null
}

# Creates $work/age.key and $work/signing.key, and sets $recipient to the public age key.
create_backup_keys() {
    age-keygen -o "$work/age.key" 2>/dev/null
    # shellcheck disable=SC2034 # read by the scripts that source this file
    recipient=$(age-keygen -y "$work/age.key")
    ssh-keygen -q -t ed25519 -N '' -f "$work/signing.key"
}

begin_writes() { # writes-per-second
    # Run the writer in a node's network namespace, so that it cannot reach anything after the test cluster is removed.
    # shellcheck disable=SC2086 # word splitting is intended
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

# time_command TITLE COMMAND...: prints the duration of a command, and sets $elapsed to its milliseconds. If RUNBOOK_LOG is
# set, appends the output to that file.
time_command() {
    title=$1$title_suffix started=$(date +%s%3N) status=0
    shift
    "$@" >"$work/output" 2>&1 || status=$?
    elapsed=$(($(date +%s%3N) - started))
    echo "== $title: $elapsed ms" | cat "$work/output" - >>"${RUNBOOK_LOG:-/dev/null}"
    [ $status = 0 ] || tail -n 40 "$work/output"
    echo "== $title: $elapsed ms"
    return $status
}
