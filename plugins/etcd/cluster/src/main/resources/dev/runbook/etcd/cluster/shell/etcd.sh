# Saves and restores snapshots. A partial result never has the final file name.

# Unsets the ETCDCTL_* variables, which are meant for interactive users. etcdctl rejects a flag if the corresponding
# variable is also set, and some variables change its output.
rb_reset_etcdctl_environment() {
    unset ETCDCTL_ENDPOINTS ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY ETCDCTL_USER ETCDCTL_PASSWORD ETCDCTL_AUTH_JWT_TOKEN \
        ETCDCTL_WRITE_OUT ETCDCTL_HEX ETCDCTL_DEBUG ETCDCTL_COMMAND_TIMEOUT ETCDCTL_DIAL_TIMEOUT ETCDCTL_DISCOVERY_SRV \
        ETCDCTL_DISCOVERY_SRV_NAME ETCDCTL_INSECURE_TRANSPORT ETCDCTL_INSECURE_SKIP_TLS_VERIFY
    # etcdctl 3.3 and earlier use the v2 API by default.
    ETCDCTL_API=3
    export ETCDCTL_API
}

# Removes a container that runbook started and that a killed client may have left behind.
rb_remove_container() { # id
    [ -n "$1" ] || return 0
    for rb_client in podman docker; do
        ! rb_has_command "$rb_client" || timeout 10 "$rb_client" rm -f "$1" >/dev/null 2>&1 || :
    done
    rb_has_command ctr || return 0
    timeout 10 ctr -n k8s.io tasks rm -f "$1" >/dev/null 2>&1 || :
    timeout 10 ctr -n k8s.io containers rm "$1" >/dev/null 2>&1 || :
}

# Succeeds if an attempt with the current action number is still running or has succeeded. In that case, the action
# continues with the partial result of that attempt.
rb_can_resume_tool() {
    [ -n "$rb_run" ] || return 1
    if rb_find_leftover "$rb_run" && [ "$rb_leftover_number" = "$rb_number" ]; then return 0; fi
    rb_find_status && [ "$rb_previous_status" = 0 ]
}

rb_run_tool() { # container seconds command...
    rb_container=$1
    rb_limit=$2
    shift 2
    if ! rb_can_resume_tool; then
        rb_clear_status
        rb_remove_container "$rb_container"
    fi
    rb_reset_etcdctl_environment
    rb_run_detached "$rb_limit" '' "$@"
    if [ "$rb_code" != 0 ]; then
        rb_remove_container "$rb_container"
        # Remove the partial file, because a running member may use the same disk.
        rm -f -- ${rb_partial:+"$rb_partial"}
    fi
    rb_check_exit_status "$rb_code" "$rb_limit" "$1"
}

rb_move_aside() { # path
    if rb_exists "$1"; then rb_rename "$1" "${1%.part}.part.$rb_number.$rb_uptime"; fi
}

rb_restore_data() { # snapshot data-dir wal-dir token mode owner container seconds command...
    rb_snapshot=$1
    rb_data=$2
    rb_wal=$3
    rb_token=$4
    rb_mode=$5
    rb_owner=$6
    shift 6
    rb_read_uptime
    rb_restored_token=
    [ -z "$rb_wal" ] || rb_require_private_parent "$rb_wal"
    rb_require_private_parent "$rb_data"
    if [ -f "$rb_data.restored" ]; then read -r rb_restored_token <"$rb_data.restored"; fi
    if rb_exists "$rb_data"; then
        if [ "$rb_restored_token" = "$rb_token" ]; then rb_exit_already_done; fi
        rb_refuse "$rb_data already exists and was not created by this run"
    fi
    if [ "$rb_restored_token" != "$rb_token" ] || ! rb_exists "$rb_data.part"; then
        [ -f "$rb_snapshot" ] || rb_refuse "$rb_snapshot does not exist"
        if [ -n "$rb_wal" ] && rb_exists "$rb_wal"; then
            # A WAL directory next to a partial result belongs to the same interrupted attempt. Any other WAL directory
            # may still be needed.
            rb_exists "$rb_data.part" || rb_refuse "$rb_wal already exists"
            rb_can_resume_tool || rb_move_aside "$rb_wal"
        fi
        rb_can_resume_tool || rb_move_aside "$rb_data.part"
        rb_run_tool "$@"
        rb_mark_changed
        rb_inodes=
        for rb_tree in "$rb_data.part" ${rb_wal:+"$rb_wal"}; do
            rb_require_private_parent "$rb_tree"
            chown -R -h -- "$rb_owner" "$rb_leaf"
            chmod -- "$rb_mode" "$rb_leaf"
            command sync -f "$rb_leaf"
            rb_inodes="$rb_inodes $(rb_print_data_inode "$rb_leaf")"
        done
        rb_require_private_parent "$rb_data"
        printf '%s\n' "$rb_token" "$rb_inodes" >"$rb_leaf.restored"
        sync "$rb_leaf.restored"
    fi
    rb_rename "$rb_leaf.part" "$rb_leaf"
    sync .
}

# Prints an inode number that stays the same when the data is moved. The member subdirectory is preferred, because only
# the contents move if the data directory is a mount point.
rb_print_data_inode() { # directory
    if [ -d "$1/member" ]; then stat -c %i -- "$1/member"; else stat -c %i -- "$1"; fi
}

# Undoes a complete or partial restore. A directory is removed only if it is the same directory that the restore wrote.
# Anything else that now has the same name is kept.
rb_remove_restored() { # data-dir [wal-dir]
    # Data in a temporary directory is removed together with that directory, after the temporary members have stopped.
    case $1 in */"runbook-scratch-$rb_run_id"/*) rb_exit_already_done ;; esac
    rb_read_uptime
    rb_inodes=
    if [ -f "$1.restored" ]; then rb_inodes=$(sed -n 2p "$1.restored"); fi
    for rb_tree; do
        rb_require_run_path "$rb_tree"
        { rb_enter_work_parent "$rb_tree" && [ -d "$rb_leaf" ]; } || continue
        case " $rb_inodes " in
            *" $(rb_print_data_inode "$rb_tree") "*) ;;
            # A WAL directory has its final name from the start, so a WAL directory next to a partial result belongs to
            # the same attempt.
            *) if [ -n "$rb_inodes" ] || [ "$rb_tree" = "$1" ] || ! rb_exists "$1.part"; then continue; fi ;;
        esac
        rb_is_unlocked "$rb_tree/member/snap/db" >&2 || rb_fail "$rb_tree is in use"
        rb_rename "$rb_leaf" "$rb_leaf.part.$rb_number.$rb_uptime"
    done
    rb_removed=
    for rb_tree; do
        if rb_enter_work_parent "$rb_tree"; then rb_remove_partial_files "$rb_leaf"; fi
    done
    if rb_enter_work_parent "$1"; then rm -f -- "$rb_leaf.restored"; fi
    [ -n "$rb_removed" ] || rb_exit_already_done
}

# Succeeds if the snapshot is complete. A snapshot ends with the SHA-256 of all preceding bytes.
rb_is_snapshot_complete() { # path
    rb_size=$(stat -c %s -- "$1") || return 1
    [ $((rb_size % 512)) = 32 ] || return 1
    rb_trailer=$(tail -c 32 -- "$1" | od -An -v -tx1 | tr -d ' \n')
    rb_sum=$(head -c $((rb_size - 32)) -- "$1" | sha256sum)
    [ "${rb_sum%% *}" = "$rb_trailer" ]
}

rb_save_snapshot() { # path container seconds command...
    rb_target=$1
    shift
    rb_require_private_parent "$rb_target"
    rb_read_uptime
    if rb_exists "$rb_target"; then
        # Accept an existing file only if this same action saved the file before being interrupted.
        if rb_can_resume_tool && rb_is_snapshot_complete "$rb_target"; then rb_exit_already_done; fi
        rb_refuse "$rb_target already exists; a snapshot never overwrites a file"
    fi
    rb_can_resume_tool || rb_move_aside "$rb_target.part"
    rb_partial=$rb_target.part
    rb_run_tool "$@"
    rb_is_snapshot_complete "$rb_target.part" || rb_fail "the snapshot is incomplete or corrupt: its trailing SHA-256 does not match"
    sync "$rb_leaf.part"
    rb_rename "$rb_leaf.part" "$rb_leaf"
    sync .
}

# Passes the transaction to etcdctl through a pipe, so that the values do not appear on any command line.
rb_change_keys() { # container transaction command...
    rb_remove_container "$1"
    rb_transaction=$2
    shift 2
    rb_reset_etcdctl_environment
    rb_out=$(printf %s "$rb_transaction" | timeout -k 5 30 "$@" --command-timeout=20s txn 2>&1 3<&- 4>&- 9>&-) ||
        rb_fail "etcdctl txn exited with status $?: $rb_out"
}

# Errors are ignored, because processes exit and close files while they are listed.
rb_list_open_wal_files() {
    grep -lsx etcd /proc/[0-9]*/comm | while read -r rb_name_file; do
        find "${rb_name_file%/comm}/fd" -type l -exec readlink {} + 2>/dev/null || :
    done | grep -E '[.]wal( [(]deleted[)])?$' || :
}
