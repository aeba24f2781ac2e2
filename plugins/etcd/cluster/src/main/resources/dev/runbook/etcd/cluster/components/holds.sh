# Checks that a stopped service is still stopped and cannot start, and returns it to that state. See ServiceHold.java.
# The argument "data" is the directory "member" of etcd, and is empty for other services.
# Globals: rb_kubelet rb_location rb_path

rb_check_unit_hold() { # data unit marker drop-in
    local data_path="$1" unit="$2" marker="$3" drop_in="$4"
    rb_read_unit_state "$unit" || :
    case $rb_state in
        '' | inactive | failed) rb_report_data_user "$data_path" ;;
        *) printf '%s\n' "$unit is running" ;;
    esac
    [ -e "$marker" ] && [ -e "$drop_in" ] || printf '%s\n' "the hold on $unit has been removed"
}

rb_report_data_user() { # data
    [ -z "$1" ] || rb_lock_data "$1" || printf '%s\n' "$1 is in use by $rb_used_by"
}

# The files come first, so that nothing starts the unit again.
rb_hold_unit() { # data unit marker drop-in marker-text drop-in-text seconds
    local data_path="$1" unit="$2" marker="$3" drop_in="$4" marker_text="$5" drop_in_text="$6" seconds="$7"
    rb_recreate_hold_file "$marker" "$marker_text"
    if [ ! -e "$drop_in" ]; then
        rb_recreate_hold_file "$drop_in" "$drop_in_text"
        rb_reload_units 30
    fi
    rb_deactivate_unit "$unit" "$seconds"
    [ -z "$data_path" ] || rb_require_unused_data rb_fail "$data_path"
}

# A full disk must not keep the unit from being stopped.
rb_recreate_hold_file() { # path text
    if ! rb_enter_work_parent "$1" || rb_exists "$rb_leaf"; then return 0; fi
    (
        umask 022 && printf %s "$2" >"$rb_leaf" && rb_label_staged_path "$rb_leaf" 4>/dev/null &&
            rb_restore_recorded_time "$1" && sync "$rb_leaf" .
    ) || :
}

# A directory that somebody has removed stays absent. The undo of the file's creation would reject another directory.
rb_move_hold_file() { # from to
    local from="$1"
    rb_exists "$from" || rb_exit_already_done
    if [ -d "${2%/*}" ]; then
        # The run has created the file, so it has no SELinux label of its own to keep.
        if rb_has_selinux; then
            rb_require_work_parent "$from"
            rb_path=$2
            rb_label_staged_path "$rb_leaf"
        fi
        rb_move "$from" "$2"
    else
        rb_require_work_parent "$from"
        rm -f -- "$rb_leaf"
        sync .
    fi
}

rb_check_pod_hold() { # data [name manifest moved-manifest]...
    local data_path="$1"
    shift
    while [ $# != 0 ]; do
        ! rb_exists "$2" || printf '%s\n' "$2 is back"
        if rb_find_containers "$1" && [ -n "$rb_ids" ]; then
            printf '%s\n' "container $1 is running"
        else
            rb_report_data_user "$data_path"
        fi
        shift 3
    done
}

# Leaves the kubelet running if it was running, because the later steps may rely on that.
rb_hold_pods() { # data kubelet grace [name manifest moved-manifest]...
    local data_path="$1" grace="$3" pods='' was_running
    rb_kubelet=$2
    shift 3
    rb_mark_changed
    while [ $# != 0 ]; do
        pods="$pods $1"
        rb_withdraw_manifest "$2" "$3"
        shift 3
    done
    rb_await_unit_state "$rb_kubelet"
    case $rb_state in inactive | failed) was_running= ;; *) was_running=yes ;; esac
    # shellcheck disable=SC2086 # each name is a separate word
    if [ -n "$was_running" ] || ! rb_find_all_containers $pods || [ -n "$rb_running_names" ]; then
        rb_stop_containers "$rb_kubelet" "$grace" $pods
    fi
    if [ -n "$was_running" ]; then
        systemctl reset-failed -- "$rb_kubelet" 2>/dev/null || :
        rb_run_with_timeout 30 systemctl start --no-block -- "$rb_kubelet"
    fi
    [ -z "$data_path" ] || rb_require_unused_data rb_fail "$data_path"
}

rb_withdraw_manifest() { # manifest moved-manifest
    if ! rb_exists "$1"; then
        return 0
    elif ! rb_exists "$2"; then
        rb_move "$1" "$2"
    elif rb_is_copy_of "$1" "$2"; then
        rb_require_parent "$1"
        rm -f -- "$rb_leaf"
        sync .
    else
        rb_location=$(rb_retain_path "$1")
        rb_note "somebody has written another version of $1. That version is now in $rb_location"
    fi
}
