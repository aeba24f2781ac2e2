# Moves the data of a member, which is its directory "member" or a separate WAL directory. See MoveMemberData.java.
# The journal says what the run has done, but somebody may have started etcd or moved a directory since.
# Globals: rb_location rb_path rb_used_by

# Locks the database until the action ends, so that no member can start on it. Returns 1 and sets rb_used_by if a
# process uses the data. The lock alone misses a member that waits for the lock, is defragmenting or has lost its
# database, and a WAL directory has no database.
rb_lock_data() { # directory
    local is_locked=''
    if [ -f "$1/snap/db" ]; then
        exec 5<"$1/snap/db"
        flock -n -s 5 || is_locked=yes
    fi
    if rb_has_writer "$1"; then return 1; fi
    rb_used_by="a process that has locked the database"
    [ -z "$is_locked" ]
}

rb_require_unused_data() { # rb_refuse|rb_fail directory
    rb_lock_data "$2" || "$1" "$2 is in use by $rb_used_by. Stop that process, and repeat the command"
}

rb_move_data() {
    local from="$1" to="$2"
    if ! rb_exists "$from" || rb_exists "$to"; then rb_move "$from" "$to"; fi
    rb_require_unused_data rb_refuse "$from"
    # Somebody may have moved the whole data directory away.
    if [ "${to##*/}" = member ] && ! rb_exists "${to%/*}"; then
        rb_require_work_parent "${to%/*}"
        rb_make_directory "$rb_leaf"
        chmod --reference="${from%/*}" -- "$rb_leaf"
        chown -h --reference="${from%/*}" -- "$rb_leaf"
        sync .
    fi
    rb_move "$from" "$to"
    # A member that has opened the database since the check would get its lock, and combine it with another WAL.
    if rb_has_writer "$to"; then
        rb_mark_changed
        rb_move "$to" "$from"
        rb_fail "$rb_used_by has begun to use $from. Stop that process, and repeat the command"
    fi
}

# The new data has the SELinux label of its working directory, which a confined etcd may be unable to use. It takes over
# the label of the data that it replaces, or else that of the data directory or of the policy.
rb_install_data() { # new live [old]
    local new="$1" live="$2"
    if rb_has_selinux && [ -d "$new" ] && ! rb_exists "$live"; then
        rb_require_work_parent "$new"
        rb_path=$live
        if [ -d "$3" ]; then
            rb_copy_label "$3" "$rb_leaf" -R
        elif [ "${live##*/}" = member ] && [ -d "${live%/*}" ]; then
            rb_copy_label "${live%/*}/." "$rb_leaf" -R
        else
            rb_label_staged_tree "$rb_leaf"
        fi
        command sync -f .
    fi
    rb_move_data "$new" "$live"
}

# Succeeds for a directory that the member used before the run, wherever the directory is now.
rb_is_original_data() { # directory
    rb_exists "$1" && rb_read_identity "$1" && [ -e "$rb_run/original-data-$rb_identity" ]
}

rb_list_some_foreign_paths() { # directory
    rb_list_foreign_paths "$1" | head -n 20
}

rb_retire_data() { # live old [original]
    local live="$1" foreign
    if ! rb_exists "$live" && ! rb_exists "$2"; then
        [ -n "$3" ] || rb_exit_already_done
        rb_note "$live has been moved or deleted since the run was planned, so the run cannot retain that data"
        return 0
    fi
    if ! rb_exists "$2"; then
        rb_read_identity "$live"
        # An empty file needs no free block. Without the file, a rollback only recognizes fewer manual repairs.
        { touch -- "$rb_run/original-data-$rb_identity" && sync "$rb_run"; } || :
    fi
    rb_move_data "$live" "$2"
    if [ -z "$3" ]; then
        # The plan has found no data, so it neither marks nor names this directory. See OnlyCopyMarker.java.
        { mkdir -p -- "${2%/old*}/ONLY-COPY" && sync "${2%/old*}"; } || :
        rb_note "$live was created after the run was planned, and may hold acknowledged writes." \
            "That data is retained in ${2%/*}"
    fi
    foreign=$(rb_list_some_foreign_paths "$2" | sed 's/^/not a file of etcd, and now at /')
    [ -z "$foreign" ] || rb_note "$foreign"
}

rb_return_data() { # old live [original]
    local old="$1" live="$2"
    if rb_is_original_data "$live"; then rb_exit_already_done; fi
    if ! rb_exists "$old" && ! rb_exists "$live"; then
        [ -n "$3" ] || rb_exit_already_done
        rb_fail_without_old_data "$old"
    fi
    # A member that was started while the directory was missing has created new data.
    if rb_exists "$live" && rb_is_original_data "$old"; then
        rb_require_unused_data rb_fail "$live"
        rb_mark_changed
        rb_prepare_retention "${old%/old*}/new"
        # etcd, the runbook salvage and the cleanup recognize a data directory by its subdirectory "member".
        case $live in
            */member) rb_move_data "$live" "$rb_location/member" ;;
            *) rb_move_data "$live" "$rb_location" ;;
        esac
        rb_note "$live was created by somebody else, and may hold acknowledged writes. That data is retained in $rb_location"
    fi
    rb_move_data "$old" "$live"
    [ -n "$3" ] || [ ! -d "${old%/old*}/ONLY-COPY" ] || rmdir -- "${old%/old*}/ONLY-COPY"
}

# Sets rb_location to an unused path next to the new data. Retained data stays on its own disk, because the disk of the
# run's directory may be too small for a copy.
rb_prepare_retention() { # new-directory
    local count=1
    while rb_exists "$1.retained-$count"; do count=$((count + 1)); done
    rb_location=$1.retained-$count
    rb_declare_retained_data
}

rb_withdraw_data() { # live new [original]
    local live="$1"
    if rb_is_original_data "$live"; then rb_exit_already_done; fi
    if ! rb_exists "$2"; then
        if ! rb_exists "$live"; then
            rb_note "somebody has moved or deleted $live, so the rollback cannot retain that data"
            return 0
        fi
        [ -z "$3" ] || rb_exists "$3" || rb_fail_without_old_data "$3"
    fi
    rb_move_data "$live" "$2"
}

rb_fail_without_old_data() { # old
    rb_fail "the member's original data is missing from $1. Move that data, or a copy, back there, and repeat the" \
        "rollback. If the data is lost, use the commands 'unlock' and then 'doctor' of runbook"
}
