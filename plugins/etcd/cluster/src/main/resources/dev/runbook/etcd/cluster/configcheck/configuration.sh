# Reads configuration without changing anything. The number of processes does not depend on the number of files.
# Globals: rb_path

# Prints "MODE SIZE MTIME PATH" for each path that exists, and "PATH NUL LINE" for each line of a text file.
rb_configuration_files() { # path...
    stat -L -c '%f %s %Y %n' -- / "$@" 2>/dev/null || :
    for rb_path; do
        shift
        if [ -f "$rb_path" ]; then set -- "$@" "$rb_path"; fi
    done
    [ $# = 0 ] || LC_ALL=C grep -sIHZ -m 10000 -e '' -- "$@" || :
}

# Prints the kernel's entries for the host's addresses and listening TCP sockets.
rb_configuration_network() {
    grep -shE -B 1 '/32 host LOCAL|^[0-9a-f]{32} |:0000 0A ' \
        /proc/net/fib_trie /proc/net/if_inet6 /proc/net/tcp /proc/net/tcp6 || :
}

rb_configuration_units() { # unit...
    timeout 10 systemctl show -p Id,LoadState,FragmentPath,DropInPaths,ExecStart,Environment,EnvironmentFiles -- "$@"
}

# Prints containerd's configuration with its defaults and imports, or the reason why containerd rejects it.
rb_configuration_containerd() { # binary file
    timeout 10 "$1" --config "$2" config dump </dev/null 2>&1 || :
}
