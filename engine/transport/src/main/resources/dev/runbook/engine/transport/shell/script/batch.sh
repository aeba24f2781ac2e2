# Runs one batch of actions. Handles fencing, the node's own journal, and the order of the actions.
# Globals: rb_attempt rb_batch rb_effect rb_entry rb_epoch rb_holder rb_holder_epoch rb_index rb_last_report rb_name
#   rb_next_report_time rb_no_copy rb_number rb_pending rb_pending_at_note rb_position rb_positioned_run rb_request rb_result
#   rb_result_epoch rb_run rb_run_id rb_session rb_status rb_stop_reason rb_stopped rb_text

# A batch holds a lock on the file "inflight" from its first action to its last. A newer shell therefore starts only
# after an older shell has noticed that its session is over, however late the older shell wakes up. The only process of
# the older shell that may keep running is the command that this batch starts with, because rb_run_command reattaches to
# that command.
rb_open_batch() { # run epoch session batch action-to-keep seconds
    local run="$1" epoch="$2" action_to_keep="$5" seconds="$6" entry
    rb_stopped=1
    rb_run=
    rb_run_id=$run
    rb_epoch=$epoch
    rb_session=$3
    rb_batch=$4
    if [ -d "$rb_root/runs/$run" ]; then
        rb_run=$rb_root/runs/$run
    fi
    # A controller that has lost the lock can no longer act, and must not look like a newer connection of the current
    # lock holder.
    if rb_holds_lock "$run" "$epoch"; then
        { read -r entry <"$rb_run/session"; } 2>/dev/null || entry=
        printf '%s\n' "$rb_session" 1<>"$rb_run/session"
        # An earlier connection may have been lost during a transfer. The first connection of a run skips the search,
        # which would block if an unrelated process had a file on a hung mount open.
        if [ "$entry" != "$rb_session" ] && { [ "$rb_epoch" != 1 ] || [ "$entry" != - ]; }; then rb_kill_receivers; fi
        if ! { command exec 9>>"$rb_run/inflight"; } || ! rb_await_older_shell "$action_to_keep" "$seconds"; then
            rb_send_message blocked "an earlier action of run $run is still running on this host"
            return 0
        fi
        rb_find_journal_end
    fi
    rb_stopped=
    rb_print_mark opened
}

# Finds the position of the next journal record, and the result of the previous action to include in that record. This
# shell knows both from its last batch, unless an action in that batch failed or another shell has opened a batch since
# then.
rb_find_journal_end() {
    local size
    { read -r rb_entry <"$rb_run/inflight"; } 2>/dev/null || rb_entry=
    [ "$rb_entry $rb_positioned_run" != "$rb_session $$ $rb_run" ] || return 0
    rb_pending=
    rb_position=$(exec wc -l <"$rb_run/journal") || return 1
    if [ "$rb_epoch" != 1 ] || rb_has_booted_since "$rb_lock/boot"; then
        # A power failure can leave a gap among records that were written together.
        size=$(head -n -1 -- "$rb_run/journal" | wc -c)
        [ "$size" -le $((rb_position * 256)) ] || rb_position=$(((size + 255) / 256))
    fi
    if rb_read_result "$rb_run"; then
        (
            set -eu
            rb_append_with_epoch "$rb_result_epoch" "$rb_result $rb_entry"
            printf '%s\n' '- -' 1<>"$rb_run/verdict"
        ) || return 1
        rb_position=$((rb_position + 1))
    fi
    rb_positioned_run=$rb_run
    printf '%s\n' "$rb_session $$" 1<>"$rb_run/inflight"
}

# Succeeds if an action has finished but its result is not yet in the journal. Sets rb_entry to the action number,
# rb_result to the result, and rb_result_epoch to the epoch.
rb_read_result() { # directory
    { read -r rb_entry rb_result rb_result_epoch _ <"$1/verdict"; } 2>/dev/null || return 1
    [ -n "$rb_result_epoch" ] && [ "$rb_result" != begun ]
}

# Reads only the first two lines of the lock, because `read` makes a system call for each byte.
rb_holds_lock() { # run epoch
    { { read -r rb_holder && read -r rb_holder_epoch; } <"$rb_lock/owner"; } 2>/dev/null || return 1
    [ "$rb_holder $rb_holder_epoch" = "$1 $2" ]
}

rb_await_older_shell() { # number|any|- seconds
    local action_to_keep="$1" seconds="$2" deadline
    rb_read_uptime
    deadline=$((rb_uptime + seconds))
    until flock -n 9; do
        if [ "$action_to_keep" != any ] && rb_find_leftover "$rb_run" && [ "$rb_leftover_number" != "$action_to_keep" ]; then rb_signal_leftover; fi
        rb_read_uptime
        [ "$rb_uptime" -lt "$deadline" ] || return 1
        rb_report_progress "waiting for an earlier action of this run to finish"
        sleep 0.1
    done
}

rb_close_batch() {
    command exec 9>&-
    rb_run=
    rb_print_mark closed
}

# Appends a record to the journal. Records are zero-padded to a fixed size and their space is preallocated, so they can
# be written on a full disk.
rb_append_record() { # text
    rb_append_with_epoch "$rb_epoch" "$1"
}

rb_append_with_epoch() { # epoch text
    rb_run_with_line "$1 $2" dd of="$rb_run/journal" bs=256 count=1 seek="$rb_position" conv=notrunc,sync,fsync status=none
}

# Appends the pending result and several entries with one sync, in as few records as possible.
rb_append_entries() { # entry...
    local unwritten
    unwritten=$#
    while [ "$unwritten" -gt 0 ]; do
        rb_text="$rb_epoch $rb_pending$1" rb_pending='' unwritten=$((unwritten - 1))
        shift
        while [ "$unwritten" -gt 0 ] && [ $((${#rb_text} + ${#1})) -le 250 ]; do
            rb_text="$rb_text, $1" unwritten=$((unwritten - 1))
            shift
        done
        set -- "$@" "$rb_text"
    done
    printf '%-254s\n\000' "$@" |
        dd of="$rb_run/journal" bs=256 iflag=fullblock seek="$rb_position" conv=notrunc,fsync status=none
    printf '%s\n' '- -' 1<>"$rb_run/verdict"
}

rb_is_cancelled() {
    local entry
    [ -n "$rb_run" ] || return 1
    { read -r entry <"$rb_run/cancel"; } 2>/dev/null && [ "$entry" = "$rb_batch" ]
}

# Succeeds if the action must stop, and sets rb_stop_reason to the reason. Every wait loop calls this function.
rb_must_stop() {
    local entry
    [ -n "$rb_run" ] || return 1
    rb_stop_reason=cancelled
    if rb_is_cancelled; then return 0; fi
    { read -r entry <"$rb_run/session"; } 2>/dev/null || return 1
    [ "$entry" != "$rb_session" ] || return 1
    rb_require_lock
    rb_stop_reason="superseded by a newer connection"
}

# Prevents changes by a controller that no longer holds the lock.
rb_require_current_session() {
    local entry
    rb_require_lock
    read -r entry <"$rb_run/session" || exit
    [ "$entry" = "$rb_session" ] || rb_reject "this connection was replaced by a newer connection"
}

# Ends the action if another controller holds the lock on this node, and reports which controller. A released lock still
# records its last holder.
rb_require_lock() {
    if [ -d "$rb_root/runs/$rb_run_id" ] && rb_holds_lock "$rb_run_id" "$rb_epoch"; then return 0; fi
    if [ ! -d "$rb_root/runs/$rb_run_id" ] || [ ! -e "$rb_lock/owner" ]; then
        if { rb_read_holder "$rb_root/runs/$rb_run_id/released/owner"; } 2>/dev/null &&
            [ "$rb_holder_epoch" -gt "$rb_epoch" ]; then
            rb_exit_fenced "run $rb_run_id was taken over by $rb_holder_owner (lock generation $rb_holder_epoch) at" \
                "$rb_holder_since, and the lock on this host was then released"
        fi
        rb_exit_fenced "run $rb_run_id does not hold the lock on this host"
    fi
    rb_read_holder
    [ "$rb_holder" = "$rb_run_id" ] ||
        rb_exit_fenced "this host is locked by run $rb_holder ($rb_holder_owner) since $rb_holder_since"
    [ "$rb_holder_epoch" -ge "$rb_epoch" ] ||
        rb_reject "the controller of run $rb_run_id has not acquired the lock on this host (lock generation $rb_epoch)"
    [ "$rb_holder_epoch" = "$rb_epoch" ] ||
        rb_exit_fenced "the run was taken over by $rb_holder_owner (lock generation $rb_holder_epoch) at $rb_holder_since"
}

# Marks the end of an action or query. Standard error gets a separate end mark.
rb_print_end_marks() {
    printf '\n%s end %s\n' "$rb_nonce" "$rb_index" >&2
    rb_print_mark end "$rb_index" "$rb_status"
}

# Runs an action in its own subshell, so that a failure ends the action but never the shell.
rb_run_action() { # index number kind read-only|mutating|detached function argument...
    local kind
    [ -z "$rb_stopped" ] || return 0
    rb_index=$1
    rb_number=$2
    kind=$3
    rb_effect=$4
    rb_last_report=
    rb_next_report_time=0
    shift 4
    rb_attempt=$((rb_attempt + 1))
    [ "$rb_no_copy" != unknown ] || rb_detect_no_copy
    [ "$kind" != command.run ] || rb_detect_signal_reset
    (
        set -eu
        if rb_is_cancelled; then rb_reject "cancelled before the action started"; fi
        if [ "$rb_effect" != read-only ]; then
            rb_require_current_session
            # A detached command keeps running when its connection is lost, and its action reattaches to the
            # command. For all other actions, terminate any leftover process first.
            [ "$rb_effect" = detached ] || rb_terminate_leftover "$rb_run"
            rb_append_record "${rb_pending}started $rb_number $kind"
            rb_record_status begun
        fi
        # A daemon that a plugin starts must not inherit the lock. This subshell keeps its own copy of the descriptor.
        case $1 in rb_*) "$@" ;; *) "$@" 9>&- ;; esac
    ) >&2
    rb_status=$?
    [ "$rb_effect" = read-only ] || rb_record_result
    if [ "$rb_status" != 0 ]; then
        rb_stopped=1
        rb_positioned_run=
    fi
    rb_print_end_marks
}

# Detects support for `mv --no-copy`, which is available in coreutils 9.5 and later. With older versions, only the mount
# check prevents a move from becoming a copy.
rb_detect_no_copy() {
    rb_no_copy=
    if mv --no-copy --version >/dev/null 2>&1; then rb_no_copy=--no-copy; fi
}

# The result of an action is journaled in the record of the next action. Until then, the result is kept in a file that
# is written without starting a process or syncing, so the result of the last action may be unknown after a power
# failure. An action that rb_reject rejected gets no record, because another controller may be writing to the journal.
rb_record_result() {
    local entry
    { read -r _ rb_result _ entry <"$rb_run/verdict"; } 2>/dev/null || entry=
    [ "$entry" = "$$.$rb_attempt" ] || rb_result=-
    case $rb_result in
        -)
            rb_positioned_run=
            return 0
            ;;
        begun)
            rb_result='done'
            [ "$rb_status" = 0 ] || rb_result=failed
            rb_record_status "$rb_result"
            ;;
    esac
    rb_position=$((rb_position + 1))
    rb_pending="$rb_result $rb_number, "
}

# Runs a query. The standard output of the query is its result. If a function with the suffix _cached exists, it is
# tried first. It runs outside of a subshell so that it can keep state, and returns 1 if it has not answered the query.
rb_run_query() { # index function argument...
    local query="$2"
    rb_index=$1
    rb_number=-
    shift 2
    rb_status=0
    # The queries of each request are numbered from 0. A _cached function can use rb_request to tell requests apart.
    [ "$rb_index" != 0 ] || rb_request=$((rb_request + 1))
    if ! { rb_has_command "${query}_cached" && "${query}_cached" "$@"; }; then
        (
            set -eu
            "$query" "$@"
        )
        rb_status=$?
    fi
    # The next batch must search for the end of the journal if a query may have moved it. That search also writes the
    # result that awaits its record. One note does not cause it, because the action that follows the note does the same.
    case $query/$rb_status in
        rb_append_run_file/0) ;;
        rb_append_note/0)
            rb_position=$((${rb_position:-0} + 1))
            [ "$rb_pending" != "${rb_pending_at_note:--}" ] || rb_positioned_run=
            rb_pending_at_note=$rb_pending
            ;;
        *) rb_positioned_run= ;;
    esac
    rb_print_end_marks
}

rb_print_identity() {
    if [ "$rb_uid" = 0 ]; then printf '%s\n' root; else id -un; fi
    printf '%s\n' "$rb_uid"
    read -r rb_name </proc/sys/kernel/hostname
    printf '%s\n' "$rb_name"
    date +%s.%N
    printf '%s\n' "$rb_umask"
    [ "$rb_uid" = 0 ] || id -G
}
