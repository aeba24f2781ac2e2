# Reads, writes and deletes the record of a path change, which holds everything that the undo needs.
#
# The files of the change with the record name N (ActionId.java) in the run's directory are:
#   path-N          the record: "MOUNT PARENT KIND DETAILS//PATH//EXTRA//", followed by "done VERSION" once the change is
#                   complete. MOUNT is the length of the name of the mount point that the path was below, PARENT is the
#                   identity and the owner of the parent directory, and VERSION is what the change left (entries.sh)
#   path-N.files/   the holding directory, with the staged file "new" and the retained path "original"
#   path-N.holding  the location and identity of the holding directory, while it is on another file system
#   path-N.label    the SELinux label of the original
#   path-N.deleted  "intermediate" or "duplicate//PATH//", if the original was deleted because it held a secret
#   path-N.member   "path-G.shared/NAME", if the change is part of a group of writes that starts with G (write-groups.sh).
#                   The change then has "new/NAME" and "original/NAME" in the holding directory of path-G.shared
#   path-G.shared   one line for each change of that group: N, and for a new file its directory
#   path-log        "N MEMBER//RECORD" for each change of every group. Only this copy of the two texts is synced, and it is
#                   read if a power failure has left path-N or path-N.member incomplete
#   removed-elsewhere  one line "path-N" for each removal whose original is still on another file system
#   copied-programs    one line "INODE IDENTITY" for each program that an undo has replaced with a copy
# If a write has a work path, that path is EXTRA, and the original has the second name EXTRA.before.
# A resolved path never contains two adjacent slashes, so "//" can separate names that contain any other bytes.
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_details rb_directory rb_extra rb_left_version rb_line rb_mount_point rb_path rb_progress rb_record rb_recorded_mount
#   rb_recorded_parent rb_text

# Sets rb_text to the content of a file, without starting a process.
# Reads: nothing
# Sets: rb_text
rb_read_whole_file() { # file
    rb_text=
    [ -f "$1" ] || return 1
    while IFS= read -r rb_line; do
        rb_text="$rb_text$rb_line
"
    done <"$1"
    rb_text=$rb_text$rb_line
}

# Reads the record in rb_record. Fails if there is no complete record, in which case the path has not been changed.
# Reads: rb_record
# Sets: rb_details, rb_extra, rb_left_version, rb_path, rb_progress, rb_recorded_mount, rb_recorded_parent
rb_read_path_record() {
    rb_read_whole_file "$rb_record" || return 1
    case $rb_text in *//*//*//*) ;; *)
        [ -e "$rb_record.member" ] || return 1
        rb_read_logged_record
        rb_text=${rb_text#*//}
        ;;
    esac
    rb_recorded_mount=${rb_text%% *}
    rb_text=${rb_text#* }
    rb_recorded_parent=${rb_text%% *}
    rb_text=${rb_text#* }
    rb_details=${rb_text%%//*}
    rb_text=${rb_text#*//}
    rb_path=${rb_text%%//*}
    rb_text=${rb_text#*//}
    rb_extra=${rb_text%%//*}
    rb_text=${rb_text#*//}
    rb_progress=${rb_text%% *}
    rb_left_version=${rb_text#* }
}

# Prints "changed" and "KIND PATH" for each complete record, both followed by a NUL byte.
# Reads: nothing
# Sets: nothing
rb_print_changed_paths() { # record...
    local text
    # `read` makes a system call for each byte, so a process is faster for more than a few records.
    if [ $# -gt 4 ] &&
        text=$(exec sed -En 's|^[^ ]+ [^ ]+ ([a-z]+)[^/]*//((/[^/]+)+)//.*//.*|\1 \2|p' -- "$@" 2>/dev/null) &&
        [ -n "$text" ] && rb_call_with_lines "$text" rb_print_changes_if_complete $#; then
        return 0
    fi
    for rb_record; do
        if rb_read_path_record; then printf 'changed\000%s\000' "${rb_details%% *} $rb_path"; fi
    done
}

# sed leaves out a record that is incomplete or has a line break in its path.
rb_print_changes_if_complete() { # number-of-records change...
    set +f
    [ $# = $(($1 + 1)) ] || return 1
    shift
    printf 'changed\000%s\000' "$@"
}

# Sets rb_text to "MEMBER//RECORD" from the newest line of the log for rb_record.
# Reads: rb_record
# Sets: rb_text
rb_read_logged_record() {
    rb_text=
    while IFS= read -r rb_line; do
        case $rb_line in "${rb_record##*/path-} "*//*//*//*//) rb_text=${rb_line#* } ;; esac
    done <"${rb_record%/*}/path-log"
    [ -n "$rb_text" ] || rb_fail "the record $rb_record is incomplete, and its copy in ${rb_record%/*}/path-log is missing"
}

# Creates the files for lines of the log that are already durable.
# Reads: nothing
# Sets: nothing
rb_write_member_records() { # line...
    for rb_line; do
        rb_text=${rb_line#* }
        printf '%s\n' "${rb_text%%//*}" >"$rb_run/path-${rb_line%% *}.member"
        printf '%s' "${rb_text#*//}" >"$rb_run/path-${rb_line%% *}"
    done
    sync "$rb_run"
}

# Succeeds if an attempt of the change has left anything to undo or to delete.
# Reads: rb_record
# Sets: nothing
rb_has_change_files() {
    [ -e "$rb_record" ] || [ -e "$rb_record.holding" ] || [ -e "$rb_record.member" ] || [ -e "$rb_record.shared.holding" ]
}

# Sets rb_mount_point to the mount that a change of rb_path acts on. Only attributes belong to a directory itself.
# Reads: rb_path
# Sets: rb_mount_point
rb_find_mount_point() { # details
    case $1 in attributes*) rb_directory=$rb_path ;; *) rb_find_parent "$rb_path" ;; esac
    while [ -L "$rb_directory" ] || [ ! -d "$rb_directory" ]; do rb_find_parent "$rb_directory"; done
    rb_mount_point=$rb_directory
    while [ "$rb_mount_point" != / ]; do
        rb_find_parent "$rb_mount_point"
        rb_is_same_mount "$rb_mount_point" "$rb_directory" || return 0
        rb_mount_point=$rb_directory
    done
}

# Succeeds if the path in the record still leads to the mount on which it was changed.
# Reads: rb_details, rb_path, rb_recorded_mount
# Sets: rb_mount_point
rb_is_on_recorded_mount() {
    rb_find_mount_point "$rb_details"
    [ "${#rb_mount_point}" = "$rb_recorded_mount" ]
}

# Writes the record for rb_path, and syncs it together with the files that the undo action needs.
# Reads: rb_path, rb_record
# Sets: nothing
rb_write_path_record() { # details extra file...
    local details="$1" extra="$2" recorded_parent
    rb_find_mount_point "$details"
    recorded_parent=$(stat -c %i:%.9W:%u .)
    printf '%s' "${#rb_mount_point} $recorded_parent $details//$rb_path//$extra//" >"$rb_record"
    shift 2
    if [ -f "$rb_record.holding" ]; then set -- "$@" "$rb_record.holding"; fi
    sync "$rb_record" "$rb_run" "$@"
}

# Ends the action if an earlier attempt completed it, and undoes an earlier attempt that was interrupted. A completed
# change is not reported as "already done", because a rollback would then skip it.
# Reads: rb_keeps_used_directory
# Sets: rb_record
rb_begin_path_change() { # record
    rb_record=$rb_run/path-$1
    if rb_read_path_record && [ "$rb_progress" = 'done' ]; then exit 0; fi
    rb_undo_recorded_change
}

# Reads: rb_record
# Sets: nothing
rb_finish_path_change() { # version path-to-sync...
    rb_left_version=$1
    shift
    [ $# = 0 ] || sync "$@"
    printf '%s' "done $rb_left_version" >>"$rb_record"
}

# A staged directory is empty. One that is not empty was given that name by another user.
# Reads: rb_staging_prefix
# Sets: nothing
rb_delete_staged_paths() {
    local item
    rb_enter_recorded_parent "$rb_staging_prefix" || return 0
    set +f
    for item in "$rb_leaf".*; do
        if [ -d "$item" ] && [ ! -L "$item" ]; then
            rmdir --ignore-fail-on-non-empty -- "$item"
        elif rb_exists "$item"; then
            rm -f -- "$item"
        fi
    done
}

# Reads: rb_held, rb_holding, rb_holding_record, rb_record, rb_slot, rb_staging_prefix
# Sets: nothing
rb_delete_record() {
    if [ -e "$rb_record.member" ]; then
        rm -f -- "$rb_record" "$rb_record.label" "$rb_held/new$rb_slot" "$rb_held/original$rb_slot"
        rb_release_shared_holding "$rb_holding_record" "${rb_record##*/path-}"
        rm -- "$rb_record.member"
        return 0
    fi
    # A group that starts with this change may have been interrupted before it had members.
    rb_release_shared_holding "$rb_record.shared" -
    [ -z "$rb_staging_prefix" ] || (rb_delete_staged_paths)
    # The record goes first, because it would be misread without the holding directory.
    if [ "$rb_held" = "$rb_holding" ]; then
        rm -rf --one-file-system -- "$rb_record" "$rb_record.attributes" "$rb_record.label" "$rb_holding" "$rb_record.holding"
    else
        rm -f -- "$rb_record" "$rb_record.attributes" "$rb_record.label"
        sync "${rb_record%/*}"
        rb_delete_holding
        rm -f -- "$rb_record.holding"
    fi
}
