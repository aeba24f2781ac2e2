# Runs commands that may take a long time or that must not run twice. These commands outlive this shell, so their output
# and exit status are stored in files.
# Globals: rb_code rb_ending rb_log rb_previous_status rb_resets_signals rb_seconds rb_working_directory

# Fails, and tells the controller why the command has no exit status. The reason decides whether a rollback can begin.
rb_fail_as() { # not-started|status-lost|timed-out message
    rb_print_mark "$1"
    rb_fail "$2"
}

# Chooses the log file for a command's output. On a full disk, the output is discarded, because a command fails if it
# cannot write its output.
rb_begin_log() {
    rb_log=$rb_run/program-$rb_number.log
    [ -n "$rb_run" ] && { rb_has_space "$rb_log" && : >"$rb_log"; } 2>/dev/null || rb_log=/dev/null
}

rb_has_space() { # disposable-file
    printf '%4096s' '' >"$1"
}

rb_show_log() {
    tail -c 4096 -- "$rb_log" 2>/dev/null || :
    if ! { rb_has_space "$rb_run/space-check"; } 2>/dev/null; then
        printf 'the disk that holds %s is full, so the rest of the output was lost' "$rb_run"
    fi
    rm -f -- "$rb_run/space-check"
}

# Stores the exit status next to the command's log. The status of the latest command is also written in place to a
# preallocated file, which succeeds on a full disk.
rb_store_status() { # status
    printf '%s\n' "$rb_number $1" 1<>"$rb_run/result"
    { printf '%s\n' "$1" >"$rb_run/program-$rb_number.status"; } 2>/dev/null || :
}

# Sets rb_previous_status to the exit status of the command with the current action number, or to an empty string if the
# command has not finished.
rb_find_status() {
    local entry
    { read -r rb_previous_status <"$rb_run/program-$rb_number.status"; } 2>/dev/null || rb_previous_status=
    [ -z "$rb_previous_status" ] || return 0
    { read -r entry rb_previous_status <"$rb_run/result"; } 2>/dev/null || entry=
    [ "$entry" = "$rb_number" ] || rb_previous_status=
    [ -n "$rb_previous_status" ]
}

rb_clear_status() {
    printf '%s\n' '- -' 1<>"$rb_run/result"
    rm -f -- "$rb_run/program-$rb_number.status"
}

# Runs a command detached, and sets rb_code to its exit status. The command is not started again if it is already
# running or has finished under the current action number.
rb_run_detached() { # seconds directory command...
    rb_seconds=$1
    rb_working_directory=$2
    shift 2
    [ -n "$rb_run" ] || rb_refuse "run $rb_run_id does not hold the lock on this host"
    rb_log=$rb_run/program-$rb_number.log
    if rb_find_leftover "$rb_run" && [ "$rb_leftover_number" = "$rb_number" ]; then
        rb_wait_for_leftover "$rb_seconds" "$1"
    elif ! rb_find_status; then
        rb_terminate_leftover "$rb_run"
        rb_start_detached "$@"
    fi
    rb_find_status || rb_fail_as status-lost "$1 was terminated externally; its outcome is unknown (see $rb_log)"
    rb_code=$rb_previous_status
    [ "$rb_code" = 0 ] || [ -n "$rb_ok_codes" ] || rb_show_log
}

# Starts a command so that losing the connection terminates neither the command nor this shell. If sudo gave the shell a
# terminal, the command needs its own session.
rb_start_detached() { # command...
    trap '' HUP PIPE
    if [ -z "$rb_working_directory" ] && [ -n "$rb_ok_codes" ]; then rb_find_login_directory; fi
    [ -x "${rb_working_directory:-/}/." ] ||
        rb_fail_as not-started "cannot enter the working directory $rb_working_directory as user $(id -un)"
    rb_begin_log
    if [ -z "$rb_ok_codes" ]; then
        rb_exec_command "$@" </dev/null >"$rb_log" 2>&1 7>&- 8>&- &
    else
        rb_start_with_options
    fi
    rb_record_process $!
    rb_code=0
    wait $! || rb_code=$?
    rb_ending=
    if [ -n "$rb_ok_codes" ]; then
        rb_evaluate_result
    else
        case $rb_code in 124 | 137 | 143) rb_ending=stopped ;; esac
    fi
    case $rb_ending in timeout | stopped | unknown) rb_kill_process_group $! </dev/null >/dev/null 2>&1 3<&- 4>&- 9>&- & ;; esac
    [ -z "$rb_run" ] || rb_store_status "$rb_code"
    rb_clear_process_record
}

# Sets rb_working_directory to the directory in which the login started. A run uses the directory that it recorded with
# the lock, so that a command and its undo command agree even if another login performs the rollback.
rb_find_login_directory() {
    if [ -n "$rb_run" ]; then
        { IFS= read -r rb_working_directory <"$rb_run/directory"; } 2>/dev/null || rb_working_directory=/
    else
        rb_working_directory=$(rb_print_login_directory)
    fi
}

# After sudo, the user may have no access to the directory of the login.
rb_print_login_directory() {
    if [ -x "$PWD/." ]; then printf '%s\n' "$PWD"; else printf '/\n'; fi
}

# Replaces the current subshell with a command.
rb_exec_command() { # command...
    exec 3<&- 4>&- 9>&-
    cd -P -- "${rb_working_directory:-/}" || exit 126
    umask 022
    rb_locate timeout || exit 127
    set -- "$rb_executable" -k 5 "$rb_seconds" "$@"
    trap - PIPE
    rb_detect_signal_reset
    if [ -n "$rb_resets_signals" ] && rb_locate env; then set -- "$rb_executable" --default-signal "$@"; fi
    set -- ${rb_terminal:+"$(command -v setsid)"} "$@"
    exec "$@"
}

# A process inherits ignored signals. Only env can reset those that this shell has itself inherited, and only in
# coreutils 8.31 and later.
rb_detect_signal_reset() {
    [ "$rb_resets_signals" = unknown ] || return 0
    rb_resets_signals=
    if env --default-signal --version >/dev/null 2>&1; then rb_resets_signals=yes; fi
}

# Kills the rest of a process group. timeout exits together with its command, and leaves behind child processes that
# ignore the first signal.
rb_kill_process_group() { # number
    local tries=50
    while [ "$tries" -gt 0 ] && kill -0 "-$1" 2>/dev/null; do
        tries=$((tries - 1))
        sleep 0.1
    done
    kill -KILL "-$1" 2>/dev/null || :
}

rb_run_command() { # seconds directory command...
    if [ -z "$rb_run" ] && [ -n "$rb_ok_codes" ]; then
        rb_run_without_lock "$@"
        return
    fi
    rb_previous_status=
    [ -z "$rb_run" ] || rb_find_status || :
    if [ "$rb_previous_status" = 0 ] && [ "$rb_effect" != read-only ]; then rb_exit_already_done; fi
    if rb_is_undo || [ "$rb_effect" = read-only ]; then
        # Undo commands are safe to repeat. The result of a read-only command goes stale.
        if [ -n "$rb_previous_status" ]; then rb_clear_status; fi
    elif [ -z "$rb_previous_status" ] && [ -e "$rb_run/program-$rb_number.log" ] && ! rb_find_leftover "$rb_run"; then
        rb_fail_as status-lost "$3 was started earlier but recorded no exit status; its outcome is unknown"
    fi
    rb_run_detached "$@"
    if [ -n "$rb_ok_codes" ]; then rb_report_result "$3"; else rb_check_exit_status "$rb_code" "$1" "$3"; fi
}

# Undo actions have higher numbers than all steps. A command that must run a second time gets a different number than
# the first time.
rb_is_undo() {
    [ $((rb_number % 10000000000000)) -ge 1000000000000 ]
}

# Waits for a command that kept running after the connection was lost. The exit status is written shortly after the
# command exits.
rb_wait_for_leftover() {
    local seconds="$1" program="$2" deadline tries
    rb_read_uptime
    deadline=$((rb_uptime + seconds))
    while rb_find_leftover "$rb_run"; do
        if rb_must_stop; then rb_fail "$rb_stop_reason while $program was running"; fi
        rb_read_uptime
        [ "$rb_uptime" -lt "$deadline" ] || rb_fail "$program timed out after $seconds s"
        rb_report_progress "$program is still running from the previous connection"
        sleep 0.1
    done
    tries=20
    until rb_find_status || [ "$tries" = 0 ]; do
        tries=$((tries - 1))
        sleep 0.1
    done
}
