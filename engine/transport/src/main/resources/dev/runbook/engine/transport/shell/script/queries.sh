# Queries. Each query prints its result as raw bytes. The results "missing" and "refused" are reported as separate
# marks.
# Globals: rb_all_mount_points rb_ancestor rb_executable rb_file rb_group rb_line rb_name rb_read_only_reason rb_resolved rb_unit

rb_exit_not_found() {
    rb_print_mark missing
    exit 0
}

# Sets rb_executable to the path of an executable.
rb_locate() { # binary
    local remaining
    remaining=$PATH:
    while [ -n "$remaining" ]; do
        rb_executable=${remaining%%:*}/$1
        remaining=${remaining#*:}
        # Skip relative PATH entries, because their meaning depends on the working directory.
        case $rb_executable in /*/*) if [ -f "$rb_executable" ] && [ -x "$rb_executable" ]; then return 0; fi ;; esac
    done
    return 1
}

rb_stat() { # path
    local label mounted
    rb_exists "$1" || rb_exit_not_found
    label=
    if rb_has_selinux; then label=$(stat -c %C -- "$1" 2>/dev/null) || :; fi
    mounted=no
    if [ -d "$1" ] && [ ! -L "$1" ] && rb_is_mount "$1"; then mounted=yes; fi
    exec stat -c "%f %u %g %s %.9Y %d $mounted %h %i ${label:-?}" -- "$1"
}

# The functions whose names end in _each answer a query for many paths (QueryExecution.java). They print each path and
# its answer, both followed by a NUL byte. The answer for a missing path is empty. Any path may be left out.
# Each write can become an SSH packet, so the functions collect their answers.
rb_print_answer() { # path answer [path answer]...
    printf '%s\000%s\000' "$@"
}

rb_stat_each() { # path...
    local label missing_arguments existing_arguments argument_number item
    label='?'
    if rb_has_selinux; then label=%C; fi
    # The two lists hold references such as "${12}", so eval never parses a path.
    missing_arguments='' existing_arguments='' argument_number=0
    for item; do
        argument_number=$((argument_number + 1))
        if ! rb_exists "$item"; then
            missing_arguments="$missing_arguments \"\${$argument_number}\" ''"
        elif [ -d "$item" ] && [ ! -L "$item" ] && rb_is_mount "$item"; then
            stat --printf "%n\\000%f %u %g %s %.9Y %d yes %h %i $label\\000" -- "$item"
        else
            existing_arguments="$existing_arguments \"\${$argument_number}\""
        fi
    done
    [ -z "$missing_arguments" ] || eval "rb_print_answer $missing_arguments"
    eval "set -- $existing_arguments"
    [ $# = 0 ] || exec stat --printf "%n\\000%f %u %g %s %.9Y %d no %h %i $label\\000" -- "$@"
}

rb_resolve_each() { # path...
    local item
    # For a few paths, the process costs more than it saves.
    [ $# -lt 8 ] || rb_all_mount_points=$(exec cut -d ' ' -f 5 /proc/self/mountinfo 2>/dev/null) || rb_all_mount_points=
    for item; do
        shift
        if rb_exists "$item"; then
            rb_find_resolved_path "$item"
            set -- "$@" "$item" "$rb_read_only_reason:$rb_resolved"
        else
            set -- "$@" "$item" ''
        fi
    done
    rb_print_answer "$@"
}

rb_hash_each() { # seconds path...
    local seconds="$1" item sums
    shift
    for item; do
        shift
        if ! rb_exists "$item"; then
            rb_print_answer "$item" ''
        elif [ -f "$item" ] && [ -r "$item" ]; then
            set -- "$@" "$item"
        fi
    done
    [ $# != 0 ] || return 0
    # sha256sum prints one line for each file. The line starts with a backslash if the name had to be escaped.
    sums=$(exec timeout "$seconds" sha256sum -- "$@")
    set -f
    IFS='
'
    for rb_line in $sums; do
        rb_line=${rb_line#\\}
        set -- "$@" "$1" "${rb_line%% *}"
        shift
    done
    rb_print_answer "$@"
}

# Reads many files with one process. The first line has a character for each path: "+" if its content follows, "-" if it
# is missing, and "?" if it is left out. QueryResultParser.parseTexts splits the rest at the headers that head prints.
rb_read_texts() { # bytes path...
    local limit="$1" item
    rb_line=
    shift
    for item; do
        shift
        if [ -f "$item" ] && [ -r "$item" ]; then
            rb_line=$rb_line+
            set -- "$@" "$item"
        elif [ -e "$item" ]; then
            rb_line="$rb_line?"
        else
            rb_line=$rb_line-
        fi
    done
    printf '%s\n' "$rb_line"
    [ $# = 0 ] || exec head -v -c "$limit" -- "$@"
}

# Prints the reason, if any, why the path cannot be modified, and the resolved path. The kernel reports a file as not
# writable for root if the file is immutable or its file system is read-only.
rb_resolve_path() { # path
    rb_exists "$1" || rb_exit_not_found
    rb_find_resolved_path "$1"
    printf '%s' "$rb_read_only_reason:$rb_resolved"
}

rb_find_resolved_path() { # path
    local remaining="$1" path="$1"
    rb_resolved=$path
    while [ -n "$remaining" ]; do
        if [ -L "$remaining" ]; then
            rb_resolved=$(readlink -f -- "$path") || rb_resolved=$path
            break
        fi
        remaining=${remaining%/*}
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
rb_read_blocks() {
    local path="$1" first="$2" count="$3" failure
    [ -e "$path" ] || rb_exit_not_found
    [ -f "$path" ] || rb_refuse "$path is not a regular file"
    set -- dd if="$path" bs=4096 skip="$first" count="$count" iflag=fullblock status=none
    if rb_has_command gzip; then
        printf z
        # A pipeline has only the status of its last command, and a failed read must not look like the end of the file.
        { failure=$({ { "$@" || echo failed >&8; } | gzip -1 -c >&9; } 8>&1); } 9>&1
        [ -z "$failure" ]
    else
        printf p
        "$@"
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
    local unit starts process
    if rb_has_systemd; then
        timeout 10 systemctl show --no-pager --property=Id,ExecStart -- '*.service' | {
            unit='' starts=''
            while IFS= read -r rb_line || [ -n "$unit" ]; do
                case $rb_line in
                    Id=*) unit=${rb_line#Id=} ;;
                    "ExecStart={ path="*"/$1 ; "*) starts=yes ;;
                    '')
                        [ -z "$starts" ] || printf '%s\000' "$unit"
                        unit='' starts=''
                        ;;
                esac
            done
        }
    fi
    for process in /proc/[0-9]*; do
        rb_name=
        { read -r rb_name <"$process/comm"; } 2>/dev/null || :
        [ "$rb_name" = "$1" ] || continue
        { while IFS= read -r rb_line; do rb_group=${rb_line##*:}; done <"$process/cgroup"; } 2>/dev/null || continue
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
    local remaining type missing source
    remaining=$(readlink -m -- "$1")
    rb_find_existing_ancestor "$remaining"
    type=$(stat -f -c %T -- "$rb_ancestor")
    missing='' source=''
    while [ -n "${remaining#/}" ]; do
        if ! { [ -d "$remaining" ] && rb_is_mount "$remaining"; } && rb_find_mount_configuration "$remaining"; then
            missing=$remaining source=$rb_file
        fi
        remaining=${remaining%/*}
    done
    printf '%s\000%s\000%s' "$type" "$missing" "$source"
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
    local invocation
    rb_has_systemd || rb_exit_not_found
    invocation=$(timeout 5 systemctl show --property=InvocationID -- "$1")
    invocation=${invocation#*=}
    [ -n "$invocation" ] || rb_exit_not_found
    # If a service writes directly to the journal, only the priority of an entry shows that the message is fatal.
    timeout 5 journalctl -q --no-pager -o cat -p crit -n 1 "_SYSTEMD_INVOCATION_ID=$invocation" | sed 's/^[^{]/critical: &/' |
        tail -c 500000
    timeout 5 journalctl -q --no-pager -o cat -n 500 "_SYSTEMD_INVOCATION_ID=$invocation" + "INVOCATION_ID=$invocation" |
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
    local names="$1" item output separator
    shift
    if ! rb_has_systemd; then
        for item; do rb_print_answer "$item" ''; done
        return 0
    fi
    case $* in *[*?[]*) return 0 ;; esac
    output=$(exec timeout 10 systemctl show --no-pager --property="$names" -- "$@") || return 1
    separator='

'
    output=$output$separator
    for item; do
        shift
        rb_line=${output%%"$separator"*}
        case $rb_line in [A-Z]*=*) ;; *) return 0 ;; esac
        set -- "$@" "$item" "$rb_line"
        output=${output#"$rb_line$separator"}
    done
    [ -n "$output" ] || rb_print_answer "$@"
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
    local total='' process thread waited
    set +f
    for process in /proc/[0-9]*; do
        { read -r rb_name <"$process/comm"; } 2>/dev/null || continue
        [ "$rb_name" = "$1" ] || continue
        for thread in "$process"/task/*/schedstat; do
            if { read -r _ waited _ <"$thread"; } 2>/dev/null; then total=$((${total:-0} + waited)); fi
        done
    done
    [ -n "$total" ] || rb_exit_not_found
    echo "$total"
}

# Queries all servers in parallel, because most of them are not expected to respond.
rb_print_served_certificates() { # host:port...
    local server
    rb_has_command openssl || rb_exit_not_found
    (
        for server; do
            printf '%s %s\n' "$server" "$(timeout 2 openssl s_client -connect "$server" </dev/null 2>/dev/null |
                sed -n '/^-----END/q; /^-----BEGIN/,$p' | sed 1d | tr -d '\n')" &
        done
        wait
    ) 3<&- 4>&-
}
