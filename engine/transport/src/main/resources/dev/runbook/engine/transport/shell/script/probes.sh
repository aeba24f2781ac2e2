# Probes. A probe returns 0 if its condition is met, and otherwise prints the actual state. Status 2 means that the
# condition will not be met without intervention.
# Globals: rb_code rb_found rb_give_up_time rb_name rb_permanent_failure_grace rb_pid rb_wait_start rb_with_diagnostics

# The number of seconds that a wait continues after a probe reports a permanent failure, in case the operator fixes the
# reported problem.
rb_permanent_failure_grace=10

rb_await() { # seconds probe argument...
    local seconds="$1" deadline
    rb_read_uptime
    # Add 1 s because whole seconds are compared, so that the wait is never cut short.
    deadline=$((rb_uptime + seconds + 1))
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
        [ "$rb_uptime" -lt "$deadline" ] || rb_with_diagnostics=yes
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
    local invocation log_file log_line
    [ -n "${rb_with_diagnostics:-}" ] || return 0
    invocation=$(systemctl show --property=InvocationID -- "$1" 2>/dev/null) || return 0
    log_file=$(timeout 5 journalctl -q --no-pager -o cat -n 200 "_SYSTEMD_INVOCATION_ID=${invocation#*=}" 2>/dev/null) || return 0
    log_line=$(printf '%s\n' "$log_file" | grep -E '"level":"(error|panic|fatal)"|^(panic|fatal|error): | [CE] [|] ' | tail -n 1)
    [ -n "$log_line" ] || log_line=$(printf '%s\n' "$log_file" | tail -n 1)
    [ -n "$log_line" ] || return 0
    printf '; unit log: %s' "$(rb_shorten_log_line "$log_line")"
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

rb_has_unit_property() {
    local unit="$1" property="$2" text="$3" shown paths
    # systemctl prints one line for each value, and adds the double quotes itself.
    shown=$(systemctl show --property="$property" -- "$unit" 2>/dev/null | cut -d= -f2- | tr -d '"' | tr '\n' ' ') || shown=
    case " $shown " in *" $text "*) return 0 ;; esac
    paths=$(systemctl show --property=DropInPaths -- "$unit" 2>/dev/null) || paths=
    printf '%s' "$property of $unit has an unexpected value because a later drop-in overrides it; drop-ins: ${paths#*=}"
    return 1
}

# Compares ages instead of times, because the kernel records the start of a process in ticks of 10 ms since boot.
rb_has_loaded_file() {
    local program="$1" flag="$2" path="$3" changed expected network matches process process_start value argument ticks
    local current_time
    changed=$(stat -L -c %z -- "$path") && changed=$(date -d "$changed" +%s%N) || return 1
    expected=$(sha256sum <"$path") || return 1
    network=$(readlink "/proc/$$/ns/net") || return 1
    matches=0
    for process in /proc/[0-9]*; do
        { read -r rb_name <"$process/comm"; } 2>/dev/null || continue
        if [ "$rb_name" != "$program" ] || [ "$(readlink "$process/ns/net")" != "$network" ]; then continue; fi
        rb_pid=${process#/proc/}
        rb_read_start_time "$rb_pid" || continue
        process_start=$rb_start_time
        value=$(tr '\000' '\n' <"$process/cmdline" | {
            value=
            while IFS= read -r argument; do
                case $argument in
                    "--$flag="*) value=${argument#*=} ;;
                    "--$flag") IFS= read -r value ;;
                esac
            done
            printf '%s' "$value"
        })
        if [ -z "$value" ] || [ "$(sha256sum 2>/dev/null <"$process/root/$value")" != "$expected" ]; then
            printf '%s' "process $rb_pid does not use this file: its --$flag is ${value:-not set}"
            return 1
        fi
        # The start time of a new process is the current time on the same clock.
        ticks=$(cut -d ' ' -f 22 /proc/self/stat) && current_time=$(date +%s%N) || return 1
        if [ $((ticks - process_start)) -gt $(((current_time - changed) / 10000000 + 2)) ]; then
            printf '%s' "process $rb_pid started before the file last changed, so it must be restarted"
            return 1
        fi
        matches=$((matches + 1))
    done
    [ "$matches" != 0 ] || {
        printf '%s' "no $program process is running"
        return 1
    }
}

rb_is_command_successful() { # command...
    local output
    rb_code=0
    output=$(timeout 20 "$@" </dev/null 3<&- 4>&- 9>&- 2>&1) || rb_code=$?
    [ "$rb_code" != 0 ] || return 0
    printf '%s' "the command exited with status $rb_code: $output"
    return 1
}
