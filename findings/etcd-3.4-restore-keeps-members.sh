#!/usr/bin/env bash
# A restore with etcdctl 3.4 leaves the old members in the database, so later snapshots list each member twice.
#
# Versions: etcd 3.4.16, from conda-forge. 3.4.23 behaves the same way, and an upgrade to 3.5.16 keeps the old entries.
# Observed, after a restore of one member with a new cluster token, and a defragmentation:
#   member list: 1, snapshot: 2
# The two entries have different IDs, but the same name and peer URL.
# Impact: a tool that counts the members in a snapshot takes a cluster of three for a cluster of six.
set -euo pipefail
work=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; wait; rm -rf "$work"' EXIT
cd "$work"
micromamba create -q -y -p "$work/env" --override-channels -c conda-forge etcd=3.4.16 >/dev/null
PATH=$work/env/bin:$PATH

peer=http://127.0.0.1:23880
export ETCDCTL_ENDPOINTS=http://127.0.0.1:23879 ETCDCTL_COMMAND_TIMEOUT=60s
identity=(--name a --initial-cluster "a=$peer" --initial-advertise-peer-urls "$peer")

# Starts a member, writes NAME.members and NAME.db, and stops the member.
take_snapshot() { # name
    etcd "${identity[@]}" --data-dir "$1" --listen-peer-urls "$peer" \
        --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" >"$1.log" 2>&1 &
    server=$!
    etcdctl put key value >/dev/null
    # Without free pages, every entry that grep finds in the file is in use.
    etcdctl defrag >/dev/null
    etcdctl member list >"$1.members"
    etcdctl snapshot save "$1.db" >/dev/null 2>&1
    kill "$server"
    wait "$server" || :
    server=
}

take_snapshot original
etcdctl snapshot restore original.db "${identity[@]}" --initial-cluster-token new --data-dir restored >/dev/null 2>&1
take_snapshot restored

seen="member list: $(wc -l <restored.members), snapshot: $(grep -aoE '"id":[0-9]+,"peerURLs"' restored.db | sort -u | wc -l)"
echo "$seen"
[ "$seen" = "member list: 1, snapshot: 2" ]
