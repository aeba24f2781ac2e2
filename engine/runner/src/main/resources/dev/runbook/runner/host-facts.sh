# Prints the raw values of the host facts as NAME=VALUE lines. HostFactGatherer gives them Ansible's names.
set -eu
printf 'HOME=%s\nPATH=%s\n' "${HOME:-}" "$PATH"
PATH=$PATH:/usr/sbin:/sbin
export LC_ALL=C

for file in /etc/os-release /usr/lib/os-release; do
    if [ -r "$file" ]; then
        cat "$file"
        echo
        break
    fi
done
[ ! -r /etc/debian_version ] || echo "debian_version=$(cat /etc/debian_version)"
node=$(uname -n)
echo "nodename=$node"
echo "uname=$(uname -srm)"
[ ! -d /run/systemd/system ] || echo service_mgr=systemd
echo "vcpus=$(grep -c '^processor' /proc/cpuinfo)"
echo "memory=$(sed -n 's/^MemTotal: *\([0-9]*\).*/\1/p' /proc/meminfo)"
echo "user_id=$(id -un)"
echo "user_dir=$(getent passwd "$(id -u)" | cut -d : -f 6)"
if [ -e /sys/fs/selinux/enforce ]; then echo selinux=enabled; else echo selinux=disabled; fi
! command -v python3 >/dev/null || echo "python_version=$(python3 -V | sed 's/.* //')"
# Like Ansible, list only the file systems on a device or a server.
awk '($1 ~ /^\// || $1 ~ /:\//) && $3 != "none" { print "mount=" $1, $2, $3, $4 }' /proc/mounts

# Like Python's socket.getfqdn, look up the names of the host's first address.
address=$(timeout 5 getent ahosts "$node" | sed 's/ .*//; q')
[ -z "$address" ] || echo "names=$(timeout 5 getent hosts "$address" | sed 's/^[^ ]* *//; q')"

if command -v ip >/dev/null; then
    # These are the addresses whose route Ansible looks up. No packet is sent.
    for query in 4/8.8.8.8 6/2404:6800:400a:800::1012; do
        echo "route${query%/*}=$(ip route get "${query#*/}" 2>/dev/null | grep -oE '(via|dev|src) [^ ]+' | paste -s -d ' ' -)"
    done
    echo "addresses=$(ip -o -4 address | sed -n 's/.* inet \([0-9.]*\).*/\1/p' | tr '\n' ' ')"
fi
