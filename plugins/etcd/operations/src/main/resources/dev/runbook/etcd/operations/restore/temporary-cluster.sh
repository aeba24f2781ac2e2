# Runs a temporary cluster in a temporary directory that belongs to this run and that the run deletes. The cluster's
# processes are identified by the directory in their arguments, so they are found regardless of who started them or what
# was recorded about them. The members listen only on Unix sockets in the directory, so its mode keeps other users out.
# Globals: rb_log_line rb_name rb_pid rb_pids rb_temporary_directory

# Refuses any temporary directory whose name does not contain this run's ID.
rb_require_temporary_directory() { # directory
    [ "${1##*/}" = "runbook-scratch-$rb_run_id" ] || rb_refuse "$1 is not a temporary directory of run $rb_run_id"
    [ -n "$rb_run" ] || rb_refuse "run $rb_run_id does not hold the lock on this host"
}

# Succeeds only if this run created the temporary directory.
rb_owns_temporary_directory() { # directory
    local recorded_directory=''
    if [ -f "$rb_run/scratch" ]; then read -r recorded_directory <"$rb_run/scratch"; fi
    [ "$recorded_directory" = "$1" ] && [ -d "$1" ] && rb_is_private "$1"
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
    local temporary_directory="$1" disk_bytes="$2" memory_bytes="$3"
    rb_require_temporary_directory "$temporary_directory"
    # Never report "already" for a directory that this run created, because this run must also delete the directory.
    if rb_owns_temporary_directory "$temporary_directory"; then return 0; fi
    if rb_exists "$temporary_directory"; then rb_refuse "$temporary_directory already exists and was not created by run $rb_run_id"; fi
    rb_require_parent "$temporary_directory"
    # Root runs programs from this directory.
    ! rb_is_replaceable "$rb_path" || rb_refuse "another user can replace a directory in $rb_parent. Specify a directory of root"
    rb_require_free_resources "$rb_parent" "$disk_bytes" "$memory_bytes" "; a restore drill with fewer members needs less"
    printf '%s\n' "$temporary_directory" >"$rb_run/scratch"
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
rb_copy_checked() {
    local member_directory="$1" target="$2" meta_bytes="$3" seconds="$4"
    for _ in 1 2 3 4 5; do
        rb_run_with_timeout "$seconds" cp --reflink=auto -- "$member_directory/member/snap/db" "$target"
        [ "$(head -c "$meta_bytes" -- "$target" | sha256sum)" != "$(head -c "$meta_bytes" -- "$member_directory/member/snap/db" | sha256sum)" ] || return 0
    done
    rb_fail "the database in $member_directory changed during each of 5 attempts to copy it; stop etcd on this host, and create a new plan"
}

# Copies a member's data. The copied WAL is truncated at the end position that the plan read, and a record is appended
# that marks all entries as committed.
rb_copy_member() {
    local directory="$1" name="$2" member_directory="$3" meta_bytes="$4" seconds="$5" wal_directory="$6" segment="$7" end="$8"
    local record="$9" copy file target
    rb_require_temporary_directory "$directory"
    rb_owns_temporary_directory "$directory" || rb_refuse "$directory does not exist or was not created by this run"
    if rb_exists "$directory/$name"; then rb_exit_already_done; fi
    copy=$directory/$name.part/member
    mkdir -p -- "$copy/snap" "$copy/wal"
    rb_copy_checked "$member_directory" "$copy/snap/db" "$meta_bytes" "$seconds"
    for file in "$member_directory"/member/snap/*.snap "$member_directory"/member/snap/*.snap.db "$wal_directory"/*.wal; do
        case $file in
            *.wal) target=$copy/wal ;;
            *) target=$copy/snap ;;
        esac
        [ -e "$file" ] || continue
        if [ "${file##*/}" = "$segment" ]; then
            # The blocks after the end position may be unreadable.
            rb_run_with_timeout "$seconds" dd if="$file" of="$target/$segment" bs=1M count="$end" iflag=count_bytes,fullblock status=none
            break
        fi
        rb_run_with_timeout "$seconds" cp --reflink=auto -- "$file" "$target/"
    done
    [ "$(stat -c %s -- "$copy/wal/$segment" 2>/dev/null)" = "$end" ] ||
        rb_fail "$wal_directory/$segment was removed or truncated after the plan was created; create a new plan"
    printf %b "$record" >>"$copy/wal/$segment"
    mv -- "$directory/$name.part" "$directory/$name"
}

# Creates a snapshot from a member's database. A snapshot is the database followed by its 32-byte SHA-256.
rb_copy_database() {
    local directory="$1" path="$2" member_directory="$3" meta_bytes="$4" seconds="$5"
    rb_require_temporary_directory "$directory"
    rb_owns_temporary_directory "$directory" || rb_refuse "$directory does not exist or was not created by this run"
    if rb_exists "$path"; then rb_exit_already_done; fi
    rb_copy_checked "$member_directory" "$path.part" "$meta_bytes" "$seconds"
    rb_complete_snapshot "$path"
}

# Appends the SHA-256 to the database in PATH.part, and renames the file to PATH.
rb_complete_snapshot() { # path
    local remaining rest
    # A database consists of whole pages. Anything after them is the checksum from an interrupted attempt.
    truncate -s /512 -- "$1.part"
    rb_compute_large_sha256 "$1.part"
    remaining=$rb_sum
    while [ -n "$remaining" ]; do
        rest=${remaining#??}
        # shellcheck disable=SC2059 # the format string encodes the byte
        printf "\\$(printf %03o "0x${remaining%"$rest"}")" >>"$1.part"
        remaining=$rest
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
    local output
    rb_require_temporary_directory "$1"
    rb_owns_temporary_directory "$1" || rb_refuse "$1 does not exist or was not created by this run"
    output=$(dd if=/dev/zero of="$2" bs=1 count=1 seek="$3" conv=notrunc 2>&1) || rb_fail "$output"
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
    local temporary_directory="$1" memory="$3" limit="$4" isolation="$5" etcdctl="$6" output
    rb_require_temporary_directory "$temporary_directory"
    rb_owns_temporary_directory "$temporary_directory" || rb_refuse "$temporary_directory does not exist or was not created by this run"
    rb_name=$2
    shift 6
    [ -d "$temporary_directory/$rb_name" ] || rb_refuse "$temporary_directory/$rb_name does not exist"
    rb_find_temporary_processes "$temporary_directory/$rb_name"
    if [ -n "$rb_pids" ]; then rb_exit_already_done; fi
    # Record whether a container is started. If not, the cleanup does not query the runtime, because a runtime that is
    # installed but not running is slow to fail.
    case "$isolation $etcdctl" in "container "* | *" run "*) : >"$temporary_directory/containers" ;; esac
    [ -z "$etcdctl" ] || printf 'exec %s "$@"\n' "$etcdctl" >"$temporary_directory/etcdctl"
    if [ "$isolation" != container ]; then
        if output=$(unshare --net true 2>&1); then
            set -- unshare --net "$@"
        elif unshare --map-root-user --net true 2>/dev/null; then
            set -- unshare --map-root-user --net "$@"
        elif [ "$isolation" = required ]; then
            rb_refuse "temporary member $rb_name was not started, because it could reach the real members: $output"
        fi
    fi
    # If systemd is missing or too old for one of the properties, only the process's own nice value limits its resource use.
    if ! rb_start_temporary_unit "$temporary_directory" "$rb_name" "$memory" "$limit" "$@"; then
        (
            trap '' HUP PIPE
            cd -- "$temporary_directory" || exit
            setsid timeout -k 5 "$limit" "$@" </dev/null >>"$temporary_directory/$rb_name.log" 2>&1 3<&- 4>&- 9>&- &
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
    local seconds="$2" deadline previously_exited remaining exited
    rb_temporary_directory=$1
    rb_read_uptime
    deadline=$((rb_uptime + seconds + 1))
    shift 2
    rb_init_backoff
    previously_exited=
    while :; do
        remaining=
        exited=
        for rb_name; do
            if rb_is_temporary_member_ready "$rb_name"; then
                touch -- "$rb_temporary_directory/$rb_name.ready" 2>/dev/null || :
                continue
            fi
            remaining="$remaining $rb_name"
            rb_find_temporary_processes "$rb_temporary_directory/$rb_name"
            # With its low CPU weight, the process of a unit can take seconds to get its arguments on a busy host.
            [ -n "$rb_pids" ] || systemctl is-active --quiet -- "${rb_temporary_directory##*/}-$rb_name" 2>/dev/null ||
                exited=$rb_name
        done
        [ -n "$remaining" ] || return 0
        # Fail only if the process is missing twice in a row, because a process that is just starting does not have its
        # arguments yet.
        if [ -n "$exited" ] && [ "$exited" = "$previously_exited" ]; then
            rb_read_exit_reason "$exited"
            rb_fail "temporary member $exited exited because etcd cannot start with its data. Log: $rb_log_line"
        fi
        previously_exited=$exited
        if rb_must_stop; then rb_fail "$rb_stop_reason; members not ready yet:$remaining"; fi
        rb_read_uptime
        # A timeout is not an error here. The verification queries the members directly and reports any problem.
        [ "$rb_uptime" -lt "$deadline" ] || return 0
        rb_report_progress "members not ready yet:$remaining"
        rb_backoff
    done
}

# Shuts a member down, which commits everything that it has applied, and turns its database into a snapshot.
rb_save_temporary_member() {
    local directory="$1" name="$2" path="$3" seconds="$4" deadline
    rb_require_temporary_directory "$directory"
    rb_owns_temporary_directory "$directory" || rb_refuse "$directory does not exist or was not created by this run"
    if rb_exists "$path"; then rb_exit_already_done; fi
    rb_temporary_directory=$directory
    if ! rb_is_temporary_member_ready "$name"; then
        rb_read_exit_reason "$name"
        rb_fail "temporary member $name did not finish replaying its log in time. Log: $rb_log_line"
    fi
    # etcd installs its signal handler just after it has reported that it is ready.
    [ -n "$(find "$directory/$name.ready" ! -newermt '1 second ago' 2>/dev/null)" ] || sleep 1
    rb_find_temporary_processes "$directory/$name"
    for rb_pid in $rb_pids; do
        # Signal only etcd. A wrapper such as timeout would kill etcd if the shutdown is slow.
        if [ "$(tr '\0' '\n' <"/proc/$rb_pid/cmdline" | sed -n 2p)" = "--name=$name" ]; then kill -TERM "$rb_pid" || :; fi
    done
    rb_read_uptime
    deadline=$((rb_uptime + seconds))
    rb_init_backoff
    while [ -n "$rb_pids" ]; do
        if rb_must_stop; then rb_fail "$rb_stop_reason; temporary member $name has not stopped yet"; fi
        rb_read_uptime
        [ "$rb_uptime" -lt "$deadline" ] || rb_fail "temporary member $name did not stop within $seconds s"
        rb_backoff
        rb_find_temporary_processes "$directory/$name"
    done
    if ! grep -qs 'closed etcd server' "$directory/$name.log"; then
        rb_read_exit_reason "$name"
        rb_fail "temporary member $name exited before it had saved its database. Log: $rb_log_line"
    fi
    rb_exists "$path.part" || mv -- "$directory/$name/member/snap/db" "$path.part"
    case $path in
        "$directory"/*) rb_complete_snapshot "$path" ;;
        *) rb_keep_database "$path" ;;
    esac
}

rb_remove_temporary_directory() {
    local directory="$1" deadline
    rb_require_temporary_directory "$directory"
    rb_exists "$directory" || rb_exit_already_done
    rb_owns_temporary_directory "$directory" || rb_refuse "$directory was not created by run $rb_run_id, so it was not deleted"
    rb_read_uptime
    deadline=$((rb_uptime + 30))
    rb_init_backoff
    # Kill the members immediately, because their data is deleted anyway.
    rb_find_temporary_processes "$directory/"
    while [ -n "$rb_pids" ]; do
        # shellcheck disable=SC2086 # each PID is a separate word
        kill -KILL $rb_pids 2>/dev/null || :
        rb_backoff
        rb_find_temporary_processes "$directory/"
        rb_read_uptime
        [ -z "$rb_pids" ] || [ "$rb_uptime" -lt "$deadline" ] || rb_fail "process $rb_pids in $directory is still running after SIGKILL"
    done
    # A killed API server loses its arguments before it has released its memory. The unit may already be gone.
    [ ! -d "$directory/apiserver" ] || timeout 20 systemctl stop -- "${directory##*/}-apiserver" 2>/dev/null || :
    [ ! -e "$directory/containers" ] || rb_remove_containers_with_prefix "${directory##*/}-"
    rb_require_parent "$directory"
    rm -rf --one-file-system -- "$rb_leaf"
    sync .
}
