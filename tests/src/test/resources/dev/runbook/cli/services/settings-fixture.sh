# shellcheck shell=sh
# The part of the fixture for mounts, kernel modules, keys and other settings. The container has its own mounts and host
# name. It shares the kernel, so modprobe and rmmod are scripts that work on a private /sys/module.

prepare_settings() {
    name=$(uname -n)
    umount /etc/hostname
    echo "$name" >/etc/hostname
    chmod 644 /etc/hostname
    mount -t tmpfs modules /sys/module
    mkdir -p "/lib/modules/$(uname -r)" /etc/modprobe.d /etc/modules-load.d /root/settings
    echo kernel/fixed.ko >"/lib/modules/$(uname -r)/modules.builtin"
    cat >/usr/local/sbin/modprobe <<'SCRIPT'
#!/bin/sh -e
# The module filter depends on base, and fixed is built in.
umask 022
[ "$1" != --ignore-install ] || shift
case $1 in -*) verb=$1 && shift ;; *) verb=load ;; esac
case $1 in filter) all='base filter' ;; base | fixed) all=$1 ;; *) exit 1 ;; esac
case $verb/$1 in
    --resolve-alias/*) echo "$1" ;;
    --show-depends/fixed) echo builtin fixed ;;
    --show-depends/*) printf 'insmod /lib/modules/%s.ko.xz \n' $all ;;
    -r/*) for name in $all; do rmmod "$name"; done ;;
    load/*)
        for name in $all; do mkdir -p "/sys/module/$name/parameters" && echo live >"/sys/module/$name/initstate"; done
        shift
        for item; do echo "${item#*=}" >"/sys/module/$name/parameters/${item%=*}"; done
        ;;
esac
SCRIPT
    cat >/usr/local/sbin/rmmod <<'SCRIPT'
#!/bin/sh
[ ! -e "/sys/module/$1/busy" ] && rm -r "/sys/module/$1"
SCRIPT
    chmod 755 /usr/local/sbin/modprobe /usr/local/sbin/rmmod
    cp -a /etc/hostname /etc/fstab /etc/locale.gen /root/settings
    cp /etc/apt/trusted.gpg.d/debian-archive-bookworm-stable.asc /root/first.asc
    mv /etc/apt/trusted.gpg.d/debian-archive-trixie-stable.asc /root/second.asc
    find /etc/apt/trusted.gpg.d -mindepth 1 -delete
}

reset_settings() {
    findmnt -ln -o TARGET | grep '^/mnt/' | tac | xargs -r -d '\n' umount
    find /mnt -mindepth 1 -delete
    rm -rf /sys/module/* /etc/modprobe.d/* /etc/modules-load.d/* /etc/cron.d/* /var/spool/cron/crontabs/* \
        /usr/lib/locale/locale-archive /etc/apt/trusted.gpg.d/* /etc/machine-info /home/app
    cp -a /root/settings/* /root/initial/* /etc
    hostname -F /etc/hostname
    echo sed install | dpkg --set-selections
}

describe_settings() {
    uname -n
    dpkg --get-selections sed
    locale -a
    findmnt -rn | grep '^/mnt/' | sort
    set -- /mnt /sys/module /etc/modprobe.d /etc/modules-load.d /etc/cron.d /var/spool/cron /etc/hostname /etc/fstab /etc/apt/trusted.gpg.d /home/*/.ssh
    find "$@" -printf '%p %y %m %U:%G\n' | sort
    find "$@" -type f ! -path '/var/spool/*' | sort | xargs -d '\n' grep -aH ''
    md5sum /etc/locale.gen
    for name in root ops; do crontab -u "$name" -l 2>&1 || :; done
}

# Runs the tasks in /root/tasks with Ansible's modules in one process.
run_modules() {
    PYTHONPATH=/opt/ansible python3 - <<'SCRIPT'
import builtins, contextlib, importlib, io, json, os
from ansible.module_utils import basic

def open_with_private_modules(path, *arguments, real=open, **options):
    if path == "/proc/modules":
        return io.StringIO("".join(name + " \n" for name in os.listdir("/sys/module")))
    return real(path, *arguments, **options)

builtins.open = open_with_private_modules
for task in json.load(open("/root/tasks")):
    [(name, arguments)] = task.items()
    collection, _, module = name.rpartition(".")
    package = f"ansible_collections.{collection}.plugins" if collection else "ansible"
    basic._ANSIBLE_ARGS = json.dumps({"ANSIBLE_MODULE_ARGS": dict(arguments, _ansible_no_log=True, _ansible_tmpdir="/tmp")}).encode()
    basic._ANSIBLE_PROFILE = "legacy"
    with contextlib.redirect_stdout(io.StringIO()) as output, contextlib.suppress(SystemExit):
        importlib.import_module(f"{package}.modules.{module}").main()
    assert not json.loads(output.getvalue()).get("failed"), (task, output.getvalue())
SCRIPT
}

# Serves /root on https://localhost:8443 with a self-signed certificate.
serve_keys() {
    cd /root || return
    tar -cf keys.tar first.asc
    openssl req -x509 -newkey ed25519 -nodes -subj /CN=localhost -keyout server.key -out server.pem
    systemd-run -q --collect --unit=key-server --same-dir openssl s_server -WWW -accept 127.0.0.1:8443 -key server.key
    until curl -sk -o /dev/null https://localhost:8443/first.asc; do sleep 0.1; done
}

# Puts /root/apt-key on the PATH. The host has no gpg-agent, which public keys do not need.
use_apt_key() {
    printf '#!/bin/sh\nexec /usr/bin/gpg --no-autostart "$@"\n' >/root/gpg
    chmod 755 /root/gpg
    PATH=/root:$PATH
}

list_keys() { # keyring
    gpg --show-keys --with-colons "$1" | grep '^pub' | cut -d : -f 5
}
