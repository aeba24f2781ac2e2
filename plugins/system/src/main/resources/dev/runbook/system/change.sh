# shellcheck shell=sh disable=SC2154,SC2034 # variables are shared with the engine and the other files of this script
# The entry points of SystemChange. Each kind of change has three functions:
# - system_KIND_plan prints one line for each difference from the goal, or refuses. It changes nothing.
# - system_KIND_apply takes the snapshot "$system_record/change", and then reaches the goal.
# - system_KIND_undo returns to the recorded state.

# Sets system_opt_NAME for each option.
system_read_options() { # name=value...
    set -f
    exec </dev/null
    system_tab=$(printf '\t')
    for system_item; do eval "system_opt_${system_item%%=*}=\${system_item#*=}"; done
}

system_plan() { # kind option...
    system_kind=$1 system_record=''
    shift
    system_read_options "$@"
    "system_${system_kind}_plan"
}

system_apply() { # kind record option...
    system_kind=$1 system_record=$rb_run/$2
    shift 2
    system_read_options "$@"
    # A completed attempt is not reported as "already done", because a rollback would then skip it.
    [ ! -e "$system_record/done" ] || return 0
    # If the connection is lost, the change is still completed and recorded.
    trap : HUP PIPE
    mkdir -p -- "$system_record"
    "system_${system_kind}_apply"
    system_finish_snapshot "$system_record/change"
    : >"$system_record/done"
}

system_undo() { # kind record option...
    system_kind=$1 system_record=$rb_run/$2
    shift 2
    system_read_options "$@"
    system_has_begun || rb_exit_already_done
    trap : HUP PIPE
    rm -f -- "$system_record/done"
    "system_${system_kind}_undo"
    [ ! -s "$system_record/retained" ] || rb_note "$(paste -s -d ' ' "$system_record/retained")"
    # If the step is tried again, it starts with a new record.
    mv -T --backup=numbered -- "$system_record" "$system_record.undone"
    sync "$rb_run"
}

system_has_begun() {
    [ -n "$system_record" ] && [ -e "$system_record/change/before" ]
}

# Refuses the change. After an earlier attempt has begun, the host may have changed, so the action fails instead.
system_refuse() { # message
    if system_has_begun; then rb_fail "$@"; fi
    rb_refuse "$@"
}

system_exit_if_unchanged() { # differences
    [ -n "$1" ] || system_has_begun || rb_exit_already_done
}

# Runs a program that must not be interrupted, and sets system_status. If the action is cancelled, the program
# continues, and the next attempt or the undo action waits for it.
system_try() { # program argument...
    rm -f -- "$system_record/status"
    # shellcheck disable=SC2016 # the inner shell expands the variables
    rb_run_with_timeout $((system_opt_timeout + 15)) setsid -w sh -c '
        exec >"$0/output" 2>&1
        umask 022
        flock -o "$0/lock" timeout -k 10 "$@" &
        wait $!
        echo $? >"$0/status"' "$system_record" "$system_opt_timeout" "$@"
    read -r system_status <"$system_record/status"
}

system_run() { # program argument...
    system_try "$@"
    [ "$system_status" != 0 ] || return 0
    tail -n 20 -- "$system_record/output" >&2
    case $system_status in 124 | 137) system_refuse "$1 timed out after $system_opt_timeout s" ;; esac
    system_refuse "$1 exited with status $system_status"
}

system_await_program() {
    flock -w $((system_opt_timeout + 15)) "$system_record/lock" true || rb_fail "the program of an earlier attempt is still running"
}

# Gives PATH.part its final name, so that a crash leaves the file complete or absent.
system_commit_file() { # path
    sync "$1.part"
    mv -T -- "$1.part" "$1"
    sync "${1%/*}"
}
