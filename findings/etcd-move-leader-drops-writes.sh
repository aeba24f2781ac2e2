#!/usr/bin/env bash
# `etcdctl move-leader`, the usual precaution before the leader is defragmented, fails writes; to defragment the leader in place fails none.
#
# etcd 3.5.30 (Debian 3.5.30-2), three members, clients that write at each without a pause; 3.5.16 does the same.
# Seen: the old leader answers "raft proposal dropped" at once. What a follower had passed on to it gets no answer, and ends after 7 s
# with "etcdserver: request timed out", although the hand-over takes milliseconds.
# Why: a leader refuses proposals while it hands over (stepLeader in raft/raft.go), and tells no follower. A defragmentation only holds up
# applying entries, on that one member.
# So: hand over only before a pause that is longer than those 7 s, or before a stop.
set -euo pipefail
[ -n "${BOUNDED:-}" ] || BOUNDED=1 exec timeout 600 bash "$0"
work=$(mktemp -d)
cd "$work"
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

# unpack SUITE PACKAGE=VERSION...: from Debian's archive into ./root, whatever the machine's own suite is
unpack() {
	local mirror options
	mirror=$(apt-get indextargets --format "\$(REPO_URI)" | grep '/debian/$' | sort -u | head -n 1)
	mkdir -p root apt/lists/partial apt/cache/archives/partial
	echo "deb [check-valid-until=no signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >apt/list
	options=(-qq -o Dir::Etc::SourceList="$work/apt/list" -o Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists="$work/apt/lists"
		-o Dir::Cache="$work/apt/cache" -o APT::Sandbox::User=)
	apt-get "${options[@]}" update
	(cd apt && apt-get "${options[@]}" download "${@:2}")
	for package in apt/*.deb; do dpkg -x "$package" root && rm "$package"; done
	PATH=$work/root/usr/bin:$PATH
}

# A port of the loopback on which nothing listens.
free_port() {
	local port
	while port=$((RANDOM % 20000 + 20000)) && (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do :; done
	echo "$port"
}

unpack forky etcd-server=3.5.30-2 etcd-client=3.5.30-2
clients=() peers=()
for member in 0 1 2; do
	clients+=("http://127.0.0.1:$(free_port)") peers+=("http://127.0.0.1:$(free_port)")
done
for member in 0 1 2; do
	etcd --name "m$member" --listen-client-urls "${clients[member]}" --advertise-client-urls "${clients[member]}" \
		--listen-peer-urls "${peers[member]}" --initial-advertise-peer-urls "${peers[member]}" \
		--initial-cluster "m0=${peers[0]},m1=${peers[1]},m2=${peers[2]}" 2>"m$member.log" &
done
ctl() { etcdctl --endpoints "${clients[0]},${clients[1]},${clients[2]}" "$@"; }
until ctl endpoint health >/dev/null 2>&1; do sleep 0.2; done

defragment() { ctl defrag; }
hand_over() { ctl move-leader "$(ctl endpoint status | awk -F ', ' '$5 == "false" { id = $2 } END { print id }')"; }
under_writes() { # COMMAND: five times; the answers to the writes are in ./answers
	local writers=() client
	for client in "${clients[@]}"; do
		curl -s -N -Z --parallel-max 8 -d '{"key":"YQ==","value":"Yg=="}' "$client/v3/kv/put?[1-1000000]" >"answers-${client##*:}" 2>/dev/null &
		writers+=($!)
	done
	for _ in {1..5}; do sleep 1 && "$1" >/dev/null; done
	sleep 8
	kill "${writers[@]}"
	cat answers-* >answers
	grep -q revision answers
}

under_writes defragment
if grep -o '"message":"[^"]*"' answers; then exit 1; fi
under_writes hand_over
grep -o '"message":"[^"]*"' answers | sort | uniq -c
grep -q 'raft proposal dropped' answers
grep -q 'request timed out' answers
echo "As described."
