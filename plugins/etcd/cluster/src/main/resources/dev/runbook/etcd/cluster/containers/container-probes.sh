# Probes of containers.
# A probe returns 0 if its condition is met, and otherwise prints the actual state.
# Globals: rb_with_diagnostics

rb_is_container_running() { # name
    rb_find_containers "$1" || return 1
    [ -n "$rb_ids" ] || {
        printf '%s' "the container is not running"
        rb_print_last_log_line "$1"
        return 1
    }
}

# Prints the last line of a container's log from the kubelet's log directory, because a container that exits immediately
# is rarely seen running. The line is printed at the end of a wait. The line is also printed after a few seconds if it
# was logged after the run's last change, and therefore comes from the awaited container.
rb_print_last_log_line() { # name
    local log_file log_line
    [ -n "${rb_with_diagnostics:-}" ] || [ $((rb_uptime - ${rb_wait_start:-$rb_uptime})) -ge 5 ] || return 0
    # shellcheck disable=SC2012 # the kubelet generates these file names, and ls sorts them by time
    log_file=$(ls -t /var/log/pods/*/"$1"/*.log 2>/dev/null | head -n 1) || return 0
    [ -n "$log_file" ] || return 0
    # shellcheck disable=SC3013 # -nt is in dash, bash and busybox, and in POSIX since 2024
    [ -n "${rb_with_diagnostics:-}" ] || [ "$log_file" -nt "$rb_run/journal" ] || return 0
    log_line=$(tail -n 1 "$log_file" 2>/dev/null) || return 0
    printf '; last line of %s: %s' "$log_file" "$(rb_shorten_log_line "$log_line")"
}

# Prints the last line of a container's log after a wait that the controller performed has timed out.
rb_print_log_diagnosis() { # name
    rb_with_diagnostics=yes
    rb_print_last_log_line "$1"
}

rb_is_container_stopped() { # name
    rb_find_containers "$1" || return 1
    [ -z "$rb_ids" ] || {
        printf '%s' "container $rb_ids is still running. If the kubelet does not stop it, run $(rb_print_stop_commands "$1"), and then runbook resume"
        return 1
    }
}
