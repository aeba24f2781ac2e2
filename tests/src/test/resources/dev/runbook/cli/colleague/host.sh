#!/bin/sh
# Usage: host.sh FUNCTION [ARGUMENT...]
# Acts on a test host without the program under test. etcd runs under systemd, or in a static pod of kubeadm.
set -eu
home=${0%/*}
PATH=$PATH:$home/bin
manifests=/etc/kubernetes/manifests
hold=/etc/systemd/system/etcd.service.d

is_kubeadm() {
    [ -d $manifests ]
}

if is_kubeadm; then
    data=/var/lib/etcd owner=root
else
    data=/var/lib/etcd/default owner=etcd
fi

# install_files MEMBERS: saves the configuration, and starts the watcher. MEMBERS is the value of --initial-cluster.
install_files() {
    echo "$1" >"$home/members"
    if is_kubeadm; then
        cp -a $manifests "$home/manifests"
        mkdir "$home/bin"
        cp "/proc/$(pgrep -n -x etcd)/root/usr/local/bin/"etcd* "$home/bin"
        # kubeadm has no token that would give the same IDs again, so this token differs from etcd's default too.
        echo original >"$home/token"
    else
        cp -p /etc/default/etcd "$home/configuration"
        sed -n 's/^ETCD_INITIAL_CLUSTER_TOKEN=//p' /etc/default/etcd >"$home/token"
    fi
    # In a container, root may not read the descriptors of another user's process.
    printf '%s\n' '[Service]' "User=$owner" "ExecStart=/bin/sh $0 watch_member" \
        "StandardOutput=append:$home/watcher.log" '[Install]' WantedBy=multi-user.target \
        >/etc/systemd/system/member-watcher.service
    systemctl enable -q --now member-watcher
}

uninstall_files() {
    systemctl disable -q --now member-watcher
    rm -r /etc/systemd/system/member-watcher.service "$home"
}

# Ends the control plane, and removes everything that a run or the colleague has left.
erase_host() {
    # The shell of a killed controller may still be executing its last actions.
    pkill -KILL -f 'rb_[n]once' || :
    if is_kubeadm; then
        systemctl stop kubelet
        pkill -KILL -x 'etcd|kube-apiserver|kube-controller|kube-scheduler' || :
        rm -rf /etc/kubernetes/runbook-*
        find $manifests -mindepth 1 -delete
        cp -p "$home/manifests/"* $manifests
    else
        systemctl kill -s KILL etcd 2>/dev/null || :
        systemctl stop etcd
        rm -rf /etc/runbook-* /etc/default/.runbook-* $hold
        cp -p "$home/configuration" /etc/default/etcd
        systemctl daemon-reload
    fi
    await_exit
    rm -rf /var/lib/runbook/* $data $data.*
    restore_snapshot "$(cat "$home/members")" "$(cat "$home/token")"
    : >"$home/watcher.log"
}

await_exit() {
    while pgrep -x etcd >/dev/null; do
        sleep 0.1
    done
}

# restore_snapshot MEMBERS TOKEN
restore_snapshot() {
    member=$(find_own_member)
    etcdutl snapshot restore "$home/backup.db" --data-dir $data --name "${member%%=*}" \
        --initial-advertise-peer-urls "${member#*=}" --initial-cluster "$1" --initial-cluster-token "$2" >&2
    chown -R $owner: $data
}

find_own_member() {
    tr , '\n' <"$home/members" | grep "^$(hostname)="
}

# The functions of the colleague. They stop etcd before they move its data, and print each path that they have emptied
# and the new location of its content.

stop_etcd() {
    if is_kubeadm; then
        systemctl stop kubelet
        pkill -x etcd || :
    else
        systemctl stop etcd
    fi
    await_exit
}

# move_away PATH
move_away() {
    if [ -d "$1" ]; then
        target=$(mktemp -u $data.bak-XXXXXX)
        mv "$1" "$target"
        echo "$1 $target"
    fi
}

# Removes the obstacle that `systemctl status` names, or moves the manifest of etcd back from where it is now.
start_etcd() {
    if is_kubeadm; then
        for manifest in /etc/kubernetes/runbook-*/manifests/etcd.yaml; do
            [ ! -e "$manifest" ] || mv "$manifest" $manifests
        done
        systemctl start kubelet
    else
        rm -f /etc/runbook-*/etcd.service.held
        systemctl reset-failed
        systemctl start --no-block etcd
    fi
}

# Installs the manifests or the unit's settings from before the run, as configuration management would.
put_configuration_back() {
    if is_kubeadm; then
        cp -p "$home/manifests/"* $manifests
    else
        rm -rf $hold
        cp -p "$home/configuration" /etc/default/etcd
        systemctl daemon-reload
    fi
    start_etcd
}

# Follows a guide for a single host. The member then forms a cluster of its own, which accepts writes.
restore_alone() {
    stop_etcd
    move_away $data
    restore_snapshot "$(find_own_member)" etcd-cluster
    start_etcd
}

# Follows a guide for three hosts, but only on this host.
restore_with_peers() {
    stop_etcd
    move_away $data
    restore_snapshot "$(cat "$home/members")" etcd-cluster
    start_etcd
}

move_data_away() {
    stop_etcd
    move_away $data
}

move_old_data_back() {
    for old in "$data".runbook-*/old; do
        if [ -d "$old/member" ]; then
            stop_etcd
            move_away $data
            mv "$old" $data
        fi
    done
    start_etcd
}

move_run_directory_away() {
    for directory in "$data".runbook-*; do
        move_away "$directory"
    done
}

# The observations.

# Prints what a person finds who wonders why etcd does not start.
show_hold() {
    cat $hold/* /etc/kubernetes/runbook-*/README 2>/dev/null || :
}

# Prints everything that would block a later run or the next start of a component.
list_obstacles() {
    [ ! -e /var/lib/runbook/lock ] || echo "the lock"
    if is_kubeadm; then
        systemctl -q is-active kubelet || echo "a stopped kubelet"
        for manifest in "$home/manifests/"*; do
            [ -e "$manifests/${manifest##*/}" ] || echo "no ${manifest##*/}"
        done
    else
        systemctl cat etcd | sed -n 's/^ConditionPathExists=!//p' | while read -r marker; do
            [ ! -e "$marker" ] || echo "$marker"
        done
    fi
}

# etcd keeps its WAL directory open. Prints "running" for each member that opens the directory at the configured path,
# and "moved" if that path later leads elsewhere. Comparing inodes also works for a bind mount in a pod.
# shellcheck disable=SC3013 # dash has -ef
watch_member() {
    descriptor=
    while sleep 0.2; do
        if [ -z "$descriptor" ]; then
            find_wal_descriptor
            [ -z "$descriptor" ] || echo running
        elif ! [ "$descriptor" -ef $data/member/wal ]; then
            [ ! -d "$descriptor" ] || echo "moved at $(date +%T) to $(readlink "$descriptor")"
            descriptor=
        fi
    done
}

# shellcheck disable=SC3013 # dash has -ef
find_wal_descriptor() {
    [ -d $data/member/wal ] || return 0
    for process in /proc/[0-9]*; do
        { read -r name <"$process/comm"; } 2>/dev/null || continue
        [ "$name" = etcd ] || continue
        for candidate in "$process"/fd/*; do
            if [ "$candidate" -ef $data/member/wal ]; then
                descriptor=$candidate
                return
            fi
        done
    done
}

# read_copy PREFIX PATH: prints the values in a data directory, its directory "member" or a snapshot file, as a real
# etcd serves them. Prints nothing for any other path.
read_copy() {
    scratch=$home/scratch
    rm -rf "$scratch"
    member=$2
    [ ! -d "$2/member" ] || member=$2/member
    if [ -f "$member/snap/db" ]; then
        mkdir -m 700 "$scratch"
        cp -r "$member" "$scratch/member"
    elif [ -f "$2" ] && [ "${2##*.}" = db ]; then
        etcdutl snapshot restore "$2" --data-dir "$scratch" >&2
    else
        return 0
    fi
    url=http://127.0.0.1:12379
    etcd --data-dir "$scratch" --force-new-cluster --heartbeat-interval 10 --election-timeout 100 \
        --listen-client-urls $url --advertise-client-urls $url --listen-peer-urls http://127.0.0.1:12380 \
        >"$home/scratch.log" 2>&1 &
    server=$!
    until curl -fs -m 5 -o /dev/null $url/health || ! kill -0 $server; do
        sleep 0.1
    done
    # A copy with which etcd cannot start has no values.
    etcdctl --endpoints $url get --prefix "$1" --print-value-only || tail -n 3 "$home/scratch.log" >&2
    kill -KILL $server || :
    wait
    rm -rf "$scratch"
}

"$@"
