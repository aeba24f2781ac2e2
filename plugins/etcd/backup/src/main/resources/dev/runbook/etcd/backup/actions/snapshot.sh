# Saves a snapshot on the host. A partial result never has the final file name.
# Globals: rb_partial

# Succeeds if the snapshot is complete. A snapshot ends with the SHA-256 of all preceding bytes.
rb_is_snapshot_complete() { # path
    local size trailer sum
    size=$(stat -c %s -- "$1") || return 1
    [ $((size % 512)) = 32 ] || return 1
    trailer=$(tail -c 32 -- "$1" | od -An -v -tx1 | tr -d ' \n')
    sum=$(head -c $((size - 32)) -- "$1" | sha256sum)
    [ "${sum%% *}" = "$trailer" ]
}

rb_save_snapshot() { # path container seconds command...
    local target="$1"
    shift
    rb_require_private_parent "$target"
    rb_read_uptime
    if rb_exists "$target"; then
        # Accept an existing file only if this same action saved the file before being interrupted.
        if rb_can_resume_tool && rb_is_snapshot_complete "$target"; then rb_exit_already_done; fi
        rb_refuse "$target already exists; a snapshot never overwrites a file"
    fi
    rb_can_resume_tool || rb_move_aside "$target.part"
    rb_partial=$target.part
    rb_run_tool "$@"
    rb_is_snapshot_complete "$target.part" || rb_fail "the snapshot is incomplete or corrupt: its trailing SHA-256 does not match"
    rb_label_staged_path "$rb_leaf.part"
    sync "$rb_leaf.part"
    rb_rename "$rb_leaf.part" "$rb_leaf"
    sync .
}
