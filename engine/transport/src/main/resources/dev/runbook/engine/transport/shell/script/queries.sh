# Queries. Each query prints its result as raw bytes. The results "missing" and "refused" are reported as separate
# marks.

rb_exit_not_found() {
    rb_print_mark missing
    exit 0
}

# Sets rb_executable to the path of an executable.
rb_locate() { # binary
    rb_remaining=$PATH:
    while [ -n "$rb_remaining" ]; do
        rb_executable=${rb_remaining%%:*}/$1
        rb_remaining=${rb_remaining#*:}
        # Skip relative PATH entries, because their meaning depends on the working directory.
        case $rb_executable in /*/*) if [ -f "$rb_executable" ] && [ -x "$rb_executable" ]; then return 0; fi ;; esac
    done
    return 1
}

rb_stat() { # path
    rb_exists "$1" || rb_exit_not_found
    rb_label=
    if rb_has_selinux; then rb_label=$(stat -c %C -- "$1" 2>/dev/null) || :; fi
    rb_mounted=no
    if [ -d "$1" ] && [ ! -L "$1" ] && rb_is_mount "$1"; then rb_mounted=yes; fi
    exec stat -c "%f %u %g %s %.9Y %d $rb_mounted %h %i ${rb_label:-?}" -- "$1"
}

# The functions whose names end in _each answer a query for many paths (QueryExecution.java). They print each path and
# its answer, both followed by a NUL byte. The answer for a missing path is empty. Any path may be left out.
# Each write can become an SSH packet, so the functions collect their answers.
rb_print_answer() { # path answer [path answer]...
    printf '%s\000%s\000' "$@"
}

rb_stat_each() { # path...
    rb_label='?'
    if rb_has_selinux; then rb_label=%C; fi
    # The two lists hold references such as "${12}", so eval never parses a path.
    rb_missing_arguments='' rb_existing_arguments='' rb_argument_number=0
    for rb_item; do
        rb_argument_number=$((rb_argument_number + 1))
        if ! rb_exists "$rb_item"; then
            rb_missing_arguments="$rb_missing_arguments \"\${$rb_argument_number}\" ''"
        elif [ -d "$rb_item" ] && [ ! -L "$rb_item" ] && rb_is_mount "$rb_item"; then
            stat --printf "%n\\000%f %u %g %s %.9Y %d yes %h %i $rb_label\\000" -- "$rb_item"
        else
            rb_existing_arguments="$rb_existing_arguments \"\${$rb_argument_number}\""
        fi
    done
    [ -z "$rb_missing_arguments" ] || eval "rb_print_answer $rb_missing_arguments"
    eval "set -- $rb_existing_arguments"
    [ $# = 0 ] || exec stat --printf "%n\\000%f %u %g %s %.9Y %d no %h %i $rb_label\\000" -- "$@"
}

rb_resolve_each() { # path...
    # For a few paths, the process costs more than it saves.
    [ $# -lt 8 ] || rb_all_mount_points=$(exec cut -d ' ' -f 5 /proc/self/mountinfo 2>/dev/null) || rb_all_mount_points=
    for rb_item; do
        shift
        if rb_exists "$rb_item"; then
            rb_find_resolved_path "$rb_item"
            set -- "$@" "$rb_item" "$rb_read_only_reason:$rb_resolved"
        else
            set -- "$@" "$rb_item" ''
        fi
    done
    rb_print_answer "$@"
}

rb_hash_each() { # seconds path...
    rb_seconds=$1
    shift
    for rb_item; do
        shift
        if ! rb_exists "$rb_item"; then
            rb_print_answer "$rb_item" ''
        elif [ -f "$rb_item" ] && [ -r "$rb_item" ]; then
            set -- "$@" "$rb_item"
        fi
    done
    [ $# != 0 ] || return 0
    # sha256sum prints one line for each file. The line starts with a backslash if the name had to be escaped.
    rb_sums=$(exec timeout "$rb_seconds" sha256sum -- "$@")
    set -f
    IFS='
'
    for rb_line in $rb_sums; do
        rb_line=${rb_line#\\}
        set -- "$@" "$1" "${rb_line%% *}"
        shift
    done
    rb_print_answer "$@"
}

# Reads many files with one process. The first line has a character for each path: "+" if its content follows, "-" if it
# is missing, and "?" if it is left out. QueryResultParser.parseTexts splits the rest at the headers that head prints.
rb_read_texts() { # bytes path...
    rb_limit=$1 rb_line=
    shift
    for rb_item; do
        shift
        if [ -f "$rb_item" ] && [ -r "$rb_item" ]; then
            rb_line=$rb_line+
            set -- "$@" "$rb_item"
        elif [ -e "$rb_item" ]; then
            rb_line="$rb_line?"
        else
            rb_line=$rb_line-
        fi
    done
    printf '%s\n' "$rb_line"
    [ $# = 0 ] || exec head -v -c "$rb_limit" -- "$@"
}

# Prints the reason, if any, why the path cannot be modified, and the resolved path. The kernel reports a file as not
# writable for root if the file is immutable or its file system is read-only.
rb_resolve_path() { # path
    rb_exists "$1" || rb_exit_not_found
    rb_find_resolved_path "$1"
    printf '%s' "$rb_read_only_reason:$rb_resolved"
}

rb_find_resolved_path() { # path
    rb_resolved=$1
    rb_remaining=$1
    while [ -n "$rb_remaining" ]; do
        if [ -L "$rb_remaining" ]; then
            rb_resolved=$(readlink -f -- "$1") || rb_resolved=$1
            break
        fi
        rb_remaining=${rb_remaining%/*}
    done
    rb_read_only_reason=
    if [ "$rb_uid" != 0 ] && [ -d "$rb_resolved" ] && [ ! -x "$rb_resolved" ]; then
        rb_read_only_reason=not-searchable
    elif [ -e "$rb_resolved" ]; then
        if [ ! -w "$rb_resolved" ]; then
            rb_read_only_reason=immutable
            [ "$rb_uid" = 0 ] || rb_read_only_reason=not-writable
            case ,$(findmnt -n -o OPTIONS -T "$rb_resolved"), in *,ro,*) rb_read_only_reason=read-only ;; esac
        elif [ -f "$rb_resolved" ] && rb_may_be_mount_point "$rb_resolved"; then
            rb_find_parent "$rb_resolved"
            rb_is_same_mount "$rb_resolved" "$rb_directory" || rb_read_only_reason=mounted
        fi
    fi
}

# Fails if rb_resolve_each has listed the mount points, and none of them contains the name of the file. The kernel escapes
# white space and backslashes in that list.
rb_may_be_mount_point() { # file
    case ${1##*/} in *[!A-Za-z0-9._-]*) return 0 ;; esac
    case ${rb_all_mount_points:-} in '' | *"/${1##*/}"*) return 0 ;; esac
    return 1
}

rb_read_link() { # path
    [ -L "$1" ] || rb_exit_not_found
    readlink -n -- "$1"
}

rb_read_text() { # path bytes
    [ -e "$1" ] || rb_exit_not_found
    [ ! -d "$1" ] || rb_refuse "$1 is a directory"
    exec head -c "$2" -- "$1"
}

# Prints blocks of a file. The output is compressed if gzip is installed, because the data is mostly text or zeros. The
# first byte indicates whether the output is compressed.
rb_read_blocks() { # path first count
    [ -e "$1" ] || rb_exit_not_found
    [ -f "$1" ] || rb_refuse "$1 is not a regular file"
    if rb_has_command gzip; then
        printf z
        dd if="$1" bs=4096 skip="$2" count="$3" 2>/dev/null | gzip -1 -c
    else
        printf p
        dd if="$1" bs=4096 skip="$2" count="$3" 2>/dev/null
    fi
}

rb_list_directory() { # path
    [ -d "$1" ] || {
        if rb_exists "$1"; then rb_refuse "$1 is not a directory"; fi
        rb_exit_not_found
    }
    cd -- "$1"
    for rb_name in * .*; do
        case $rb_name in . | ..) continue ;; esac
        if rb_exists "./$rb_name"; then printf '%s\000' "$rb_name"; fi
    done
}

# Prints the units that start this executable, and the cgroups of other processes that run the executable.
rb_find_services_for_binary() { # binary
    if rb_has_systemd; then
        timeout 10 systemctl show --no-pager --property=Id,ExecStart -- '*.service' | {
            rb_unit='' rb_starts=''
            while IFS= read -r rb_line || [ -n "$rb_unit" ]; do
                case $rb_line in
                    Id=*) rb_unit=${rb_line#Id=} ;;
                    "ExecStart={ path="*"/$1 ; "*) rb_starts=yes ;;
                    '')
                        [ -z "$rb_starts" ] || printf '%s\000' "$rb_unit"
                        rb_unit='' rb_starts=''
                        ;;
                esac
            done
        }
    fi
    for rb_process in /proc/[0-9]*; do
        rb_name=
        { read -r rb_name <"$rb_process/comm"; } 2>/dev/null || :
        [ "$rb_name" = "$1" ] || continue
        { while IFS= read -r rb_line; do rb_group=${rb_line##*:}; done <"$rb_process/cgroup"; } 2>/dev/null || continue
        printf '%s\000' "${rb_group##*/}"
    done
}

# Sets rb_ancestor to the path, or to its nearest existing parent.
rb_find_existing_ancestor() { # path
    rb_ancestor=$1
    while [ ! -e "$rb_ancestor" ]; do
        rb_find_parent "$rb_ancestor"
        rb_ancestor=$rb_directory
    done
}

rb_print_free_space() { # path
    rb_find_existing_ancestor "$1"
    stat -f -c '%a %S' -- "$rb_ancestor"
}

# If several file systems are mounted on one directory, findmnt prints the visible file system last.
rb_print_file_system() { # path
    rb_find_existing_ancestor "$1"
    stat -f -c '%S %b %a %c %d' -- "$rb_ancestor"
    findmnt -n -o TARGET -T "$rb_ancestor" | tail -n 1
    findmnt -n -o OPTIONS -T "$rb_ancestor" | tail -n 1
}

# Prints the type of the path's file system, the outermost mount point on the way to the path that is configured but not
# mounted, and the file that configures it.
rb_print_mount_state() { # path
    rb_remaining=$(readlink -m -- "$1")
    rb_find_existing_ancestor "$rb_remaining"
    rb_type=$(stat -f -c %T -- "$rb_ancestor")
    rb_missing='' rb_source=''
    while [ -n "${rb_remaining#/}" ]; do
        if ! { [ -d "$rb_remaining" ] && rb_is_mount "$rb_remaining"; } && rb_find_mount_configuration "$rb_remaining"; then
            rb_missing=$rb_remaining rb_source=$rb_file
        fi
        rb_remaining=${rb_remaining%/*}
    done
    printf '%s\000%s\000%s' "$rb_type" "$rb_missing" "$rb_source"
}

# Sets rb_file to the file that configures a mount on the directory. Entries with the option noauto and disabled units
# count too, because encrypted disks are often mounted by hand or by the service that needs them.
rb_find_mount_configuration() { # directory
    rb_file=/etc/fstab
    if findmnt --fstab --mountpoint "$1" >/dev/null 2>&1; then return 0; fi
    # systemd ships tmp.mount even for hosts that do not use it.
    if [ "$1" = /tmp ] || ! rb_has_systemd; then return 1; fi
    # systemd-escape loads dozens of libraries, and most paths need no escaping.
    case $1 in
        *[!A-Za-z0-9_/]*) rb_unit=$(systemd-escape --path --suffix=mount -- "$1") || return 1 ;;
        *)
            rb_unit=${1#/}.mount
            while [ "${rb_unit#*/}" != "$rb_unit" ]; do rb_unit=${rb_unit%%/*}-${rb_unit#*/}; done
            ;;
    esac
    # Look for the file, because systemd may not respond, and keeps reporting a unit after its file was removed.
    for rb_file in /etc /run /usr/local/lib /usr/lib /lib; do
        rb_file=$rb_file/systemd/system/$rb_unit
        # A masked unit is an empty file or a link to /dev/null.
        if [ -e "$rb_file" ]; then
            [ -s "$rb_file" ]
            return
        fi
    done
    return 1
}

# Prints what the unit's processes and systemd have logged about the last start, and nothing about earlier starts.
rb_read_unit_log() { # unit
    rb_has_systemd || rb_exit_not_found
    rb_invocation=$(timeout 5 systemctl show --property=InvocationID -- "$1")
    rb_invocation=${rb_invocation#*=}
    [ -n "$rb_invocation" ] || rb_exit_not_found
    # If a service writes directly to the journal, only the priority of an entry shows that the message is fatal.
    timeout 5 journalctl -q --no-pager -o cat -p crit -n 1 "_SYSTEMD_INVOCATION_ID=$rb_invocation" | sed 's/^[^{]/critical: &/' |
        tail -c 500000
    timeout 5 journalctl -q --no-pager -o cat -n 500 "_SYSTEMD_INVOCATION_ID=$rb_invocation" + "INVOCATION_ID=$rb_invocation" |
        tail -c 500000
}

rb_print_directory_size() { # path seconds
    [ -e "$1" ] || rb_exit_not_found
    timeout "$2" du -sH --block-size=1 -- "$1"
}

rb_print_sha256() { # path seconds
    rb_exists "$1" || rb_exit_not_found
    [ -f "$1" ] || rb_refuse "$1 is not a regular file"
    timeout "$2" sha256sum <"$1"
}

rb_print_unit_properties() { # unit names
    rb_has_systemd || rb_exit_not_found
    timeout 10 systemctl show --no-pager --property="$2" -- "$1"
}

# systemctl separates the units with an empty line. If a value has such a line too, the count is wrong and no unit gets
# an answer. The same holds for a pattern, which may match any number of units.
rb_show_each() { # names unit...
    rb_names=$1
    shift
    if ! rb_has_systemd; then
        for rb_item; do rb_print_answer "$rb_item" ''; done
        return 0
    fi
    case $* in *[*?[]*) return 0 ;; esac
    rb_output=$(exec timeout 10 systemctl show --no-pager --property="$rb_names" -- "$@") || return 1
    rb_separator='

'
    rb_output=$rb_output$rb_separator
    for rb_item; do
        shift
        rb_line=${rb_output%%"$rb_separator"*}
        case $rb_line in [A-Z]*=*) ;; *) return 0 ;; esac
        set -- "$@" "$rb_item" "$rb_line"
        rb_output=${rb_output#"$rb_line$rb_separator"}
    done
    [ -n "$rb_output" ] || rb_print_answer "$@"
}

rb_find_tool() { # binary version-argument...
    rb_locate "$1" || rb_exit_not_found
    shift
    printf '%s\000' "$rb_executable"
    if [ $# -gt 0 ]; then
        timeout 10 "$rb_executable" "$@" </dev/null 2>&1 3<&- 4>&- | head -n 1
    fi
}

# Prints how long the threads of a program have waited for a CPU. The value is the sum of the second field of schedstat,
# which includes the time during which the cgroup was throttled.
rb_print_cpu_wait() { # binary
    rb_total=
    set +f
    for rb_process in /proc/[0-9]*; do
        { read -r rb_name <"$rb_process/comm"; } 2>/dev/null || continue
        [ "$rb_name" = "$1" ] || continue
        for rb_thread in "$rb_process"/task/*/schedstat; do
            if { read -r _ rb_waited _ <"$rb_thread"; } 2>/dev/null; then rb_total=$((${rb_total:-0} + rb_waited)); fi
        done
    done
    [ -n "$rb_total" ] || rb_exit_not_found
    echo "$rb_total"
}

# Queries all servers in parallel, because most of them are not expected to respond.
rb_print_served_certificates() { # host:port...
    rb_has_command openssl || rb_exit_not_found
    (
        for rb_server; do
            printf '%s %s\n' "$rb_server" "$(timeout 2 openssl s_client -connect "$rb_server" </dev/null 2>/dev/null |
                sed -n '/^-----END/q; /^-----BEGIN/,$p' | sed 1d | tr -d '\n')" &
        done
        wait
    ) 3<&- 4>&-
}
