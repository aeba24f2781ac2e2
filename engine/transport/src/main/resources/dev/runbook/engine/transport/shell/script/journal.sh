# Reports this node's records of a run to a controller that did not take part in the run. These functions are read-only.
# Globals: rb_code rb_entry rb_pid

# Prints the runs in the order in which they first locked this node, which is when the file "directory" was written. The
# time in a run's ID comes from the controller's clock, and is the time of planning.
rb_list_runs() {
    rb_require_own_root
    cd -- "$rb_root/runs" 2>/dev/null || return 0
    set -- */directory
    [ -e "$1" ] || return 0
    stat -c '%.9Y %n' -- "$@" | sort -n | sed 's|^[^ ]* ||; s|/directory$||'
}

rb_print_inaccessible_root() { # run
    if rb_may_miss_run "$1"; then printf '%s' "$rb_system_root"; fi
}

rb_print_journal() {
    local run="$1" run_directory item
    rb_require_own_root
    if [ -e "$rb_lock/owner" ]; then
        rb_read_holder
        printf '%s\n' "holder $rb_holder" "epoch $rb_holder_epoch" "owner $rb_holder_owner" "since $rb_holder_since"
        if rb_is_holder_connected; then printf '%s\n' 'connected yes'; fi
        if rb_has_rebooted; then printf '%s\n' 'rebooted yes'; fi
        if [ -e "$rb_lock/reboot" ] && ! rb_has_booted_since "$rb_lock/reboot"; then
            printf '%s\n' 'reboot-pending yes'
        fi
    fi
    run_directory=$rb_root/runs/$run
    [ -e "$run_directory/journal" ] || return 0
    if rb_find_leftover "$run_directory"; then printf '%s\n' "running $rb_leftover_number"; fi
    if { read -r rb_entry rb_code <"$run_directory/result"; } 2>/dev/null && [ "$rb_entry" != - ]; then
        printf '%s\n' "program $rb_entry $rb_code"
    fi
    for item in "$run_directory"/program-*.status; do
        [ -s "$item" ] || continue
        read -r rb_code <"$item"
        item=${item##*/program-}
        printf '%s\n' "program ${item%.status} $rb_code"
    done
    tr -d '\000' <"$run_directory/journal" | sed -n 's/^ *//; s/ *$//; s/^[0-9]/record &/p'
    if rb_read_result "$run_directory"; then printf '%s\n' "record $rb_result_epoch $rb_result $rb_entry"; fi
}

# Succeeds if the shell that acquired the lock is still running. The lock owner, or the connection to the owner, may
# still be dead.
rb_is_holder_connected() {
    local recorded_start
    { read -r rb_pid recorded_start <"$rb_lock/shell"; } 2>/dev/null || return 1
    # A zombie has exited, although it stays in /proc until its parent or init collects the exit status.
    rb_read_start_time "$rb_pid" && [ "$rb_start_time" = "$recorded_start" ] && [ "${rb_fields%% *}" != Z ]
}

# Succeeds if the host has rebooted since the lock was acquired. A takeover does not update the boot file, because the
# state that a run kept in the host's memory is also lost for the next controller.
# A reboot that the run has requested does not count.
rb_has_rebooted() {
    local requested_boot
  rb_has_booted_since "$rb_lock/boot" || return 1
  { read -r requested_boot <"$rb_lock/reboot"; } 2>/dev/null || return 0
  [ "$requested_boot" != "$rb_recorded_boot" ]
}

rb_read_run_file() { # run name
    rb_require_own_root
    [ -f "$rb_root/runs/$1/$2" ] || rb_exit_not_found
    cat -- "$rb_root/runs/$1/$2"
}
