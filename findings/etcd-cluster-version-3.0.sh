#!/usr/bin/env bash
# A new cluster in which one member has never started serves normally, but its snapshots name the cluster version 3.0.0.
#
# Versions: etcd 3.5.30 (Debian 3.5.30-2).
# Observed: with two of three members, /version prints {"etcdserver":"3.5.30","etcdcluster":"3.0.0"}, and the bucket
# "cluster" of a snapshot has the same value. The version becomes 3.5.0 once the third member runs.
# Impact: a tool that reads the version of a snapshot from that bucket takes a current backup for one from etcd 3.0.
# A cluster that has lost its data and has started again with only a majority is in this state.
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
start 1
until etcdctl put key value >/dev/null 2>&1; do sleep 0.2; done
# The leader examines the versions every 4 s.
sleep 12
curl -s "${clients[0]}/version" | tee version
grep -q '"etcdcluster":"3.0.0"' version
etcdctl snapshot save snapshot.db 2>/dev/null
grep -qa 'clusterVersion3\.0\.0' snapshot.db

start 2
until curl -s "${clients[0]}/version" | grep '"etcdcluster":"3.5.0"'; do sleep 0.5; done
echo "Reproduced."
