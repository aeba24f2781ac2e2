# Reports the security settings that affect this shell. SessionLimitsParser reads the output.
# Globals: rb_limit rb_line

# sudo puts a pipe of its own in the place of each stream that it records, whichever rule or plugin has asked for that.
# The controller compares these names with those from before sudo.
rb_report_streams() {
    rb_print_mark text
    readlink /proc/self/fd/3 /proc/self/fd/4 >&4 2>/dev/null
    rb_print_mark shell-streams
}

# Listing the rules is slow and adds an entry to the system log, so it is done only if a file mentions a timeout.
rb_report_sudo_rules() {
    [ "$rb_uid" = 0 ] && [ -n "${SUDO_USER:-}" ] || return 0
    grep -qsE '^[^#]*(command_timeout|TIMEOUT *=)' /etc/sudoers /etc/sudoers.d/* || return 0
    rb_print_mark text
    timeout 5 sudo -n -ll -U "$SUDO_USER" >&4 2>/dev/null
    rb_print_mark sudo-rules
}

# logind can end only the processes in the scope of a session.
rb_report_logind_settings() {
    local entry=''
    { while read -r rb_line; do case $rb_line in */session-*.scope) entry=yes ;; esac done </proc/self/cgroup; } 2>/dev/null
    [ -n "$entry" ] || return 0
    rb_print_mark text
    grep -hs '^ *Kill' /usr/lib/systemd/logind.conf /etc/systemd/logind.conf /usr/lib/systemd/logind.conf.d/*.conf \
        /run/systemd/logind.conf.d/*.conf /etc/systemd/logind.conf.d/*.conf >&4
    rb_print_mark logind "${SUDO_USER:-${USER:-}}"
}

# Prints each path whose content must not enter a log: a file that other users cannot read, a large file, or a
# file with a private key.
rb_list_confidential_files() { # maximum-bytes path...
    local item
    rb_limit=$1
    shift
    for item; do
        if rb_is_confidential_file "$item"; then printf '%s\000' "$item"; fi
    done
}

rb_is_confidential_file() { # path
    local text directory
    [ -f "$1" ] || return 1
    text=$(stat -L -c '%a %s' -- "$1") || return 0
    case ${text% *} in *[0-3]) return 0 ;; esac
    [ "${text#* }" -le "$rb_limit" ] || return 0
    directory=$(readlink -f -- "$1") || return 0
    while directory=${directory%/*} && [ -n "$directory" ]; do
        case $(stat -c %a -- "$directory" 2>/dev/null) in *[0246]) return 0 ;; esac
    done
    grep -qs -e 'PRIVATE KEY-----' -e client-key-data -- "$1"
}
