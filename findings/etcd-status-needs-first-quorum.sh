#!/usr/bin/env bash
# A member that loses its quorum still answers `endpoint status`. After a restart in the same situation, it does not.
#
# Versions: etcd 3.5.30 (Debian 3.5.30-2).
# Observed: the last running member of three prints its status with "etcdserver: no leader". After its restart, its
# client port accepts connections, but `endpoint status` ends with "context deadline exceeded". Its peer port serves
# /version all the time. The member answers again as soon as a second member runs.
# Impact: after a power cut, a tool cannot ask the surviving member for its revision or its cluster ID, and each query
# costs a whole timeout. A check of the TCP port reports such a member as available.
set -euo pipefail
[ -n "${BOUNDED:-}" ] || BOUNDED=1 exec timeout 600 bash "$0"
work=$(mktemp -d)
cd "$work"
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

# unpack SUITE PACKAGE=VERSION...: extracts packages from the given Debian suite into ./root.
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

# Prints an unused loopback port.
free_port() {
	local port
	while port=$((RANDOM % 20000 + 20000)) && (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do :; done
	echo "$port"
}

unpack forky etcd-server=3.5.30-2 etcd-client=3.5.30-2
clients=() peers=()
for _ in 0 1 2; do
	clients+=("http://127.0.0.1:$(free_port)") peers+=("http://127.0.0.1:$(free_port)")
done
start() {
	etcd --name "m$1" --data-dir "data$1" --listen-client-urls "${clients[$1]}" --advertise-client-urls "${clients[$1]}" \
		--listen-peer-urls "${peers[$1]}" --initial-advertise-peer-urls "${peers[$1]}" \
		--initial-cluster "m0=${peers[0]},m1=${peers[1]},m2=${peers[2]}" 2>"etcd$1.log" &
}
export ETCDCTL_ENDPOINTS=${clients[0]}

start 0
first=$!
start 1
second=$!
until etcdctl put key value >/dev/null 2>&1; do sleep 0.2; done
kill -9 "$second"
until etcdctl endpoint status | grep 'no leader'; do sleep 0.5; done

kill -9 "$first"
wait || true
start 0
until curl -s "${peers[0]}/version"; do sleep 0.2; done
echo
sleep 10
: <>"/dev/tcp/127.0.0.1/${clients[0]##*:}"
if etcdctl endpoint status 2>error; then exit 1; fi
grep '^Failed.*context deadline exceeded' error

start 1
until etcdctl endpoint status 2>/dev/null; do sleep 0.5; done
echo "Reproduced."
