# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Sets a kernel parameter in the running kernel and in a configuration file.
# Globals: system_current system_entry system_saved system_status

# Reads a configuration file. Prints the values that it gives the parameter, or the file as the step leaves it.
system_sysctl_filter() { # values|edit
    NAME=$system_opt_name KEY=$system_opt_key VALUE=${system_opt_value-} awk -v mode="$1" -v state="$system_opt_state" '
        function trim(text) { sub(/^[ \t]+/, "", text); sub(/[ \t\r]+$/, "", text); return text }
        function write() { if (mode == "edit" && state == "present" && !written++) print ENVIRON["NAME"] "=" ENVIRON["VALUE"] }
        {
            key = trim(substr($0, 1, index($0, "=") - 1))
            sub(/^-/, "", key)
            if (key ~ /^[^\/]*\./) { gsub(/\//, "\n", key); gsub(/\./, "/", key); gsub(/\n/, ".", key) }
        }
        key != ENVIRON["KEY"] { if (mode == "edit") print; next }
        mode == "values" { print "=" trim(substr($0, index($0, "=") + 1)) }
        { write() }
        END { write() }'
}

system_sysctl_read_file() ( # values|edit
    local text=.
    if rb_enter_target "$system_opt_file" && [ -e "$rb_leaf" ]; then text=$(rb_print_entry && echo .) || exit 1; fi
    printf '%s' "${text%.}" | system_sysctl_filter "$1"
)

system_sysctl_is_saved() {
    system_saved=$(system_sysctl_read_file values) || rb_refuse "cannot read $system_opt_file"
    system_saved=$(printf '%s\n' "$system_saved" | tail -n 1)
    [ "$system_saved" = "${system_opt_value+=$system_opt_value}" ]
}

# Succeeds if the running kernel needs no change. The kernel prints a value in its own way: with tabs between numbers,
# in decimal, and with sorted and merged ranges. A short list of numbers sets only the first ones.
system_sysctl_is_loaded() {
    [ -n "${system_opt_load-}" ] || return 0
    if [ ! -f "/proc/sys/$system_opt_key" ]; then
        [ -z "${system_opt_ignoreerrors-}" ] || return 0
        rb_refuse "the kernel has no parameter $system_opt_name. Correct the name, or load its module in an earlier step"
    fi
    system_current=$(cat "/proc/sys/$system_opt_key" 2>/dev/null) ||
        rb_refuse "$system_opt_name cannot be read, so a rollback could not restore it. Use a \`command\` step"
    if CURRENT=$system_current VALUE=$system_opt_value awk -v key="$system_opt_key" '
        function decimal(text,    base, result, i) {
            if (text !~ /^0([xX][0-9a-fA-F]+|[0-7]+)$/) return text ""
            base = sub(/^0[xX]/, "", text) ? 16 : 8
            for (i = 1; i <= length(text); i++) result = result * base + index("123456789abcdef", tolower(substr(text, i, 1)))
            return sprintf("%.0f", result)
        }
        function expand(text, set,    ranges, range, ends, last, i) {
            split(text, ranges, ",")
            for (range in ranges) {
                last = split(ranges[range], ends, "-")
                for (i = ends[1] + 0; last && i <= ends[last] + 0 && i <= 65536; i++) set[i]
            }
        }
        BEGIN {
            if (key ~ /(reserved_ports|watchdog_cpumask)$/) {
                expand(ENVIRON["CURRENT"], current); expand(ENVIRON["VALUE"], wanted)
                for (i in current) if (!(i in wanted)) exit 1
                for (i in wanted) if (!(i in current)) exit 1
                exit 0
            }
            has = split(ENVIRON["CURRENT"], current, " "); needs = split(ENVIRON["VALUE"], wanted, " ")
            if (has != needs && (!needs || ENVIRON["CURRENT"] !~ /\t/)) exit 1
            for (i = 1; i <= needs; i++) if (current[i] "" != wanted[i] "" && current[i] "" != decimal(wanted[i])) exit 1
        }'; then return 0; fi
    [ -w "/proc/sys/$system_opt_key" ] || rb_refuse "$system_opt_name is read-only on this host. To change only the file, set \`reload: false\`"
    return 1
}

# The undo would write 1, which removes the addresses of every interface, including those that have IPv6 already.
system_sysctl_require_reversible() {
    local item
    [ "$system_opt_key/${system_opt_irreversible-}" = net/ipv6/conf/all/disable_ipv6/ ] || return 0
    item=$(find /proc/sys/net/ipv6/conf -name disable_ipv6 ! -path '*/all/*' ! -path '*/default/*' -exec grep -lx 0 {} + |
        cut -d / -f 7 | head -n 1)
    [ -z "$item" ] ||
        rb_refuse "a rollback would remove the IPv6 addresses of $item. Set the parameter of each interface, or set \`irreversible: true\`"
}

system_sysctl_plan() {
    if ! system_sysctl_is_loaded; then
        system_sysctl_require_reversible
        system_print_difference "running kernel" "$system_current" "$system_opt_value" | tr '\t' ' '
    fi
    if ! system_sysctl_is_saved; then
        [ -d "${system_opt_file%/*}/" ] || rb_refuse "the directory of $system_opt_file does not exist. Create it in an earlier step"
        system_saved=${system_saved#=}
        printf '%s\n' "$system_opt_file: ${system_saved:-(none)} -> ${system_opt_value-(none)}"
    fi
    [ "$system_opt_state" = absent ] || system_sysctl_warn_about_boot
}

# At boot, systemd reads the files in the order of their names, and the last value wins. See sysctl.d(5).
system_sysctl_warn_about_boot() {
    local files path
    files=$(find /etc/sysctl.d /run/sysctl.d /usr/local/lib/sysctl.d /usr/lib/sysctl.d -maxdepth 1 -name '*.conf' \
        -printf '%f %p\n' 2>/dev/null || :)
    case $system_opt_file in */sysctl.d/*.conf) set -- "${system_opt_file##*/} $system_opt_file" ;; *) set -- ;; esac
    printf '%s\n' "$files" "$@" | sort -s -u -r -k 1,1 | {
        while read -r _ path; do
            [ "$(readlink -f -- "$path")" != "$(readlink -f -- "$system_opt_file")" ] || exit 0
            [ -r "$path" ] || continue
            case $(system_sysctl_filter values <"$path" | tail -n 1) in
                '') continue ;;
                "=$system_opt_value") ;;
                *) system_warn "$path gives $system_opt_name another value at the next boot" ;;
            esac
            exit 0
        done
        system_warn "systemd does not read $system_opt_file at boot"
    }
}

# Prints "path:value" for the parameter and for those that the kernel may change together with it. For example,
# net.ipv4.ip_forward resets settings of every interface, and vm.dirty_bytes clears vm.dirty_ratio.
system_sysctl_list_related() {
    local root
    case $system_opt_key in
        net/*) root=$(printf '%s\n' "$system_opt_key" | cut -d / -f 1,2) ;;
        *) root=${system_opt_key%%/*} ;;
    esac
    # Reading stat_refresh is a command, and ns_last_pid changes by itself. Some parameters are unreadable until set.
    find "/proc/sys/$root" -type f -perm -600 ! -name stat_refresh ! -name ns_last_pid -exec grep -saH -m 1 '' {} + || :
}

system_sysctl_apply() {
    local differences file is_saved
    differences=$(system_sysctl_plan)
    system_exit_if_unchanged "$differences"
    file=$system_opt_file
    if rb_enter_target "$file"; then file=$rb_path; fi
    printf '%s\n' "$file" >"$system_record/own"
    is_saved=
    if system_sysctl_is_saved; then is_saved=yes; fi
    system_begin_snapshot "content 0 $file"
    # The kernel comes first, so that a value that it rejects never reaches the file.
    if ! system_sysctl_is_loaded; then
        system_sysctl_record "$system_snapshot/kernel-before"
        system_status=0
        printf '%s\n' "$system_opt_value" | cat >"/proc/sys/$system_opt_key" || system_status=$?
        system_sysctl_record "$system_snapshot/kernel-after"
        [ "$system_status" = 0 ] || rb_fail "the kernel rejected the value \"$system_opt_value\" for $system_opt_name"
    fi
    [ -z "$is_saved" ] || return 0
    rb_enter_recorded_parent "$file" || rb_fail "another process has just replaced the directory of $file"
    system_create_missing_file
    system_edit_entry system_sysctl_filter edit
}

system_sysctl_record() { # file
    [ ! -e "$1" ] || return 0
    system_sysctl_list_related >"$1.part"
    system_commit_file "$1"
}

# Prints "path:value" for each parameter that the undo must still write.
system_sysctl_list_unrestored() { # snapshot
    system_sysctl_list_related | awk -F : 'FILENAME == ARGV[1] { wanted[$1] = $0; next }
        ($1 in wanted) && wanted[$1] != $0 { print wanted[$1] }' "$1/kernel-wanted" -
}

# Writing the old value has side effects of its own, so all other parameters must return to their values at the start of
# the undo. That includes a parameter that somebody has set since the step.
system_sysctl_choose_values() { # snapshot
    [ ! -e "$1/kernel-wanted" ] || return 0
    if [ ! -e "$1/kernel-after" ]; then
        system_sysctl_list_related | grep -vxF -f "$1/kernel-before" >"$1/kernel-changed" || :
        cp -- "$1/kernel-before" "$1/kernel-original"
        cut -d : -f 1 "$1/kernel-changed" | grep -vxF "/proc/sys/$system_opt_key" >>"$1/unknown" || :
        grep -F "/proc/sys/$system_opt_key:" "$1/kernel-changed" >"$1/kernel-after" || :
    fi
    system_sysctl_list_related | NOTES=$system_record/notes awk -F : '
        FILENAME == ARGV[1] { before[$1] = $0; next }
        FILENAME == ARGV[2] { if (($1 in before) && before[$1] != $0) after[$1] = $0; next }
        !($1 in after) || $0 == before[$1] { print; next }
        $0 == after[$1] { print before[$1]; next }
        { print; print $1 " was changed after the step, and keeps its value." >>ENVIRON["NOTES"] }' \
        "$1/kernel-before" "$1/kernel-after" - >"$1/kernel-wanted.part"
    system_commit_file "$1/kernel-wanted"
}

system_sysctl_restore_kernel() {
    local snapshot="$1" item
    system_sysctl_choose_values "$snapshot"
    # General parameters come before those that they overwrite. Only the final state counts, because the kernel rejects
    # some old values: vm.dirty_bytes returns to 0 only when vm.dirty_ratio is written.
    for item in "/proc/sys/$system_opt_key:" /all/ /default/ / /; do
        system_sysctl_list_unrestored "$snapshot" | grep -F -e "$item" | while IFS= read -r system_entry; do
            printf '%s\n' "${system_entry#*:}" 2>/dev/null >"${system_entry%%:*}" || :
        done
    done
    system_entry=$(system_sysctl_list_unrestored "$snapshot" | cut -d : -f 1 | paste -s -d ' ')
    # Others may set parameters before the next attempt.
    [ -z "$system_entry" ] || rm -- "$snapshot/kernel-wanted"
    [ -z "$system_entry" ] || rb_fail "the kernel does not accept the previous value of $system_entry"
    rm -- "$snapshot/kernel-before"
}

system_sysctl_undo() {
    local number
    system_revert_snapshots
    for number in $(system_list_snapshots); do
        [ ! -e "$system_record/$number/kernel-before" ] || system_sysctl_restore_kernel "$system_record/$number"
    done
}
