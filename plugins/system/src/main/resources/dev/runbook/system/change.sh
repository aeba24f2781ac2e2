# shellcheck shell=sh disable=SC2154,SC2034 # variables are shared with the engine and the other files of this script
# The entry points of SystemChange and UnitEnablementAction. Each kind of change has three functions:
# - system_KIND_plan prints one line for each difference from the goal, or refuses. It changes nothing.
# - system_KIND_apply begins a snapshot, and then reaches the goal.
# - system_KIND_undo returns to the recorded state.
# Globals: system_item system_kind system_record system_snapshot system_status system_tab

# Sets system_opt_NAME for each option.
system_read_options() { # name=value...
    set -f
    exec </dev/null
    system_tab=$(printf '\t') system_snapshot=''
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
    system_begin_attempt
    "system_${system_kind}_apply"
    [ -z "$system_snapshot" ] || system_end_snapshot
    : >"$system_record/done"
}

system_begin_attempt() {
    # If the connection is lost, the change is still completed and recorded.
    trap : HUP PIPE
    mkdir -p -- "$system_record"
    rm -f -- "$system_record/reverted"
    if system_has_begun; then rb_mark_changed; fi
    system_await_program
    system_record_move "$system_record"
    system_close_last_snapshot
}

system_undo() { # kind record option...
    local record="$2" notes unknown item
    system_kind=$1 system_record=$rb_run/$record
    shift 2
    system_read_options "$@"
    if ! system_has_begun; then
        system_repeat_undo
        return 0
    fi
    trap : HUP PIPE
    rm -f -- "$system_record/done"
    rb_mark_changed
    : >>"$system_record/notes"
    system_await_program
    system_record_move "$system_record"
    system_close_last_snapshot
    system_retain_step_versions
    "system_${system_kind}_undo"
    notes=$(awk '!seen[$0]++' "$system_record/notes" | paste -s -d ' ')
    unknown=$(for item in $(system_list_snapshots); do cat "$system_record/$item/unknown"; done | sort -u)
    printf '%s\n' "$unknown" >"$system_record/unknown"
    # If the step is tried again, it starts with a new record.
    mv -T --backup=numbered -- "$system_record" "$system_record.undone"
    sync "$rb_run"
    [ -z "$unknown" ] ||
        rb_fail "the step was interrupted before it recorded its changes. These paths have changed since it began, and were" \
            "left as they are, because the changes may be somebody else's work:" \
            "$(system_abbreviate_paths "$system_record.undone/unknown")." \
            "$system_record.undone has the complete list in \`unknown\`, and the earlier files in \`1/old\`." \
            "Correct these paths by hand if necessary, and then continue the rollback." \
            "The rollback then accepts the paths as they are, and lists those that still differ${notes:+. $notes}"
    [ -z "$notes" ] || rb_note "$notes"
}

# An earlier undo may have ended with a failure, or its result may have been lost. The controller then has none of its
# notes, and would take "already done" to mean that the host is in its original state.
system_repeat_undo() {
    local notes
    system_record=$system_record.undone
    system_has_begun || rb_exit_already_done
    notes=$(awk '!seen[$0]++' "$system_record/notes" | paste -s -d ' ')
    system_find_remaining_paths
    [ -n "$notes" ] || [ -s "$system_record/remaining" ] || rb_exit_already_done
    [ -z "$notes" ] || rb_note "$notes"
    system_note_remaining_paths "$system_record"
}

system_note_remaining_paths() { # record
    [ -s "$1/remaining" ] || return 0
    rb_note "The step was interrupted before it recorded its changes. These paths still differ from their state before the step," \
        "and were left as they are: $(system_abbreviate_paths "$1/remaining"). The complete list is in $1/remaining."
}

system_abbreviate_paths() { # file
    sed '21s/.*/and more/; 21q' "$1" | paste -s -d ' '
}

# Adds a sentence to the output of the undo action.
system_note() { # text...
    printf '%s\n' "$*" >>"$system_record/notes"
}

system_has_begun() {
    [ -n "$system_record" ] && [ -e "$system_record/1/before" ]
}

system_exit_if_unchanged() { # differences
    [ -n "$1" ] || system_has_begun || rb_exit_already_done
}

# Adds a warning to the differences of a plan. SystemChangeStep recognizes the marker. An action has a record, and gets no warnings.
system_warn() { # text
    [ -n "$system_record" ] || printf '@warning %s\n' "$1"
}

# Runs a program that must not be interrupted, and sets system_status. If the action is cancelled or its shell is
# killed, the program continues and the second listing is still taken. The next attempt or the undo action waits for both.
system_try() { # program argument...
    rm -f -- "$system_record/status"
    cd /
    # shellcheck disable=SC2016 # the inner shell expands the variables
    rb_run_with_timeout $((system_opt_timeout + 15)) setsid -w sh -c '
        exec >"$0/output" 2>&1 8>>"$0/lock"
        umask 022
        snapshot=$1
        shift
        flock 8
        seconds=$1
        shift
        # A cancellation terminates this shell, but not its subshell.
        {
            # timeout holds the lock too, but a daemon that the program starts must not.
            timeout -k 10 "$seconds" sh -c "exec \"\$@\" 8>&-" sh "$@"
            echo $? >"$0/status"
            [ -z "$snapshot" ] || sh "$snapshot/list" after
        } &
        wait $!' "$system_record" "$system_snapshot" "$system_opt_timeout" "$@"
    read -r system_status <"$system_record/status"
    # This shell may make more changes, which that listing would miss.
    [ -z "$system_snapshot" ] || rm -- "$system_snapshot/after"
}

system_run() { # program argument...
    system_try "$@"
    system_require_success "$1"
}

system_require_success() { # program
    [ "$system_status" != 0 ] || return 0
    tail -n 20 -- "$system_record/output" >&2
    case $system_status in 124 | 137) rb_refuse "$1 timed out after $system_opt_timeout s" ;; esac
    rb_refuse "$1 exited with status $system_status"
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
