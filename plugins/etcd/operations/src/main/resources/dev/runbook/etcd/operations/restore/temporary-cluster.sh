# Runs a temporary cluster in a temporary directory that belongs to this run and that the run deletes. The cluster's
# processes are identified by the directory in their arguments, so they are found regardless of who started them or what
# was recorded about them. The members listen only on Unix sockets in the directory, so its mode keeps other users out.

# Refuses any temporary directory whose name does not contain this run's ID.
rb_require_temporary_directory() { # directory
    [ "${1##*/}" = "runbook-scratch-$rb_run_id" ] || rb_refuse "$1 is not a temporary directory of run $rb_run_id"
    [ -n "$rb_run" ] || rb_refuse "run $rb_run_id does not hold the lock on this host"
}

# Succeeds only if this run created the temporary directory.
rb_owns_temporary_directory() { # directory
    rb_recorded_directory=
    if [ -f "$rb_run/scratch" ]; then read -r rb_recorded_directory <"$rb_run/scratch"; fi
    [ "$rb_recorded_directory" = "$1" ] && [ -d "$1" ] && rb_is_private "$1"
}

rb_require_free_resources() { # directory disk-bytes memory-bytes advice
    local directory="$1" disk=$(($2 / 1048576)) memory=$(($3 / 1048576)) advice="$4" free key
    free=$(($(stat -f -c '%a * %S / 1048576' -- "$directory")))
    [ "$free" -ge "$disk" ] ||
        rb_refuse "$directory has $free MiB free, but $disk MiB are required${advice:+. Free up space, or specify a directory on another file system$advice}"
    while read -r key free _; do [ "$key" != MemAvailable: ] || break; done </proc/meminfo
    free=$((free / 1024))
    [ "$free" -ge "$memory" ] ||
        rb_refuse "$free MiB of memory are available, but $memory MiB are required${advice:+. Use another host, or free memory on this host$advice}"
}

rb_create_temporary_directory() { # directory disk-bytes memory-bytes
    rb_require_temporary_directory "$1"
    rb_temporary_directory=$1
    # Never report "already" for a directory that this run created, because this run must also delete the directory.
    if rb_owns_temporary_directory "$rb_temporary_directory"; then return 0; fi
    if rb_exists "$rb_temporary_directory"; then rb_refuse "$rb_temporary_directory already exists and was not created by run $rb_run_id"; fi
    rb_require_parent "$rb_temporary_directory"
    # Root runs programs from this directory.
    ! rb_is_replaceable "$rb_path" || rb_refuse "another user can replace a directory in $rb_parent. Specify a directory of root"
    rb_require_free_resources "$rb_parent" "$2" "$3" "; a restore drill with fewer members needs less"
    printf '%s\n' "$rb_temporary_directory" >"$rb_run/scratch"
    sync "$rb_run/scratch"
    mkdir -m 0700 -- "$rb_leaf"
    sync .
}

# Sets rb_pids to the members whose data directory, and the API server whose certificate directory, starts with the
# given prefix. The patterns are passed on standard input, because grep would otherwise match its own arguments.
rb_find_temporary_processes() { # data-directory
    # shellcheck disable=SC2062 # the patterns are file names
    rb_pids=$(printf '%s\n' "--data-dir=$1" "--cert-dir=$1" | grep -slF -f - /proc/[0-9]*/cmdline | tr -dc '0-9\n' | tr '\n' ' ') || :
    rb_pids=${rb_pids% }
}

# Copies a member's database. Every transaction changes a meta page, and etcd commits some each time that it starts. The
# copy is therefore repeated until the source still has the copied meta pages.
rb_copy_checked() { # member-directory target meta-bytes seconds
    for _ in 1 2 3 4 5; do
        rb_run_with_timeout "$4" cp --reflink=auto -- "$1/member/snap/db" "$2"
        [ "$(head -c "$3" -- "$2" | sha256sum)" != "$(head -c "$3" -- "$1/member/snap/db" | sha256sum)" ] || return 0
    done
    rb_fail "the database in $1 changed during each of 5 attempts to copy it; stop etcd on this host, and create a new plan"
}

# Copies a member's data. The copied WAL is truncated at the end position that the plan read, and a record is appended
# that marks all entries as committed.
rb_copy_member() { # directory name member-directory meta-bytes seconds wal-directory segment end record
    rb_require_temporary_directory "$1"
    rb_owns_temporary_directory "$1" || rb_refuse "$1 does not exist or was not created by this run"
    if rb_exists "$1/$2"; then rb_exit_already_done; fi
    rb_copy=$1/$2.part/member
    mkdir -p -- "$rb_copy/snap" "$rb_copy/wal"
    rb_copy_checked "$3" "$rb_copy/snap/db" "$4" "$5"
    for rb_file in "$3"/member/snap/*.snap "$3"/member/snap/*.snap.db "$6"/*.wal; do
        case $rb_file in
            *.wal) rb_target=$rb_copy/wal ;;
            *) rb_target=$rb_copy/snap ;;
        esac
        [ ! -e "$rb_file" ] || rb_run_with_timeout "$5" cp --reflink=auto -- "$rb_file" "$rb_target/"
        [ "${rb_file##*/}" != "$7" ] || break
    done
    [ -e "$rb_copy/wal/$7" ] || rb_fail "$6/$7 was removed after the plan was created; create a new plan"
    truncate -s "$8" -- "$rb_copy/wal/$7"
    printf %b "$9" >>"$rb_copy/wal/$7"
    mv -- "$1/$2.part" "$1/$2"
}

# Creates a snapshot from a member's database. A snapshot is the database followed by its 32-byte SHA-256.
rb_copy_database() { # directory path member-directory meta-bytes seconds
    rb_require_temporary_directory "$1"
    rb_owns_temporary_directory "$1" || rb_refuse "$1 does not exist or was not created by this run"
    if rb_exists "$2"; then rb_exit_already_done; fi
    rb_copy_checked "$3" "$2.part" "$4" "$5"
    rb_complete_snapshot "$2"
}

# Appends the SHA-256 to the database in PATH.part, and renames the file to PATH.
rb_complete_snapshot() { # path
    # A database consists of whole pages. Anything after them is the checksum from an interrupted attempt.
    truncate -s /512 -- "$1.part"
    rb_compute_large_sha256 "$1.part"
    rb_remaining=$rb_sum
    while [ -n "$rb_remaining" ]; do
        rb_rest=${rb_remaining#??}
        # shellcheck disable=SC2059 # the format string encodes the byte
        printf "\\$(printf %03o "0x${rb_remaining%"$rb_rest"}")" >>"$1.part"
        rb_remaining=$rb_rest
    done
    mv -- "$1.part" "$1"
}

# Renames the database in PATH.part to PATH for a later run, and writes its SHA-256 and size to PATH.sha256.
rb_keep_database() { # path
    local flush
    command sync "$1.part" &
    flush=$!
    rb_compute_large_sha256 "$1.part"
    printf '%s %s\n' "$rb_sum" "$(stat -c %s -- "$1.part")" >"$1.sha256"
    wait "$flush" || rb_fail "cannot write $1.part to the disk"
    sync "$1.sha256"
    mv -- "$1.part" "$1"
    sync "${1%/*}"
}

# grep also finds the values in old revisions and free pages, so a miss is certain. With -z, no line is longer than a value.
rb_require_unencrypted_data() { # directory name
    local status=0
    LC_ALL=C grep -rqzF k8s:enc: -- "$1/$2/member" || status=$?
    [ "$status" != 0 ] || rb_refuse "the data has encrypted values"
    [ "$status" = 1 ] || rb_refuse "grep cannot search $1/$2"
}

# Replaces the only WAL segment of a restored member. A hard link needs no space, and can be made again after a crash.
rb_replace_temporary_log() { # directory name path segment
    rb_require_temporary_directory "$1"
    rb_owns_temporary_directory "$1" || rb_refuse "$1 does not exist or was not created by this run"
    rm -f -- "$1/$2/member/wal/$4"
    ln -- "$3" "$1/$2/member/wal/$4"
}

# Clears the byte that enables authentication in the run's own copy of a snapshot.
rb_disable_temporary_authentication() { # directory path offset
    rb_require_temporary_directory "$1"
    rb_owns_temporary_directory "$1" || rb_refuse "$1 does not exist or was not created by this run"
    rb_output=$(dd if=/dev/zero of="$2" bs=1 count=1 seek="$3" conv=notrunc 2>&1) || rb_fail "$rb_output"
}

# Runs a command in a transient unit, which has its own resource limits and disappears when its process exits.
rb_start_temporary_unit() { # directory name memory-bytes seconds command...
    local directory="$1" name="$2" memory="$3" lifetime="$4"
    shift 4
    [ -d /run/systemd/system ] && rb_has_command systemd-run || return 1
    # shellcheck disable=SC2016 # the inner shell expands its own parameters
    timeout 20 systemd-run --quiet --collect --unit="${directory##*/}-$name" -p CPUWeight=5 -p IOWeight=1 \
        -p "MemoryMax=$memory" -p "RuntimeMaxSec=$lifetime" \
        sh -c 'cd -- "$1" && exec >>"$2.log" 2>&1 && shift 2 && exec "$@"' sh "$directory" "$name" "$@" </dev/null 3<&- 4>&- 9>&-
}

# Starts a member in a network namespace of its own. The isolation is "container" if the command creates the namespace.
# It is "preferred" if the member knows no real peer, so that it may also run where namespaces are not permitted.
rb_start_temporary_member() { # directory name memory-bytes seconds isolation etcdctl command...
    rb_require_temporary_directory "$1"
    rb_owns_temporary_directory "$1" || rb_refuse "$1 does not exist or was not created by this run"
    rb_temporary_directory=$1
    rb_name=$2
    rb_memory=$3
    rb_limit=$4
    rb_isolation=$5
    rb_etcdctl=$6
    shift 6
    [ -d "$rb_temporary_directory/$rb_name" ] || rb_refuse "$rb_temporary_directory/$rb_name does not exist"
    rb_find_temporary_processes "$rb_temporary_directory/$rb_name"
    if [ -n "$rb_pids" ]; then rb_exit_already_done; fi
    # Record whether a container is started. If not, the cleanup does not query the runtime, because a runtime that is
    # installed but not running is slow to fail.
    case "$1 $rb_etcdctl" in "ctr "* | *" k8s.io "*) : >"$rb_temporary_directory/containers" ;; esac
    [ -z "$rb_etcdctl" ] || printf 'exec %s "$@"\n' "$rb_etcdctl" >"$rb_temporary_directory/etcdctl"
    if [ "$rb_isolation" != container ]; then
        if rb_output=$(unshare --net true 2>&1); then
            set -- unshare --net "$@"
        elif unshare --map-root-user --net true 2>/dev/null; then
            set -- unshare --map-root-user --net "$@"
        elif [ "$rb_isolation" = required ]; then
            rb_refuse "temporary member $rb_name was not started, because it could reach the real members: $rb_output"
        fi
    fi
    # If systemd is missing or too old for one of the properties, only the process's own nice value limits its resource use.
    if ! rb_start_temporary_unit "$rb_temporary_directory" "$rb_name" "$rb_memory" "$rb_limit" "$@"; then
        (
            trap '' HUP PIPE
            cd -- "$rb_temporary_directory" || exit
            setsid timeout -k 5 "$rb_limit" "$@" </dev/null >>"$rb_temporary_directory/$rb_name.log" 2>&1 3<&- 4>&- 9>&- &
        )
    fi
}

# Sets rb_log_line to the log line that shows why a member exited. For a panic, this is the first line, not the last
# line of the stack trace. The search ignores the word "error", because warnings also have an "error" field.
rb_read_exit_reason() { # name
    rb_log_line=$(grep -s -m 1 -E '"level":"(panic|fatal)"|^(panic|fatal)| C [|] ' "$rb_temporary_directory/$1.log" || tail -n 1 "$rb_temporary_directory/$1.log") ||
        rb_log_line=
    rb_log_line=$(printf '%.600s' "${rb_log_line:-the log is missing or empty}")
}

# A member reports that it is ready only after it has applied every entry that was in its log.
rb_is_temporary_member_ready() { # name
    grep -qs -e 'ready to serve client requests' -e 'serving client traffic' "$rb_temporary_directory/$1.log"
}

rb_await_temporary_members() { # directory seconds name...
    rb_temporary_directory=$1
    rb_read_uptime
    rb_deadline=$((rb_uptime + $2 + 1))
    shift 2
    rb_init_backoff
    rb_previously_exited=
    while :; do
        rb_remaining=
        rb_exited=
        for rb_name; do
            if rb_is_temporary_member_ready "$rb_name"; then
                touch -- "$rb_temporary_directory/$rb_name.ready" 2>/dev/null || :
                continue
            fi
            rb_remaining="$rb_remaining $rb_name"
            rb_find_temporary_processes "$rb_temporary_directory/$rb_name"
            # With its low CPU weight, the process of a unit can take seconds to get its arguments on a busy host.
            [ -n "$rb_pids" ] || systemctl is-active --quiet -- "${rb_temporary_directory##*/}-$rb_name" 2>/dev/null ||
                rb_exited=$rb_name
        done
        [ -n "$rb_remaining" ] || return 0
        # Fail only if the process is missing twice in a row, because a process that is just starting does not have its
        # arguments yet.
        if [ -n "$rb_exited" ] && [ "$rb_exited" = "$rb_previously_exited" ]; then
            rb_read_exit_reason "$rb_exited"
            rb_fail "temporary member $rb_exited exited because etcd cannot start with its data. Log: $rb_log_line"
        fi
        rb_previously_exited=$rb_exited
        if rb_must_stop; then rb_fail "$rb_stop_reason; members not ready yet:$rb_remaining"; fi
        rb_read_uptime
        # A timeout is not an error here. The verification queries the members directly and reports any problem.
        [ "$rb_uptime" -lt "$rb_deadline" ] || return 0
        rb_report_progress "members not ready yet:$rb_remaining"
        rb_backoff
    done
}

# Shuts a member down, which commits everything that it has applied, and turns its database into a snapshot.
rb_save_temporary_member() { # directory name path seconds
    rb_require_temporary_directory "$1"
    rb_owns_temporary_directory "$1" || rb_refuse "$1 does not exist or was not created by this run"
    if rb_exists "$3"; then rb_exit_already_done; fi
    rb_temporary_directory=$1
    if ! rb_is_temporary_member_ready "$2"; then
        rb_read_exit_reason "$2"
        rb_fail "temporary member $2 did not finish replaying its log in time. Log: $rb_log_line"
    fi
    # etcd installs its signal handler just after it has reported that it is ready.
    [ -n "$(find "$1/$2.ready" ! -newermt '1 second ago' 2>/dev/null)" ] || sleep 1
    rb_find_temporary_processes "$1/$2"
    for rb_pid in $rb_pids; do
        # Signal only etcd. A wrapper such as timeout would kill etcd if the shutdown is slow.
        if [ "$(tr '\0' '\n' <"/proc/$rb_pid/cmdline" | sed -n 2p)" = "--name=$2" ]; then kill -TERM "$rb_pid" || :; fi
    done
    rb_read_uptime
    rb_deadline=$((rb_uptime + $4))
    rb_init_backoff
    while [ -n "$rb_pids" ]; do
        if rb_must_stop; then rb_fail "$rb_stop_reason; temporary member $2 has not stopped yet"; fi
        rb_read_uptime
        [ "$rb_uptime" -lt "$rb_deadline" ] || rb_fail "temporary member $2 did not stop within $4 s"
        rb_backoff
        rb_find_temporary_processes "$1/$2"
    done
    if ! grep -qs 'closed etcd server' "$1/$2.log"; then
        rb_read_exit_reason "$2"
        rb_fail "temporary member $2 exited before it had saved its database. Log: $rb_log_line"
    fi
    rb_exists "$3.part" || mv -- "$1/$2/member/snap/db" "$3.part"
    case $3 in
        "$1"/*) rb_complete_snapshot "$3" ;;
        *) rb_keep_database "$3" ;;
    esac
}

rb_remove_temporary_directory() { # directory
    rb_require_temporary_directory "$1"
    rb_exists "$1" || rb_exit_already_done
    rb_owns_temporary_directory "$1" || rb_refuse "$1 was not created by run $rb_run_id, so it was not deleted"
    rb_read_uptime
    rb_deadline=$((rb_uptime + 30))
    rb_init_backoff
    # Kill the members immediately, because their data is deleted anyway.
    rb_find_temporary_processes "$1/"
    while [ -n "$rb_pids" ]; do
        # shellcheck disable=SC2086 # each PID is a separate word
        kill -KILL $rb_pids 2>/dev/null || :
        rb_backoff
        rb_find_temporary_processes "$1/"
        rb_read_uptime
        [ -z "$rb_pids" ] || [ "$rb_uptime" -lt "$rb_deadline" ] || rb_fail "process $rb_pids in $1 is still running after SIGKILL"
    done
    # A killed API server loses its arguments before it has released its memory. The unit may already be gone.
    [ ! -d "$1/apiserver" ] || timeout 20 systemctl stop -- "${1##*/}-apiserver" 2>/dev/null || :
    if [ -e "$1/containers" ]; then
        for rb_id in $(timeout 15 ctr -n k8s.io containers ls -q 2>/dev/null); do
            case $rb_id in "${1##*/}"-*) rb_remove_container "$rb_id" ;; esac
        done
    fi
    rb_require_parent "$1"
    rm -rf --one-file-system -- "$rb_leaf"
    sync .
}
