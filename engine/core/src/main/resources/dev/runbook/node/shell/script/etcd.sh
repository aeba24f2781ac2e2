# Snapshots. A partial result never has the final name.

# etcdctl's variables are there for people who log in. It refuses a flag beside its variable, and some change what it prints.
rb_plain_etcdctl() {
    unset ETCDCTL_ENDPOINTS ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY ETCDCTL_USER ETCDCTL_PASSWORD ETCDCTL_AUTH_JWT_TOKEN \
        ETCDCTL_WRITE_OUT ETCDCTL_HEX ETCDCTL_DEBUG ETCDCTL_COMMAND_TIMEOUT ETCDCTL_DIAL_TIMEOUT ETCDCTL_DISCOVERY_SRV \
        ETCDCTL_DISCOVERY_SRV_NAME ETCDCTL_INSECURE_TRANSPORT ETCDCTL_INSECURE_SKIP_TLS_VERIFY
    # Up to 3.3 it speaks the old API unless told.
    ETCDCTL_API=3
    export ETCDCTL_API
}

# A container of ours that a killed client may have left.
rb_clear_container() { # id
    [ -n "$1" ] || return 0
    for rb_client in podman docker; do
        ! rb_has "$rb_client" || timeout 10 "$rb_client" rm -f "$1" >/dev/null 2>&1 || :
    done
    rb_has ctr || return 0
    timeout 10 ctr -n k8s.io tasks rm -f "$1" >/dev/null 2>&1 || :
    timeout 10 ctr -n k8s.io containers rm "$1" >/dev/null 2>&1 || :
}

# Whether an attempt under this number still runs, or has ended well: its partial result is then the one to continue with.
rb_tool_is_ours() {
    [ -n "$rb_run" ] || return 1
    if rb_leftover "$rb_run" && [ "$rb_live_number" = "$rb_number" ]; then return 0; fi
    rb_find_status && [ "$rb_before" = 0 ]
}

rb_run_tool() { # container seconds program...
    rb_container=$1
    rb_limit=$2
    shift 2
    if ! rb_tool_is_ours; then
        rb_forget_status
        rb_clear_container "$rb_container"
    fi
    rb_plain_etcdctl
    rb_detached "$rb_limit" '' "$@"
    if [ "$rb_code" != 0 ]; then
        rb_clear_container "$rb_container"
        # The disk may be that of a member which serves.
        rm -f -- ${rb_partial:+"$rb_partial"}
    fi
    rb_outcome "$rb_code" "$rb_limit" "$1"
}

rb_aside() { # path
    if rb_there "$1"; then rb_rename "$1" "${1%.part}.part.$rb_number.$rb_uptime"; fi
}

rb_restore_data() { # snapshot data-dir wal-dir token mode owner container seconds program...
    rb_snapshot=$1
    rb_data=$2
    rb_wal=$3
    rb_token=$4
    rb_mode=$5
    rb_owner=$6
    shift 6
    rb_now
    rb_done=
    if [ -f "$rb_data.restored" ]; then read -r rb_done <"$rb_data.restored"; fi
    if rb_there "$rb_data"; then
        if [ "$rb_done" = "$rb_token" ]; then rb_already; fi
        rb_refuse "$rb_data is there already, and this run did not make it"
    fi
    if [ "$rb_done" != "$rb_token" ] || ! rb_there "$rb_data.part"; then
        [ -f "$rb_snapshot" ] || rb_refuse "$rb_snapshot is not there"
        rb_parent "$rb_data"
        [ -d "$rb_folder" ] || rb_refuse "the folder $rb_folder is not there"
        if [ -n "$rb_wal" ] && rb_there "$rb_wal"; then
            # Beside a partial result it is of the same broken attempt; else it may still be needed.
            rb_there "$rb_data.part" || rb_refuse "$rb_wal is there already"
            rb_tool_is_ours || rb_aside "$rb_wal"
        fi
        rb_tool_is_ours || rb_aside "$rb_data.part"
        rb_run_tool "$@"
        rb_inodes=
        for rb_tree in "$rb_data.part" ${rb_wal:+"$rb_wal"}; do
            chown -R -h -- "$rb_owner" "$rb_tree"
            chmod -- "$rb_mode" "$rb_tree"
            command sync -f "$rb_tree"
            rb_inodes="$rb_inodes $(rb_tree_inode "$rb_tree")"
        done
        printf '%s\n' "$rb_token" "$rb_inodes" >"$rb_data.restored"
        sync "$rb_data.restored"
    fi
    rb_rename "$rb_data.part" "$rb_data"
    rb_parent "$rb_data"
    sync "$rb_folder"
}

# The same wherever the data is moved: where its folder is a mount point, only what is in it moves.
rb_tree_inode() { # folder
    if [ -d "$1/member" ]; then stat -c %i -- "$1/member"; else stat -c %i -- "$1"; fi
}

# Undoes a restore, a part of one too. A folder goes only if it is the very one that was written: what else has its name now stays.
rb_remove_restored() { # data-dir [wal-dir]
    # What is in a scratch folder goes with it, once its members have ended.
    case $1 in */"runbook-scratch-$rb_run_id"/*) rb_already ;; esac
    rb_now
    rb_inodes=
    if [ -f "$1.restored" ]; then rb_inodes=$(sed -n 2p "$1.restored"); fi
    for rb_tree; do
        rb_require_own "$rb_tree"
        [ -d "$rb_tree" ] || continue
        case " $rb_inodes " in
            *" $(rb_tree_inode "$rb_tree") "*) ;;
            # A WAL folder has its name from the beginning, so beside a partial result it is of the same attempt.
            *) if [ -n "$rb_inodes" ] || [ "$rb_tree" = "$1" ] || ! rb_there "$1.part"; then continue; fi ;;
        esac
        rb_is_lock_free "$rb_tree/member/snap/db" >&2 || rb_fail "$rb_tree is in use"
        rb_rename "$rb_tree" "$rb_tree.part.$rb_number.$rb_uptime"
    done
    rb_removed=
    for rb_tree; do rb_remove_parts "$rb_tree"; done
    rm -f -- "$1.restored"
    [ -n "$rb_removed" ] || rb_already
}

# A snapshot ends with the SHA-256 of everything before it.
rb_snapshot_whole() { # path
    rb_size=$(stat -c %s -- "$1") || return 1
    [ $((rb_size % 512)) = 32 ] || return 1
    rb_trailer=$(tail -c 32 -- "$1" | od -An -v -tx1 | tr -d ' \n')
    rb_sum=$(head -c $((rb_size - 32)) -- "$1" | sha256sum)
    [ "${rb_sum%% *}" = "$rb_trailer" ]
}

rb_save_snapshot() { # path container seconds program...
    rb_target=$1
    shift
    rb_parent "$rb_target"
    [ -d "$rb_folder" ] || rb_refuse "the folder $rb_folder is not there"
    rb_now
    if rb_there "$rb_target"; then
        # Only what this very action saved before, and was then cut off, is its own.
        if rb_tool_is_ours && rb_snapshot_whole "$rb_target"; then rb_already; fi
        rb_refuse "$rb_target is there already, and a snapshot replaces no file"
    fi
    rb_tool_is_ours || rb_aside "$rb_target.part"
    rb_partial=$rb_target.part
    rb_run_tool "$@"
    rb_snapshot_whole "$rb_target.part" || rb_fail "the snapshot is not whole: its trailing SHA-256 does not match"
    sync "$rb_target.part"
    rb_rename "$rb_target.part" "$rb_target"
    rb_parent "$rb_target"
    sync "$rb_folder"
}

# Values reach etcdctl through a pipe, so they are in no command line.
rb_change_keys() { # container transaction program...
    rb_clear_container "$1"
    rb_transaction=$2
    shift 2
    rb_plain_etcdctl
    rb_out=$(printf %s "$rb_transaction" | timeout -k 5 30 "$@" --command-timeout=20s txn 2>&1 3<&- 4>&- 9>&-) ||
        rb_fail "etcdctl txn ended with $?: $rb_out"
}
