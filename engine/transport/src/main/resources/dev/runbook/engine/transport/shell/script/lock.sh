# The node lock. The lock is a directory that contains the name of its owner, and is acquired with a single rename.
# Globals: rb_boot_id rb_directory rb_epoch rb_holder rb_holder_epoch rb_holder_owner rb_holder_since rb_inventory_name rb_name
#   rb_root rb_run rb_run_id rb_shared_root

# Chooses rb_root, the directory for the lock and the runs, for a user who cannot write to the configured directory. The
# path in the home directory includes the host name, because hosts may share home directories. Nothing is created yet.
rb_choose_user_root() {
    if rb_can_create "$rb_root"; then return 0; fi
    read -r rb_name </proc/sys/kernel/hostname
    rb_root=${HOME:-}/.local/state/runbook-hosts/$rb_name
    if rb_is_own_directory "${HOME:-}/." && rb_can_create "$rb_root"; then return 0; fi
    rb_root=/var/tmp/runbook-$rb_uid
    rb_shared_root=yes
}

# Succeeds if the configured directory exists, but this user keeps the lock and the runs elsewhere and has no trace of
# the given run. A run with sudo may then be in the configured directory.
rb_may_miss_run() { # run
    [ "$rb_root" != "$rb_system_root" ] && [ -d "$rb_system_root" ] &&
        [ ! -e "$rb_root/runs/$1" ] && [ ! -e "$rb_root/runs/$1.ended" ]
}

rb_can_create() { # directory
    rb_directory=$1
    until [ -e "$rb_directory" ]; do rb_find_parent "$rb_directory"; done
    [ -d "$rb_directory" ] && [ -w "$rb_directory" ] && [ -x "$rb_directory" ]
}

rb_is_own_directory() { # path
    [ "$(stat -c '%u %F' -- "$1" 2>/dev/null)" = "$rb_uid directory" ]
}

# Any user can create a directory in /var/tmp, and could forge the records in it.
rb_require_own_root() {
    [ -z "$rb_shared_root" ] || ! rb_exists "$rb_root" || rb_is_own_directory "$rb_root" ||
        rb_refuse "$rb_root belongs to another user, and user $(id -un) has no writable home directory"
}

rb_read_holder() { # [file]
    {
        read -r rb_holder
        read -r rb_holder_epoch
        read -r rb_holder_owner
        read -r rb_holder_since
    } <"${1:-$rb_lock/owner}"
}

rb_write_holder() { # file run epoch owner since
    printf '%s\n' "$2" "$3" "$4" "$5" >"$1"
}

# Records which process on this node works for the lock owner. That process exits when the connection closes. The file
# is overwritten in place, so the write succeeds on a full disk.
rb_write_shell() { # directory
    if rb_read_start_time $$; then printf '%-40s\n' "$$ $rb_start_time" 1<>"$1/shell"; fi
}

# Sets rb_boot_id to an ID that changes every time the host boots. The ID includes the start time of PID 1, because a
# container shares the kernel of its host but has its own PID 1.
rb_read_boot_id() {
    rb_boot_id=
    { read -r rb_boot_id </proc/sys/kernel/random/boot_id; } 2>/dev/null || :
    if rb_read_start_time 1; then rb_boot_id="$rb_boot_id $rb_start_time"; fi
}

# Creates and preallocates all files that must remain writable if the disk fills up later. The journal is blank, and is
# large enough for all records of the plan, with extra space for retries.
rb_create_run_files() {
    local run="$1" records="$2" run_directory
    run_directory=$rb_root/runs/$run
    # shellcheck disable=SC2059 # the format string contains the width
    printf "%$(((records + 1024) * 256))s" '' >"$run_directory/journal" &&
        rb_print_login_directory >"$run_directory/directory" &&
        rb_print_with_reserve '- - -' >"$run_directory/running" &&
        rb_print_with_reserve - >"$run_directory/session" &&
        rb_print_with_reserve '- -' >"$run_directory/verdict" &&
        rb_print_with_reserve - >"$run_directory/cancel" &&
        rb_print_with_reserve '- -' >"$run_directory/result" &&
        rb_print_with_reserve - >"$run_directory/inflight"
}

# The reserve follows the line break, because `read` makes a system call for each byte of the first line.
rb_print_with_reserve() { # line
    printf '%s\n%80s\n' "$1" ''
}

# Acquires the lock on an unlocked node. Each step runs only if the previous step succeeded.
rb_acquire_free_lock() { # run epoch owner since records [name text]
    local new_lock text
    [ ! -e "$rb_lock/owner" ] || return 1
    new_lock=$rb_root/runs/$1/lock
    text=$rb_root/runs/$1/${6:-journal}
    # "inflight" is the last file that is created for a run. A single sync process flushes everything that must exist
    # once the lock exists. If two runs rename at the same time, the second rename fails because the target directory is
    # not empty.
    mkdir -p -- "$new_lock" &&
        rb_claim_run_directory "$1" "$2" &&
        { [ -e "$rb_root/runs/$1/inflight" ] || rb_create_run_files "$1" "$5"; } &&
        rb_write_holder "$new_lock/owner" "$@" &&
        rb_write_shell "$new_lock" &&
        rb_read_boot_id && printf '%s\n' "$rb_boot_id" >"$new_lock/boot" &&
        { [ $# -lt 7 ] || printf '%s' "$7" >"$text"; } &&
        sync "$new_lock/owner" "$new_lock/boot" "$text" "$rb_root/runs/$1/journal" "$rb_root/runs/$1/directory" \
            "$rb_root/runs/$1" "$rb_root/runs" "$rb_root" &&
        mv -T -- "$new_lock" "$rb_lock"
}

# Refuses the action if the disk is not writable. The test writes through cat, because the shell's built-in printf
# reports a full disk as an I/O error.
rb_require_space() {
    local error
    error=$({ printf '%4096s' '' | cat >"$rb_root/space-check"; } 2>&1) || {
        rm -f -- "$rb_root/space-check"
        rb_refuse "cannot write to $rb_root: ${error##*: }"
    }
    rm -f -- "$rb_root/space-check"
}

rb_report_lock_holder() {
    rb_print_mark text
    printf '%s\n' "$rb_holder" "$rb_holder_epoch" "$rb_holder_owner" "$rb_holder_since" >&4
    rb_print_mark held
    exit 0
}

# Two inventory names for one machine would share the journal of a run, and replace each other's undo records.
rb_claim_run_directory() {
    local run="$1" epoch="$2" other_name
    [ "$epoch" = 1 ] || return 0
    ! ln -sT -- "$rb_inventory_name" "$rb_root/runs/$run/name" 2>/dev/null || return 0
    other_name=$(readlink -- "$rb_root/runs/$run/name") || return 0
    [ "$other_name" != "$rb_inventory_name" ] || return 0
    rb_send_message alias "$other_name"
    exit 0
}

rb_acquire_lock_as() { # inventory-name run epoch owner since records [name text]
    rb_inventory_name=$1
    shift
    rb_acquire_lock "$@"
}

# Acquires the lock on this node. If a text is given, also stores the text in the run directory.
rb_acquire_lock() { # run epoch owner since records [name text]
    if [ -n "$rb_shared_root" ]; then mkdir -p -- "$rb_root"; fi
    rb_require_own_root
    if [ -e "$rb_root/runs/$1.ended" ]; then
        rb_print_mark ended
        exit 0
    fi
    # Without the records of the run, its rollback would find nothing to undo, and report a success.
    if [ "$2" != 1 ] && rb_may_miss_run "$1"; then
        rb_refuse "cannot look for run $1 in $rb_system_root: Permission denied"
    fi
    if rb_acquire_free_lock "$@"; then
        sync "$rb_root" || rb_refuse "failed to sync the lock to disk on this host"
        return 0
    fi
    if [ ! -e "$rb_lock/owner" ]; then
        # On a full disk, the incomplete run directory is useless and may take up the last free space.
        [ -e "$rb_root/runs/$1/inflight" ] || rm -rf -- "$rb_root/runs/$1"
        rb_require_space
        exit 1
    fi
    exec 8<"$rb_root"
    flock -w 10 8 || rb_refuse "timed out waiting for another lock operation on this host"
    if [ ! -e "$rb_lock/owner" ]; then
        # The lock has just been released.
        rb_acquire_lock "$@"
        return 0
    fi
    rb_read_holder
    [ "$rb_holder" = "$1" ] || rb_report_lock_holder
    if [ "$rb_holder_epoch" = "$2" ]; then
        [ "$rb_holder_owner" = "$3" ] || rb_report_lock_holder
        rb_claim_run_directory "$1" "$2"
        rb_write_shell "$rb_lock"
        return 0
    fi
    [ "$rb_holder_epoch" -lt "$2" ] || rb_report_lock_holder
    rb_require_space
    rb_write_holder "$rb_lock/owner.new" "$@"
    sync "$rb_lock/owner.new"
    mv -T -- "$rb_lock/owner.new" "$rb_lock/owner"
    rb_write_shell "$rb_lock"
    sync "$rb_lock"
    # The shell of the previous controller stops at its next action or poll. The takeover of the node is complete only
    # after that shell has stopped.
    rb_run=$rb_root/runs/$1
    printf '%s\n' - 1<>"$rb_run/session"
    rb_terminate_leftover "$rb_run"
    flock -w 20 "$rb_run/inflight" true || rb_refuse "an action of epoch $rb_holder_epoch is still running on this host"
}

# Releases the lock by moving it into the run directory. This takes a single rename and preserves the record of who held
# the lock.
rb_release_lock() { # run epoch
    exec 8<"$rb_root" || return 0
    flock -w 10 8 || rb_refuse "timed out waiting for another lock operation on this host"
    [ -e "$rb_lock/owner" ] || return 0
    rb_read_holder
    [ "$rb_holder $rb_holder_epoch" = "$1 $2" ] || return 0
    if rb_exists "$rb_root/runs/$1/released"; then rm -rf -- "$rb_root/runs/$1/released"; fi
    mv -T -- "$rb_lock" "$rb_root/runs/$1/released"
    sync "$rb_root"
}

rb_append_note() { # line
    rb_require_current_session
    rb_append_record "note $1"
}

# A run with `serial` writes many notes to every host, so the usual case avoids the subshell of a query. If anything is
# wrong, rb_append_note runs next and reports the cause.
rb_append_note_cached() { # line
    local entry
    [ -n "$rb_run" ] && [ -z "$rb_stopped" ] || return 1
    {
        rb_holds_lock "$rb_run_id" "$rb_epoch" &&
            read -r entry <"$rb_run/session" && [ "$entry" = "$rb_session" ] &&
            rb_append_record "note $1"
    } 2>/dev/null
}

rb_append_run_file() {
    local name="$1" text="$2" records="$3"
    rb_require_current_session
    [ -z "$rb_stopped" ] || rb_reject "an earlier action of run $rb_run_id is still running on this host"
    [ -f "$rb_run/$name" ] || rb_refuse "$rb_run/$name is missing"
    rb_extend_journal "$records"
    printf '%s' "$text" >>"$rb_run/$name" || rb_fail "cannot write to $rb_run/$name"
    sync "$rb_run/$name"
}

# Keeps 1,024 records spare. The journal grows by more than it needs, so that most stages only read the file "capacity".
rb_extend_journal() { # records
    local capacity size
    { read -r capacity <"$rb_run/capacity"; } 2>/dev/null || capacity=0
    [ "$capacity" -lt $(($1 + 1024)) ] || return 0
    capacity=$(($1 + 1024 + 256))
    size=$(stat -c %s -- "$rb_run/journal")
    if [ "$size" -lt $((capacity * 256)) ]; then
        # shellcheck disable=SC2059 # the format string contains the width
        printf "%$((capacity * 256 - size))s" '' >>"$rb_run/journal" || rb_refuse "cannot extend $rb_run/journal"
    fi
    sync "$rb_run/journal"
    printf '%s\n' "$capacity" >"$rb_run/capacity"
}

# Stores a text atomically in a file next to the journal. Like all files that this shell creates, the file is readable
# only by its owner.
rb_write_run_file() { # run epoch name text
    local run="$1" name="$3" text="$4"
    rb_run_id=$run
    rb_epoch=$2
    rb_require_lock
    printf '%s' "$text" >"$rb_root/runs/$run/$name.new"
    sync "$rb_root/runs/$run/$name.new"
    mv -T -- "$rb_root/runs/$run/$name.new" "$rb_root/runs/$run/$name"
    sync "$rb_root/runs/$run"
}

# Cancels a running batch. This function is called from a second shell.
rb_cancel() { # run batch
    rb_run=$rb_root/runs/$1
    [ -d "$rb_run" ] || return 0
    printf '%s\n' "$2" 1<>"$rb_run/cancel"
    if rb_find_leftover "$rb_run"; then rb_signal_leftover; fi
}
