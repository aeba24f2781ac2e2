# shellcheck shell=sh disable=SC2016 # the scripts of the packages expand their own variables
# Prepares, resets and describes the host of SystemStepsTest, without the code under test.
export DEBIAN_FRONTEND=noninteractive LC_ALL=C

# The package demo behaves like etcd-server: it creates a user, restarts its service, and deletes its data in the end.
after_install='getent passwd demo >/dev/null || useradd -r demo
mkdir -p /var/lib/demo; chown -R demo /var/lib/demo; chmod 700 /var/lib/demo; echo generated >>/etc/demo.generated
systemctl daemon-reload; systemctl -q enable demo; systemctl restart demo'
after_purge='userdel demo; rm -rf /var/lib/demo /etc/demo.generated'

build() { # name version [deb-field rpm-field]
    root=/root/build/$1-$2 install=: purge=:
    mkdir -p "$root/usr/bin" "$root/etc" "$root/usr/lib/systemd/system"
    echo "$2" | tee "$root/usr/bin/$1" >"$root/etc/$1.conf"
    case $1 in
        demo)
            printf '[Service]\nUser=demo\nExecStartPre=-+/bin/cp /etc/demo.d/site /run/demo.loaded\nExecStartPre=-+/bin/cp /var/lib/demo/tables/orders /run/demo.orders\nExecStart=/bin/sleep 9999\n[Install]\nWantedBy=multi-user.target\n' >"$root/usr/lib/systemd/system/demo.service"
            install=$after_install purge=$after_purge
            [ "$2" = 1 ] || echo added >"$root/etc/demo.added"
            ;;
        demo-broken) install='useradd -r broken; exit 1' ;;
        # Terminates the recorded process of the action, as a cancellation does.
        demo-cancel) install='kill $(head -qn 1 /var/lib/runbook/runs/*/running | cut -d " " -f 2 | grep "^[0-9]"); sleep 3; useradd -r late' ;;
        # Kills the process that would take the second listing, as a power failure does.
        demo-crash) install='useradd -r crashed; pkill -KILL -f "^sh -c .*snapshot/[l]ist"' ;;
    esac
    printf '%s\n' "Name: $1" "Version: $2" 'Release: 1' 'Summary: test' 'License: MIT' 'BuildArch: noarch' 'AutoReqProv: no' "${4-}" \
        %description %install "cp -a $root/etc $root/usr %{buildroot}" %post "$install" %postun "if [ \$1 = 0 ]; then $purge; fi" \
        %files "$(find "$root/etc" -type f -printf '%%config(noreplace) /etc/%P\n')" "$(find "$root/usr" -type f -printf '/usr/%P\n')" >"$root.spec"
    rpmbuild --quiet -bb -D '_rpmdir /srv/rpm' -D '__os_install_post %{nil}' "$root.spec"
    mkdir "$root/DEBIAN"
    [ "$1" != demo ] || mkdir "$root/etc/demo.d"
    printf '%s\n' "Package: $1" "Version: 1:$2" 'Architecture: all' 'Maintainer: test' 'Description: test' "${3-}" >"$root/DEBIAN/control"
    find "$root/etc" -type f -printf '/etc/%P\n' >"$root/DEBIAN/conffiles"
    printf '#!/bin/sh\n%s\n' "$install" >"$root/DEBIAN/postinst"
    printf '#!/bin/sh\nif [ $1 = purge ]; then %s; fi\n' "$purge" >"$root/DEBIAN/postrm"
    chmod 755 "$root"/DEBIAN/post*
    dpkg-deb -Znone -b "$root" "/srv/apt/$1_$2.deb"
}

prepare() {
    umask 022
    # No package here asks a question, and this hook would start Perl for each installation.
    rm /etc/apt/apt.conf.d/70debconf
    # Each package step and its undo list and copy /etc, half of which are these links. The bundle of the CAs stays.
    find /etc/ssl/certs -type l -delete
    build demo 1
    build demo 2 'Depends: demo-lib' 'Requires: demo-lib'
    build demo-lib 0
    build demo-lib 1
    build demo-broken 1 'Depends: demo-lib'
    build demo-next 1 'Conflicts: demo' 'Obsoletes: demo < 3'
    build demo-cancel 1
    build demo-crash 1
    build shell 1 '' 'Provides: /bin/sh'
    # No repository has version 0.
    mv /srv/apt/demo-lib_0.deb /root/old.deb
    mv /srv/rpm/noarch/demo-lib-0-* /root/old.rpm
    (cd /srv/apt && apt-ftparchive packages . >Packages)
    apt-get -qq update
    # In a repository, dnf would choose this package in place of demo.
    mv /srv/rpm/noarch/demo-next-* /root/next.rpm
    createrepo_c -q /srv/rpm
    mkdir -p /etc/rpm /etc/yum.repos.d /etc/dnf/vars /etc/sysctl.d
    echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
    echo 1 >/etc/dnf/vars/releasever
    printf '[local]\nname=local\nbaseurl=file:///srv/rpm\ngpgcheck=0\n' >/etc/yum.repos.d/local.repo
    rpm -i --nodeps /srv/rpm/noarch/shell-*
    mkdir /root/initial
    cp -a /etc/passwd* /etc/group* /etc/shadow* /etc/gshadow* /etc/sub?id* /root/initial
}

# Adds the release "old", which has version 0 of demo-lib.
add_old_release() {
    install -D /root/old.deb /srv/old/old.deb
    (cd /srv/old && apt-ftparchive packages . >Packages && apt-ftparchive -o APT::FTPArchive::Release::Suite=old release . >Release)
    echo 'deb [trusted=yes] copy:/srv/old ./' >/etc/apt/sources.list.d/old.list
    apt-get -qq update
}

# Installs a provider of demo-provided, and adds a repository with a real package of that name. The lists stay outdated.
add_provided_package() {
    mkdir -p /root/provided/DEBIAN /srv/provided
    for name in demo-provider demo-provided; do
        printf '%s\n' "Package: $name" 'Version: 1' 'Architecture: all' 'Maintainer: test' 'Description: test' \
            'Provides: demo-provided' >/root/provided/DEBIAN/control
        dpkg-deb -Znone -b /root/provided "/srv/provided/$name.deb"
    done
    dpkg -i /srv/provided/demo-provider.deb
    (cd /srv/provided && apt-ftparchive packages . >Packages)
    echo 'deb [trusted=yes] copy:/srv/provided ./' >/etc/apt/sources.list.d/provided.list
}

deb() { apt-get -qq -y install "$@"; }
yum() { dnf -q -y install "$@"; }

reset() {
    systemctl stop 'demo*' 'etcd*' 'haproxy*'
    systemctl reset-failed
    dpkg-query -W -f '${Package}\n' | grep -E '^(demo|etcd|haproxy)' | xargs -r apt-get -qq -y --allow-change-held-packages autopurge
    rpm -qa 'demo*' | xargs -r rpm -e --noscripts
    rm -rf /etc/demo* /usr/bin/demo* /var/lib/demo /etc/systemd/system/*/demo* /home/app /home/alice /srv/app /var/lib/other /etc/sysctl.d/* /var/cache/apt/archives/*.deb
    cp -a /root/initial/. /etc
    sysctl -q net.ipv4.ip_forward=1 net.ipv4.ip_forward=0 net.ipv4.ip_local_reserved_ports= 'net.ipv4.tcp_rmem=4096 131072 6291456'
}

# Prints the packages, the kernel parameters and all files, except for logs, caches and databases of the system.
describe() {
    dpkg-query -W -f '${Package} ${Version} ${Status}\n'
    dpkg-query -W -f '${Conffiles}\n' 'demo*' 2>/dev/null || :
    apt-mark showauto
    rpm -qa | sort
    sysctl net 2>/dev/null | grep -v conntrack_count
    # systemd-hostnamed exits by itself when it is idle, and its private directory disappears.
    find / -xdev -regextype posix-extended \( -name __pycache__ -o -path '/var/tmp/systemd-private-*-systemd-*' -o -path /usr/lib/python3 -o -path /usr/share/locale -o -path /opt/ansible -o -path /root \
        -o -regex '/var/(lib|cache|log)/(runbook|apt|dpkg.*|rpm|dnf.*|hawkey.log|journal|ldconfig|systemd/timers|wtmp.*|alternatives.log)' \) -prune \
        -o -printf '%p %y %m %U:%G %l\n' | sort
    find /etc /home /usr/bin/demo* /var/lib/demo /var/lib/etcd -type f ! -name '*-' -exec md5sum {} + 2>/dev/null | sort -k 2
    cat /etc/passwd /etc/group /etc/shadow
}

retained() { # text
    find /var/lib/runbook/runs -path '*/path-*.displaced-*' -type f -exec cat {} + | grep -F "$1"
}

describe_units() {
    systemctl is-active demo etcd haproxy || :
}

ansible() { # module arguments-as-json
    case $1 in sysctl) module=ansible_collections.ansible.posix.plugins.modules.sysctl ;; *) module=ansible.modules.$1 ;; esac
    umask 022
    printf '{"ANSIBLE_MODULE_ARGS": %s}' "$2" | PYTHONPATH=/opt/ansible python3 -m "$module" >&2
}
