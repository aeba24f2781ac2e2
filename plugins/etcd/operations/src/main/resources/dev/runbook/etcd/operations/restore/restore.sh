# Restores snapshots. A partial result never has the final file name.
# Globals: rb_mode rb_removed rb_tree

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
        [ -f "$snapshot" ] || rb_refuse "$snapshot does not exist"
        if [ -n "$wal" ] && rb_exists "$wal"; then
            # A WAL directory next to a partial result belongs to the same interrupted attempt. Any other WAL directory
            # may still be needed.
            rb_exists "$data_path.part" || rb_refuse "$wal already exists"
            rb_can_resume_tool || rb_move_aside "$wal"
        fi
        rb_can_resume_tool || rb_move_aside "$data_path.part"
        rb_run_tool "$@"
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
    rb_rename "$rb_leaf.part" "$rb_leaf"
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
