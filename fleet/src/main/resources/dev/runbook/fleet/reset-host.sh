#!/bin/sh
# Usage: reset-host save|restore|boot
# Returns a test host to its state before the first boot, without help from the container engine, which needs
# several times more CPU time to restart a container than the host needs to boot.
#
#   save     Records the state. Runs once, before systemd starts.
#   restore  Ends every process, removes new mounts, and restores every file. The host then waits for "boot".
#            Fails if the host still differs from the record, for example in its network configuration.
#   boot     Starts systemd again.
set -eu
export LC_ALL=C
cd /.fleet

# Prints the change time, the type and the path of each file on the disk. No program can set the change time, so it
# reveals every edit of the content or the attributes.
list_versions() {
    find / -xdev \( -path /.fleet -o -path /proc -o -path /sys -o -path /dev -o -path /run -o -path /tmp \
        -o -path /etc/hosts -o -path /etc/hostname -o -path /etc/resolv.conf -o -path /root/first-boot \) -prune \
        -o -printf '%C@ %y %p\0' | sort -z
}

list_mounts() {
    findmnt --raw --noheadings --output TARGET,FSTYPE,SOURCE
}

# Prints the state that this script can verify but not restore.
describe_host() {
    hostname
    findmnt --raw --noheadings --output TARGET,VFS-OPTIONS | sort
    ip -oneline address show scope global | awk '{ print $2, $4 }'
    ip -4 route show table all
    ip -4 rule show
    tc qdisc show
}

save() {
    # Without these stamps, each boot would rebuild the linker cache and the message catalog.
    touch /etc/.updated /var/.updated
    mkfifo power-button
    printf '%s\n' '#!/bin/sh' 'read -r _ </.fleet/power-button' 'exec /usr/local/sbin/fleet-boot' >await-boot
    chmod +x await-boot
    cp /etc/hostname /etc/hosts /etc/resolv.conf .
    list_mounts >mounts
    describe_host >description
    list_versions >versions
    cut -z -d' ' -f2- versions | sort -z >paths
    # Most of the image is libraries and documents. They are not copied, so "restore" fails if one has changed.
    sed -zE '\#^[^d] /usr/(share|lib/[^/]*-linux-gnu)/#d' paths | cut -z -d' ' -f2- | sort -z |
        tar --create --file files.tar --absolute-names --hard-dereference --xattrs --numeric-owner \
            --no-recursion --null --files-from -
}

# On the signal for an immediate reboot, systemd executes systemd-shutdown as PID 1 without stopping any unit.
replace_systemd() {
    mount --bind await-boot /lib/systemd/systemd-shutdown
    env kill -s RTMIN+15 1
    until grep -q systemd-shutdown /proc/1/cmdline; do
        sleep 0.05
    done
}

# Spares PID 1, this script and the shell that runs it. A zombie has ended unless it still has threads (state "Zl").
kill_processes() {
    while :; do
        ps -e -o pid=,ppid=,stat= >processes
        pids=$(awk -v self=$$ -v shell=$PPID \
            '$1 != 1 && $1 != self && $1 != shell && $2 != self && $3 !~ /^Z[^l]*$/ { print $1 }' processes)
        [ -n "$pids" ] || break
        # shellcheck disable=SC2086 # word splitting is intended
        kill -KILL $pids 2>/dev/null || : # a process may have ended since it was listed
        sleep 0.05
    done
    find /sys/fs/cgroup -mindepth 1 -depth -type d ! -name init.scope -exec rmdir {} +
    ipcrm --all
}

remove_mounts() {
    list_mounts | grep -vxFf mounts | cut -d' ' -f1 | tac | xargs -r -n1 umount --lazy
}

restore_files() {
    # The container engine mounts these files, so they must be overwritten in place.
    cp hostname hosts resolv.conf /etc/
    find /run /run/lock /tmp /dev/shm /dev/mqueue -xdev -mindepth 1 ! -path /run/lock -delete
    list_versions >current
    # Delete the new paths and the changed files. A changed directory stays, because it may hold unchanged files.
    cut -z -d' ' -f2- current | sort -z | comm -z -13 paths - | cut -z -d' ' -f2- | xargs -0 -r rm -rf
    comm -z -13 versions current | sed -zn 's/^[^ ]* [^d] //p' | xargs -0 -r rm -f
    comm -z -23 versions current | cut -z -d' ' -f3- |
        tar --extract --file files.tar --absolute-names --xattrs --xattrs-include='*' --numeric-owner \
            --no-recursion --null --files-from -
    list_versions >versions
    cut -z -d' ' -f2- versions | sort -z | cmp paths -
}

case ${1:-} in
save)
    save
    ;;
restore)
    replace_systemd
    kill_processes
    remove_mounts
    describe_host | diff description - >&2
    restore_files
    ;;
boot)
    echo >power-button
    ;;
*)
    echo "usage: reset-host save|restore|boot" >&2
    exit 2
    ;;
esac
