#!/bin/sh
# Builds and boots the hosts of BootedHosts.
set -eu
umask 022
export PATH=/usr/sbin:/usr/bin SOURCE_DATE_EPOCH=1500000000
script=$(readlink -f "$0")

# Adds a package to the repository.
build_package() { # name [postinst]
    mkdir -p build/DEBIAN "build/etc/$1" "build/opt/$1"
    printf '%s\n' "Package: $1" 'Version: 1' 'Architecture: all' 'Maintainer: test' 'Description: test' \
        >build/DEBIAN/control
    echo "settings of $1" >"build/etc/$1/main.conf"
    echo "program of $1" >"build/opt/$1/program"
    echo "/etc/$1/main.conf" >build/DEBIAN/conffiles
    if [ $# = 2 ]; then
        printf '#!/bin/sh -e\n%s\n' "$2" >build/DEBIAN/postinst
        chmod 755 build/DEBIAN/postinst
    fi
    file=var/cache/repository/$1.deb
    dpkg-deb -Znone -b build "$file" >/dev/null
    {
        cat build/DEBIAN/control
        printf '%s\n' "Filename: ./$1.deb" "Size: $(wc -c <"$file")" "SHA256: $(sha256sum <"$file" | cut -c-64)" ''
    } >>var/cache/repository/Packages
    rm -r build
}

# A service has no process, so a run need not watch whether it keeps running. Its file in /srv/loaded shows that it is
# active, and with which configuration.
build_service() { # name
    echo original >"etc/$1.conf"
    cat >"etc/systemd/system/$1.service" <<END
[Unit]
DefaultDependencies=no
StartLimitIntervalSec=0
[Service]
Type=oneshot
RemainAfterExit=yes
StandardOutput=null
ExecStart=/opt/bin/load $1
ExecStopPost=/bin/rm -f /srv/loaded/$1
[Install]
WantedBy=multi-user.target
END
}

build() {
    mkdir -p usr proc sys dev run tmp root opt srv/files srv/out srv/loaded var/tmp var/log/apt var/cache/repository \
        var/cache/apt/archives/partial var/lib/apt/lists/partial var/lib/dpkg/info var/lib/dpkg/updates \
        etc/alternatives etc/apt/apt.conf.d etc/apt/preferences.d etc/apt/sources.list.d \
        etc/systemd/system/multi-user.target.wants
    chmod 755 .
    chmod 1777 tmp var/tmp
    for name in bin sbin lib lib64; do ln -s "usr/$name" "$name"; done
    cp -L /etc/os-release /etc/ld.so.cache etc
    echo root:x:0:0::/root:/bin/sh >etc/passwd
    echo root:x:0: >etc/group
    install -D -m 755 -t opt/bin "${script%/*}/task" "${script%/*}/load"
    echo original >srv/files/a
    echo original >srv/files/b
    echo original | tee etc/proxy.conf >srv/loaded/proxy
    : >var/log/commands

    for name in web db agent; do build_service "$name"; done
    printf '[Unit]\nDefaultDependencies=no\n' >etc/systemd/system/multi-user.target
    cat >etc/systemd/system/boot.service <<END
[Unit]
DefaultDependencies=no
Wants=web.service agent.service
After=web.service agent.service
[Service]
Type=oneshot
RemainAfterExit=yes
StandardOutput=file:/run/booted
ExecStart=/bin/true
END

    printf '%s\n' 'APT::Sandbox::User "root";' 'Dpkg::Use-Pty "false";' >etc/apt/apt.conf
    echo 'deb [trusted=yes] file:/var/cache/repository ./' >etc/apt/sources.list
    : >var/lib/dpkg/status
    build_package base
    build_package legacy
    build_package tool '[ ! -e /run/faults/tool ]; echo configured >/etc/tool/generated'
    dpkg --root="$PWD" --log=/dev/null --install var/cache/repository/base.deb var/cache/repository/legacy.deb >/dev/null
    cp var/cache/repository/Packages var/lib/apt/lists/_var_cache_repository_._Packages
}

# Runs a host until standard input ends. The caller has created mount and cgroup namespaces.
run() { # host
    mount -t cgroup2 none sys
    group=sys/runbook-test-$$
    mkdir "$group"
    # systemd manages every cgroup that it sees, so it gets an empty one.
    # shellcheck disable=SC2016 # the inner shell expands the variables
    sh -c 'echo 0 >"$0/cgroup.procs" && exec "$@"' "$group" \
        unshare --cgroup --mount --net --uts --ipc --pid --fork --kill-child sh "$script" boot "$PWD" "$@" &
    read -r _ || :
    echo 1 >"$group/cgroup.kill"
    wait
    until grep -q 'populated 0' "$group/cgroup.events"; do sleep 0.01; done
    find "$group" -depth -type d -delete
}

# Runs as PID 1, and prints its process ID on the test machine once the services have started.
boot() { # host
    read -r pid _ </proc/self/stat
    umount sys
    # The working directory still shows the image that this mount hides.
    root=$PWD
    mount -t tmpfs -o mode=755 root "$root"
    cp -a . "$root"
    cd "$root"
    # systemd would mount the devices and the kernel's settings of the test machine on a plain directory.
    for name in dev sys run; do mount -t tmpfs -o mode=755 "$name" "$name"; done
    cp -a /dev/null /dev/zero /dev/urandom /dev/fd /dev/stdin /dev/stdout /dev/stderr dev
    cp -P /etc/alternatives/awk etc/alternatives
    mkdir -p sys/fs/cgroup run/faults run/ansible
    mount -t cgroup2 none sys/fs/cgroup
    mount -t proc proc proc
    mount --bind -o ro proc/sys proc/sys
    mount --bind -o ro /usr usr
    # AnsibleServer creates this link.
    [ ! -e "$root.ansible" ] || mount --bind -o ro "$root.ansible" run/ansible
    ln -s /opt/bin/task run/optional-task
    printf '%032x\n' "'$1" >etc/machine-id
    pivot_root . tmp
    umount --lazy /tmp
    cd /
    mkfifo run/booted
    (if timeout 600 cat run/booted; then echo "$pid"; else echo "the host did not boot"; fi) &
    exec env -i container=test SYSTEMD_UNIT_PATH=/etc/systemd/system:/run/systemd/system \
        SYSTEMD_GENERATOR_PATH=/none SYSTEMD_ENVIRONMENT_GENERATOR_PATH=/none \
        /lib/systemd/systemd --unit=boot.service --log-target=null
}

command=$1
cd "$2"
shift 2
"$command" "$@"
