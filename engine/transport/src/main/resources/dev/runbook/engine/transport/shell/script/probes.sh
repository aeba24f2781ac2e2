# Probes. A probe returns 0 if its condition is met, and otherwise prints the actual state. Status 2 means that the
# condition will not be met without intervention.

# The number of seconds that a wait continues after a probe reports a permanent failure, in case the operator fixes the
# reported problem.
rb_permanent_failure_grace=10

rb_await() { # seconds probe argument...
    rb_read_uptime
    # Add 1 s because whole seconds are compared, so that the wait is never cut short.
    rb_deadline=$((rb_uptime + $1 + 1))
    shift
    rb_wait_start=$rb_uptime
    rb_init_backoff
    rb_with_diagnostics=
    rb_give_up_time=
    until rb_probe "$@"; do
        if rb_must_stop; then
            rb_with_diagnostics=yes
            rb_found=$("$@" 2>&1) || :
            rb_fail "$rb_stop_reason; last status: $rb_found"
        fi
        rb_read_uptime
        # Before the wait fails, the probe runs once more with full diagnostics, which are too expensive to collect on
        # every poll.
        [ -z "$rb_with_diagnostics" ] || rb_fail "$rb_found"
        [ "$rb_uptime" -lt "$rb_deadline" ] || rb_with_diagnostics=yes
        if [ "$rb_code" != 2 ]; then
            rb_give_up_time=
        elif [ "$rb_uptime" -ge "${rb_give_up_time:=$((rb_uptime + rb_permanent_failure_grace))}" ]; then
            rb_fail "$rb_found"
        fi
        rb_report_progress "$rb_found"
        rb_backoff
    done
}

rb_probe() { # probe argument...
    rb_code=0
    rb_found=$("$@" 2>&1) || rb_code=$?
    return "$rb_code"
}

rb_is_present() { # path
    rb_exists "$1" || {
        printf '%s' "the path does not exist"
        return 1
    }
}

rb_is_absent() { # path
    if rb_exists "$1"; then
        printf '%s' "the path exists"
        return 1
    fi
}

rb_is_unlocked() { # file
    [ -e "$1" ] || return 0
    # The shell opens the file, because flock would recreate a file that has just been deleted.
    { flock -n -s 7; } 7<"$1" || {
        printf '%s' "the file is locked by a process"
        return 1
    }
}

rb_is_unit_active() { # unit
    rb_read_unit_state "$1" || :
    case $rb_state in
        active) return 0 ;;
        failed)
            # A unit that systemd is going to restart has the state "activating", even between restarts.
            rb_with_diagnostics=yes
            printf '%s' "the unit has failed, and systemd will not restart it"
            rb_print_unit_log "$1"
            return 2
            ;;
    esac
    printf '%s' "the unit is ${rb_state:-unknown}"
    rb_print_unit_log "$1"
    return 1
}

# Prints the reason why a unit's process exited. The reason is the last error line in the log without its stack trace,
# or the last line if the log has no error.
rb_print_unit_log() { # unit
    [ -n "${rb_with_diagnostics:-}" ] || return 0
    rb_invocation=$(systemctl show --property=InvocationID -- "$1" 2>/dev/null) || return 0
    rb_log=$(timeout 5 journalctl -q --no-pager -o cat -n 200 "_SYSTEMD_INVOCATION_ID=${rb_invocation#*=}" 2>/dev/null) || return 0
    rb_log_line=$(printf '%s\n' "$rb_log" | grep -E '"level":"(error|panic|fatal)"|^(panic|fatal|error): | [CE] [|] ' | tail -n 1)
    [ -n "$rb_log_line" ] || rb_log_line=$(printf '%s\n' "$rb_log" | tail -n 1)
    [ -n "$rb_log_line" ] || return 0
    printf '; unit log: %s' "$(rb_shorten_log_line "$rb_log_line")"
}

# Removes the stack trace and the middle of a long line. In a chain of wrapped errors, the reason is at the end. The gap
# ends at a space, because the rest of a secret would not be recognized and masked.
rb_shorten_log_line() { # line
    printf '%s\n' "$1" | sed -e 's/,"stacktrace":.*/}/' -e 's/^\(.\{150\}\).\{50,\} \(.\{250,\}\)$/\1 [...] \2/'
}

rb_is_unit_inactive() { # unit
    rb_read_unit_state "$1" || :
    case $rb_state in inactive | failed) return 0 ;; esac
    printf '%s' "the unit is ${rb_state:-in an unknown state}"
    return 1
}

rb_has_unit_property() { # unit property text
    # systemctl prints one line for each value, and adds the double quotes itself.
    rb_shown=$(systemctl show --property="$2" -- "$1" 2>/dev/null | cut -d= -f2- | tr -d '"' | tr '\n' ' ') || rb_shown=
    case " $rb_shown " in *" $3 "*) return 0 ;; esac
    rb_paths=$(systemctl show --property=DropInPaths -- "$1" 2>/dev/null) || rb_paths=
    printf '%s' "$2 of $1 has an unexpected value because a later drop-in overrides it; drop-ins: ${rb_paths#*=}"
    return 1
}

# Compares ages instead of times, because the kernel records the start of a process in ticks of 10 ms since boot.
rb_has_loaded_file() { # program flag path
    rb_changed=$(stat -L -c %z -- "$3") && rb_changed=$(date -d "$rb_changed" +%s%N) || return 1
    rb_expected=$(sha256sum <"$3") || return 1
    rb_network=$(readlink "/proc/$$/ns/net") || return 1
    rb_matches=0
    for rb_process in /proc/[0-9]*; do
        { read -r rb_name <"$rb_process/comm"; } 2>/dev/null || continue
        if [ "$rb_name" != "$1" ] || [ "$(readlink "$rb_process/ns/net")" != "$rb_network" ]; then continue; fi
        rb_pid=${rb_process#/proc/}
        rb_read_start_time "$rb_pid" || continue
        rb_process_start=$rb_start_time
        rb_value=$(tr '\000' '\n' <"$rb_process/cmdline" | {
            rb_value=
            while IFS= read -r rb_argument; do
                case $rb_argument in
                    "--$2="*) rb_value=${rb_argument#*=} ;;
                    "--$2") IFS= read -r rb_value ;;
                esac
            done
            printf '%s' "$rb_value"
        })
        if [ -z "$rb_value" ] || [ "$(sha256sum 2>/dev/null <"$rb_process/root/$rb_value")" != "$rb_expected" ]; then
            printf '%s' "process $rb_pid does not use this file: its --$2 is ${rb_value:-not set}"
            return 1
        fi
        # The start time of a new process is the current time on the same clock.
        rb_ticks=$(cut -d ' ' -f 22 /proc/self/stat) && rb_now=$(date +%s%N) || return 1
        if [ $((rb_ticks - rb_process_start)) -gt $(((rb_now - rb_changed) / 10000000 + 2)) ]; then
            printf '%s' "process $rb_pid started before the file last changed, so it must be restarted"
            return 1
        fi
        rb_matches=$((rb_matches + 1))
    done
    [ "$rb_matches" != 0 ] || {
        printf '%s' "no $1 process is running"
        return 1
    }
}

rb_is_command_successful() { # command...
    rb_code=0
    rb_output=$(timeout 20 "$@" </dev/null 3<&- 4>&- 9>&- 2>&1) || rb_code=$?
    [ "$rb_code" != 0 ] || return 0
    printf '%s' "the command exited with status $rb_code: $rb_output"
    return 1
}
