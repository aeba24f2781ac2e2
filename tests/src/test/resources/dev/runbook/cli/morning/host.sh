#!/bin/sh
# Usage: host.sh FUNCTION [ARGUMENT...]
# Acts on a test host without the program under test. etcd runs under systemd, or in a static pod of kubeadm.
set -eu
home=${0%/*}
PATH=$PATH:$home/bin
scratch_url=http://127.0.0.1:12379

is_kubeadm() {
    [ -d /etc/kubernetes/pki ]
}

if is_kubeadm; then
    data=/var/lib/etcd owner=root unit=kubelet
else
    data=/var/lib/etcd/default owner=etcd unit=etcd
fi

# A kubeadm host has the etcd tools only in the image of the running member.
install_tools() {
    if is_kubeadm; then
        mkdir "$home/bin"
        cp "/proc/$(pgrep -n -x etcd)/root/usr/local/bin/"etcd* "$home/bin"
    fi
}

await_exit() {
    while pgrep -x etcd >/dev/null; do
        sleep 0.1
    done
}

# Kills the control plane and sshd. A real boot of the container would cost several times more CPU time.
power_off() {
    pkill -STOP -x etcd || :
    if is_kubeadm; then
        systemctl stop kubelet ssh
    else
        systemctl stop --no-block etcd ssh
    fi
    pkill -KILL -x 'etcd|kube-apiserver|kube-controller|kube-scheduler|sshd-session' || :
    systemctl stop $unit ssh
    await_exit
    ip route flush type blackhole
}

# As at a boot, systemd skips a unit whose conditions are not met.
power_on() {
    systemctl reset-failed
    systemctl start --no-block $unit ssh
}

stop_member() {
    systemctl stop $unit
    pkill -x etcd || :
    await_exit
}

start_member() {
    systemctl start --no-block $unit
}

# Prints the existing paths that etcd or a run can change, relative to the root directory.
list_disk() {
    local path
    for path in /var/lib/etcd* /var/lib/runbook /etc/runbook-* /etc/default/etcd /etc/default/.runbook-* \
        /etc/kubernetes/manifests /etc/kubernetes/runbook-* /etc/systemd/system/"$unit".service.d; do
        [ ! -e "$path" ] || echo "${path#/}"
    done
}

# Freezes etcd meanwhile, like a snapshot of a virtual machine. A search for data directories cannot find the archive.
save_disk() {
    local name="$1"
    pkill -STOP -x etcd || :
    list_disk | tar --create --sparse --exclude '*.tmp' --file "$home/$name.tar" --directory / --files-from -
    pkill -CONT -x etcd || :
}

# The host must be powered off.
load_disk() {
    local name="$1"
    list_disk | (cd / && xargs rm -rf)
    tar --extract --file "$home/$name.tar" --directory /
    systemctl daemon-reload
}

wipe_data() {
    rm -rf $data/member
}

wipe_records() {
    rm -f /etc/runbook-etcd-clusters.json
}

# Starts a member of its own cluster on loopback, and sets $server to its process ID.
start_alone() {
    local directory="$1"
    etcd --name "$(hostname)" --data-dir "$directory" --force-new-cluster --heartbeat-interval 10 --election-timeout 100 \
        --listen-client-urls $scratch_url --advertise-client-urls $scratch_url --listen-peer-urls http://127.0.0.1:12380 \
        >"$home/scratch.log" 2>&1 &
    server=$!
    until curl -fs -m 5 -o /dev/null $scratch_url/health; do
        kill -0 $server || { tail -n 5 "$home/scratch.log" >&2 && return 1; }
        sleep 0.1
    done
}

# The recoveries by hand.

force_new_cluster() {
    stop_member
    start_alone $data
    kill $server
    wait
    chown -R $owner: $data
    start_member
}

restore_snapshot() {
    local peer_url="$1"
    stop_member
    rm -r $data
    etcdutl snapshot restore "$home/backup.db" --data-dir $data --name "$(hostname)" --initial-cluster-token by-hand \
        --initial-advertise-peer-urls "$peer_url" --initial-cluster "$(hostname)=$peer_url" >&2
    chown -R $owner: $data
    start_member
}

# Prints the values in a retained data directory, as a real etcd serves them. Prints nothing for any other path.
read_copy() {
    local prefix="$1" directory="$2"
    [ -f "$directory/member/snap/db" ] || return 0
    rm -rf "$home/scratch"
    mkdir -m 700 "$home/scratch"
    cp -r "$directory/member" "$home/scratch"
    # A member that has never joined a cluster leaves files with which etcd cannot start.
    if start_alone "$home/scratch"; then
        etcdctl --endpoints $scratch_url --command-timeout 30s get --prefix "$prefix" --print-value-only
        kill -KILL $server
        wait
    fi
    rm -rf "$home/scratch"
}

"$@"
