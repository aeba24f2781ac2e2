# Runs the commands that runbook authors write. These commands have an environment, accepted exit statuses and a stored
# result. File descriptors 7 and 8 hold the standard output and standard error of the command.

# Sets the options of one command. The mask is a sed script for the output. The environment is a list of quoted
# assignments. The request is a curl configuration, or empty if the command is not an HTTP request.
rb_with_options() { # result-name ok-codes retried mask environment request function argument...
    rb_result_file=$rb_run/${1:-program-$rb_number.result}
    rb_ok_codes=$2
    rb_retried=$3
    rb_mask=$4
    rb_environment=$5
    rb_request=$6
    shift 6
    "$@"
}

# Runs a read-only command outside of a run, such as a probe. Nothing is stored.
rb_run_without_lock() { # seconds directory command...
    [ "$rb_effect" = read-only ] || rb_refuse "run $rb_run_id does not hold the lock on this host"
    rb_seconds=$1
    rb_working_directory=$2
    shift 2
    rb_start_detached "$@"
    rb_report_result "$1"
    rb_check_exit_status "$rb_code" "$rb_seconds" "$1"
}

# Starts a command in the background. Output that may contain a secret goes to files that are already deleted, so no
# unmasked copy remains if this shell is killed.
rb_start_with_options() { # command...
    if [ -z "$rb_mask" ] && [ "$rb_log" != /dev/null ]; then
        exec 7>"${rb_log%.log}.out" 8>"$rb_log"
    else
        rb_item=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d)
        exec 7>"$rb_item/out" 8>"$rb_item/err"
        rm -r -- "$rb_item"
    fi
    if [ -n "$rb_request" ]; then
        printf '%s' "$rb_request" | rb_exec_command "$@" >&7 2>&8 &
    else
        rb_exec_command "$@" </dev/null >&7 2>&8 &
    fi
}

# Stores the result of the command that has just exited, and replaces rb_code with the verdict that a takeover trusts:
# 0 for an accepted status, -1 for a status of 0 that is not accepted, and otherwise the status itself.
rb_evaluate_result() {
    if [ -n "$rb_request" ] && [ "$rb_code" = 0 ]; then
        rb_code=$(tail -c 3 /dev/fd/7)
        truncate -s -3 /dev/fd/7
    fi
    rb_exit_status=$rb_code
    if [ -n "$rb_run" ]; then
        { rb_format_result >"$rb_result_file"; } 2>/dev/null || rm -f -- "$rb_result_file"
    fi
    case " $rb_ok_codes " in
        *" $rb_code "*) rb_code=0 ;;
        *) [ "$rb_code" != 0 ] || rb_code=-1 ;;
    esac
}

# Prints the exit status, a line break, the standard output, a NUL byte and the standard error. The standard output is
# limited to one byte more than CommandResult.MAX_STDOUT_BYTES, so that the controller can detect truncation.
rb_format_result() {
    printf '%s\n' "$rb_exit_status" && rb_print_masked /dev/fd/7 1048577 && printf '\000' && rb_print_masked /dev/fd/8 4096
}

rb_print_masked() { # file maximum-bytes
    [ -s "$1" ] || return 0
    if [ -z "$rb_mask" ]; then
        tail -c "$2" "$1"
    else
        printf '%s\n' "$rb_mask" | sed -f - "$1" | tail -c "$2"
    fi
}

# Sends the result to the controller, and fails for the verdicts that rb_check_exit_status cannot describe. The stored
# result is used if an earlier shell ran the command.
rb_report_result() { # program
    rb_print_mark text
    if [ -n "${rb_exit_status:-}" ]; then
        if rb_format_result >&4; then rb_print_mark result; fi
    elif cat -- "$rb_result_file" >&4; then
        rb_print_mark result
    fi
    if [ "$rb_code" = -1 ]; then rb_fail "$1 exited with status 0, but the accepted statuses are: $rb_ok_codes"; fi
    if [ -n "$rb_request" ] && [ "$rb_code" -ge 200 ]; then
        rb_fail "the server responded with HTTP status $rb_code, but the accepted statuses are: $rb_ok_codes"
    fi
}

# Lets the batch continue after a failed attempt, and waits before the next attempt.
rb_pause_before_retry() { # index seconds action-number
    # Only the controller evaluates `until`. An attempt that it has rejected must not stay recorded as a success,
    # because the next attempt and a resumed run would then skip the command.
    if [ "$rb_pending" = "done $3, " ]; then
        rb_number=$3
        rb_store_status -1
        rb_record_status failed
        rb_pending="failed $3, "
    fi
    rb_stopped=
    rb_run_action "$1" - Pause read-only rb_pause "$2"
}

rb_pause() { # seconds
    rb_tries=$(($1 * 2))
    until rb_must_stop; do
        [ "$rb_tries" -gt 0 ] || return 0
        rb_tries=$((rb_tries - 1))
        sleep 0.5
    done
    rb_fail "$rb_stop_reason before the next attempt"
}
