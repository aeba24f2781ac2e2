#!/bin/sh
# Builds and boots the root file system of IsolatedHost.
set -eu
umask 022
export PATH=/usr/sbin:/usr/bin SOURCE_DATE_EPOCH=1500000000

# Builds a package whose postinst creates a service account with a data directory, and then runs the given commands.
build_package() { # name version commands
    mkdir -p build/DEBIAN "build/etc/$1" "build/opt/$1"
    printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: test\nDescription: test\n' "$1" "$2" >build/DEBIAN/control
    echo "setting=$2" >"build/etc/$1/main.conf"
    echo "version $2" >"build/opt/$1/program"
    if [ "$2" = 2 ]; then mkdir "build/etc/$1/conf.d" && echo extra >"build/etc/$1/conf.d/extra.conf"; fi
    find build/etc -type f -printf '/etc/%P\n' | sort >build/DEBIAN/conffiles
    cat >build/DEBIAN/postinst <<END
#!/bin/sh -e
getent passwd service >/dev/null || useradd --system --no-log-init service
install -d -o service -g service -m 750 /var/lib/$1
$3
END
    chmod 755 build/DEBIAN/postinst
    dpkg-deb -Znone -b build "var/cache/apt/archives/$1_$2_all.deb" >/dev/null
    rm -r build
}

build() {
    mkdir -p usr proc run tmp root home srv data opt var/tmp var/log/apt var/mail var/spool var/cache/apt/archives/partial \
        var/lib/apt/lists/partial var/lib/dpkg/info var/lib/dpkg/updates etc/skel etc/sudoers.d \
        etc/apt/apt.conf.d etc/apt/preferences.d etc/apt/sources.list.d
    chmod 755 .
    chmod 1777 tmp var/tmp
    for name in bin sbin lib lib64; do ln -s "usr/$name" "$name"; done
    cp -L /etc/os-release etc
    echo profile >etc/skel/.profile
    printf '%s\n' 'USERGROUPS_ENAB yes' 'HOME_MODE 0700' >etc/login.defs
    echo 'APT::Sandbox::User "root";' >etc/apt/apt.conf
    for account in root:0 member:1001 leaver:1002 guest:1003 neighbour:2000; do
        name=${account%:*} id=${account#*:}
        echo "$name:x:$id:$id::/home/$name:/bin/sh" >>etc/passwd
        echo "$name:secret-of-$name:20000::::::" >>etc/shadow
        echo "$name:x:$id:" >>etc/group
    done
    printf '%s\n' wheel:x:10:member,neighbour staff:x:50: unused:x:60:member >>etc/group
    chmod 600 etc/shadow
    echo 'guest ALL=(ALL) ALL' >etc/sudoers.d/guest

    printf 'Package: base\nStatus: install ok installed\nMaintainer: test\nArchitecture: all\nVersion: 1\nDescription: test\n\n' >var/lib/dpkg/status
    touch var/lib/dpkg/info/base.list var/lib/dpkg/info/base.md5sums var/lib/apt/lists/none_Packages
    # The neighbour edits one of its own files while the package manager runs.
    # shellcheck disable=SC2016 # the host expands the variable
    edit='setpriv --reuid=2000 --regid=2000 --clear-groups sh -c '\''cd -P /etc/team/conf &&
        [ "$PWD" = /etc/team/conf ] && [ -f a ] && [ ! -L a ] && echo "written during the installation" >>a'\'' 2>/dev/null || :'
    build_package app 1 :
    build_package app 2 "$edit"
    build_package broken 1 "$edit; exit 1"

    mkdir -p build/conf/sub build/conf/new
    for name in a conf/a conf/sub/a conf/new/a; do echo "archived $name" >"build/$name"; done
    tar -cf root/release.tar --sort=name -C build a conf
    mv build root/tree
}

# Runs as PID 1 of new namespaces, and then executes the commands on its standard input.
boot() { # image
    # The working directory still shows the image that this mount hides.
    mount -t tmpfs -o mode=755 root "$1"
    cp -a . "$1"
    cd "$1"
    cp -a --parents /dev/null /dev/zero /dev/urandom /dev/fd /dev/stdin /dev/stdout /dev/stderr /etc/alternatives/awk .
    mount --bind -o ro /usr usr
    mount -t proc proc proc
    mount -t tmpfs -o mode=755 srv srv
    mount -t tmpfs -o mode=755 data data
    pivot_root . tmp
    umount --lazy /tmp
    cd /
    exec 3<&0
    sh -s <&3 3<&- &
    wait
}

cd "$2"
"$1" "$2"
