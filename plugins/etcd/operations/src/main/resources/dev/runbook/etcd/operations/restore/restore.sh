# Restores snapshots. A partial result never has the final file name.
# Globals: rb_handling rb_mode rb_obstacle rb_patch_meta rb_patch_offset rb_patch_pages rb_removed rb_stub rb_stub_command
#   rb_stub_hash rb_stub_status_command rb_tree

rb_restore_data() { # snapshot data-dir wal-dir token mode owner container seconds command...
    local snapshot="$1" data_path="$2" wal="$3" token="$4" owner="$6" restored_token inodes files
    rb_mode=$5
    shift 6
    rb_read_uptime
    restored_token=
    [ -z "$wal" ] || rb_require_private_parent "$wal"
    rb_require_private_parent "$data_path"
    if [ -f "$data_path.restored" ]; then read -r restored_token <"$data_path.restored"; fi
    if rb_exists "$data_path"; then
        if [ "$restored_token" = "$token" ]; then rb_exit_already_done; fi
        rb_refuse "$data_path already exists and was not created by this run"
    fi
    if [ "$restored_token" != "$token" ] || ! rb_exists "$data_path.part"; then
        if ! rb_has_pending_edits "$data_path"; then
            [ -f "$snapshot" ] || rb_refuse "$snapshot does not exist"
            rb_set_aside_attempt "$data_path" "$wal" "$1"
            if [ -n "${rb_stub-}" ] && ! rb_can_resume_tool; then rb_prepare_edits "$data_path" "$wal" "$1"; fi
        fi
        if rb_has_pending_edits "$data_path"; then
            rb_apply_edits "$snapshot" "$data_path" "$2"
        else
            rb_run_tool "$@"
            [ -z "${rb_obstacle-}" ] || rb_note "etcdutl has restored the complete snapshot, which is slower, because $rb_obstacle"
        fi
        rb_mark_changed
        inodes='' files=''
        for rb_tree in "$data_path.part" ${wal:+"$wal"}; do
            rb_require_private_parent "$rb_tree"
            chown -R -h -- "$owner" "$rb_leaf"
            chmod -- "$rb_mode" "$rb_leaf"
            command sync -f "$rb_leaf"
            inodes="$inodes $(rb_print_data_inode "$rb_leaf")"
            files=$(printf '%s\n' "$files" && rb_describe_files "$rb_leaf")
        done
        rb_require_private_parent "$data_path"
        printf '%s\n' "$token" "$inodes" "$files" >"$rb_leaf.restored"
        sync "$rb_leaf.restored"
    fi
    rm -f -- "$rb_leaf.part.edits" "$rb_leaf.part.meta"
    [ "${rb_handling-}" != move ] || rm -f -- "$snapshot"
    rb_rename "$rb_leaf.part" "$rb_leaf"
    sync .
}

# Like rb_restore_data, but edits the snapshot or its copy, so that etcdutl need not write the database again. The stub
# and the pages are in base64. If there is an obstacle, only the first two arguments have values. See SingleWriteRestore.java.
rb_restore_with_edits() { # move|copy|copy-gently obstacle stub restore-command status-command hash offset pages meta-pages argument...
    rb_handling=$1 rb_obstacle=$2 rb_stub=$3 rb_stub_command=$4 rb_stub_status_command=$5 rb_stub_hash=$6
    rb_patch_offset=$7 rb_patch_pages=$8 rb_patch_meta=$9
    shift 9
    rb_restore_data "$@"
}

# Moves away what an interrupted attempt has written, unless its restore tool is still running or has succeeded.
rb_set_aside_attempt() { # data-dir wal-dir container
    local data_path="$1" wal="$2"
    # A tool that works on the stub must never be taken for one that restores the snapshot.
    if [ -f "$data_path.part.stub" ]; then
        rb_terminate_leftover "$rb_run"
        rb_remove_container "$3"
    fi
    rm -f -- "$data_path.part.stub" "$data_path.part.edits"
    if [ -n "$wal" ] && rb_exists "$wal"; then
        # A WAL directory next to a partial result belongs to the same interrupted attempt. Any other WAL directory
        # may still be needed.
        rb_exists "$data_path.part" || rb_refuse "$wal already exists"
        rb_can_resume_tool || rb_move_aside "$wal"
    fi
    rb_can_resume_tool || rb_move_aside "$data_path.part"
}

# Lets etcdutl write the log and the Raft snapshot from the stub. If etcdutl has changed the stub as the edits would,
# stores the edits. Otherwise, leaves nothing behind, and sets rb_obstacle.
rb_prepare_edits() { # data-dir wal-dir container
    local partial="$1.part" wal="$2" container_id="$3"
    rb_mark_changed
    printf %s "$rb_stub" | base64 -d >"$partial.stub"
    rb_reset_etcdctl_environment
    rb_run_on_stub "$partial.output" "$container_id" "$rb_stub_command"
    [ -n "$rb_obstacle" ] || rb_run_on_stub "$partial.output" "$container_id" "$rb_stub_status_command"
    if [ -z "$rb_obstacle" ] && ! grep -q "^$rb_stub_hash, " "$partial.output"; then
        rb_obstacle="it edits a database differently from the tested versions"
    fi
    rm -f -- "$partial.stub" "$partial.output"
    if [ -n "$rb_obstacle" ]; then
        rm -rf --one-file-system -- ${wal:+"$wal"} "$partial"
        return 0
    fi
    rm -- "$partial/member/snap/db"
    printf %s "$rb_patch_pages" | base64 -d >"$partial.pages"
    printf %s "$rb_patch_meta" | base64 -d >"$partial.meta"
    command sync -f "$partial" ${wal:+"$wal"}
    # From here on, every attempt completes these edits, because the snapshot may have been moved and partly edited.
    printf '%s\n' "$rb_patch_offset" >"$partial.edits"
    sync "$partial.edits" .
}

rb_run_on_stub() { # output-file container quoted-command
    local output="$1" container_id="$2"
    eval "set -- $3"
    rb_try_with_timeout 60 "$@" >"$output" 2>&1
    [ "$rb_code" != 0 ] || return 0
    rb_remove_container "$container_id"
    if rb_must_stop; then rb_fail "$rb_stop_reason"; fi
    rb_obstacle="it exited with status $rb_code on a small excerpt of the snapshot"
}

rb_has_pending_edits() { # data-dir
    [ -s "$1.part.edits" ] && rb_exists "$1.part"
}

# Makes the snapshot the database. The edits overwrite only the meta pages, so they can be repeated at any point.
rb_apply_edits() { # snapshot data-dir seconds
    local snapshot="$1" partial="$2.part" database="$2.part/member/snap/db" offset
    # Once the edits are complete, the directory is given to the account of etcd, and root must no longer write in it.
    [ -f "$partial.pages" ] || return 0
    rb_mark_changed
    rb_terminate_leftover "$rb_run"
    read -r offset <"$partial.edits"
    case $rb_handling in
        move) [ -f "$database" ] || rb_rename "$snapshot" "$database" ;;
        copy) rb_run_with_timeout "$3" cp -- "$snapshot" "$database" ;;
        copy-gently) rb_run_with_timeout "$3" nice -n 19 ionice -c 2 -n 7 cp -- "$snapshot" "$database" ;;
    esac
    [ "$(stat -c %s -- "$database")" -ge "$offset" ] || rb_fail "$snapshot has become shorter during the restore"
    truncate -s "$offset" -- "$database"
    cat -- "$partial.pages" >>"$database"
    cat -- "$partial.meta" 1<>"$database"
    sync "$database" "${database%/*}"
    rm -- "$partial.pages"
    sync .
}

# Prints an inode number that stays the same when the data is moved. The member subdirectory is preferred, because only
# the contents move if the data directory is a mount point.
rb_print_data_inode() { # directory
    if [ -d "$1/member" ]; then stat -c %i -- "$1/member"; else stat -c %i -- "$1"; fi
}

# Succeeds for a data or WAL directory that the restore has written, wherever the directory is now.
rb_is_restored_data() { # directory marker
    [ -d "$1" ] && [ -f "$2" ] || return 1
    case " $(sed -n 2p "$2") " in *" $(rb_print_data_inode "$1") "*) return 0 ;; esac
    return 1
}

rb_describe_files() { # directory
    find "$1" -type f -printf '%i %s %T@\n'
}

# A written file need not be newer than the marker: the clock can be set back, and a copy can keep its time.
rb_has_written_file() { # directory marker
    { rb_describe_files "$1" || echo unknown; } | grep -qvxF -f "$2"
}

rb_is_unused_restore() { # directory marker
    rb_is_restored_data "$1" "$2" && ! rb_has_written_file "$1" "$2" && [ -z "$(rb_list_foreign_paths "$1")" ]
}

# Prints the directory in which a member has run on the restored data.
rb_find_used_restored_data() { # marker data-dir...
    local marker="$1"
    shift
    for rb_tree; do
        if rb_is_restored_data "$rb_tree" "$marker" && [ -d "$rb_tree/member" ] &&
            rb_has_written_file "$rb_tree/member" "$marker"; then printf '%s\n' "$rb_tree"; fi
    done
}

# Prints the data directories that a rollback of the run has retained.
rb_find_retained_data() { # data-dir
    set +f
    for rb_tree in "$1".retained-*; do
        [ ! -d "$rb_tree/member" ] || printf '%s\n' "$rb_tree"
    done
}

# Undoes a complete or partial restore. A directory is removed only if it is as the restore wrote it. Anything else is
# retained, because clients may have written to it.
rb_remove_restored() { # data-dir [wal-dir]
    local data_dir="$1" files item
    # Data in a temporary directory is removed together with that directory, after the temporary members have stopped.
    case $data_dir in */"runbook-scratch-$rb_run_id"/*) rb_exit_already_done ;; esac
    rb_read_uptime
    rb_removed=
    for rb_tree; do
        rb_require_run_path "$rb_tree"
        { rb_enter_work_parent "$rb_tree" && [ -d "$rb_leaf" ]; } || continue
        # A WAL directory has its final name from the start, so a WAL directory next to a partial result belongs to the
        # same attempt.
        [ -f "$data_dir.restored" ] || { [ "$rb_tree" != "$data_dir" ] && rb_exists "$data_dir.part"; } || continue
        files=$rb_tree
        [ "$rb_tree" != "$data_dir" ] || files=$rb_tree/member
        rb_require_unused_data rb_fail "$files"
        if [ ! -f "$data_dir.restored" ] || (rb_is_empty "$rb_leaf") || rb_is_unused_restore "$rb_tree" "$data_dir.restored"; then
            rb_rename "$rb_leaf" "$rb_leaf.part.$rb_number.$rb_uptime"
            continue
        fi
        item="Somebody has replaced the restored data, and clients may have written to the replacement"
        if rb_is_restored_data "$rb_tree" "$data_dir.restored"; then
            item="A member has run on the restored data, and may have accepted writes"
        fi
        rb_prepare_retention "$rb_tree"
        rb_rename "$rb_leaf" "${rb_location##*/}"
        sync .
        rb_note "$item. That data is retained in $rb_location"
        rb_removed=yes
    done
    for rb_tree; do
        if rb_enter_work_parent "$rb_tree"; then rb_remove_partial_files "$rb_leaf"; fi
    done
    if rb_enter_work_parent "$data_dir"; then rm -f -- "$rb_leaf.restored"; fi
    [ -n "$rb_removed" ] || rb_exit_already_done
}
