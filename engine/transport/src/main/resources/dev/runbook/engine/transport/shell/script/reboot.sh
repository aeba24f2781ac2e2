# Reboots the host. The controller sends the action twice: once to request the reboot, and again when the host is back.
# Globals: rb_code rb_epoch rb_recorded_boot rb_run_id

# Requests a reboot, or completes the action if the host has rebooted since the request. The request is repeated only
# within the boot that first made it, so one action never causes two reboots.
rb_reboot() { # command...
    local request
    request=$rb_run/reboot-$rb_number
    if rb_has_booted_since "$request"; then
        rb_accept_boot
        return 0
    fi
    rb_has_command "$1" || rb_refuse "$1 is not installed"
    [ -n "$rb_boot_id" ] || rb_refuse "cannot read the boot ID of this host, so a reboot could not be detected"
    rb_require_space
    rb_write_boot_id "$request"
    rb_write_boot_id "$rb_lock/reboot"
    rm -f -- "$request.status"
    # The delay lets this shell report back before the shutdown ends it. A command that was ended by a signal has not
    # failed, because the shutdown may have sent the signal.
    # shellcheck disable=SC2016 # the inner shell expands the variables
    setsid sh -c '
        request=$1 expected=$2
        shift 2
        sleep 1
        "$@"
        status=$?
        if [ "$status" -gt 0 ] && [ "$status" -lt 128 ]; then
            rm -f -- "$expected" "$request"
            echo "$status" >"$request.status"
        fi
    ' sh "$request" "$rb_lock/reboot" "$@" </dev/null >"$request.log" 2>&1 3<&- 4>&- 9>&- &
    # The action is not done yet, so the journal keeps its start record without a result.
    printf '%s\n' '- -' 1<>"$rb_run/verdict"
    rb_print_mark rebooting
}

# Reports whether the reboot that an action requested has happened or has failed. This function is read-only.
rb_check_reboot() {
    local run="$1" number="$2" request
    request=$rb_root/runs/$run/reboot-$number
    if rb_has_booted_since "$request"; then
        rb_print_mark rebooted
    elif { read -r rb_code <"$request.status"; } 2>/dev/null; then
        rb_fail "the reboot command exited with status $rb_code: $(tail -c 1024 -- "$request.log")"
    fi
}

# Succeeds if the file holds the ID of an earlier boot.
rb_has_booted_since() { # file
    rb_read_boot_id
    { read -r rb_recorded_boot <"$1"; } 2>/dev/null && [ "$rb_recorded_boot" != "$rb_boot_id" ]
}

rb_write_boot_id() { # file
    printf '%s\n' "$rb_boot_id" >"$1.new"
    sync "$1.new"
    mv -T -- "$1.new" "$1"
    sync "${1%/*}"
}

# Makes the current boot the one that the lock belongs to. The caller must hold the lock.
rb_accept_boot() {
    if rb_has_booted_since "$rb_lock/boot"; then
        rb_write_boot_id "$rb_lock/boot"
        rm -f -- "$rb_lock/reboot"
    fi
}

rb_acknowledge_reboot() { # run epoch
    rb_run_id=$1
    rb_epoch=$2
    rb_require_lock
    rb_accept_boot
}
