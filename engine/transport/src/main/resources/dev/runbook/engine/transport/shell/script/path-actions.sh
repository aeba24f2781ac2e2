# The actions that write, link and remove files, create directories and set attributes (PathAction.java). Each action
# looks at the path, changes only what differs, and first writes a record of what it found (path-records.sh). The undo
# action works from that record alone (path-undo.sh).
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_directory rb_item rb_leaf rb_name rb_parent rb_path rb_seen_attributes rb_text rb_unwalked rb_write_content
#   rb_write_group rb_write_mode rb_write_owner rb_write_size rb_write_source

# Reads: rb_is_tree_member, rb_keeps_used_directory
# Sets: nothing
rb_set_path_attributes() { # record path mode uid gid file|any|optional
    local record="$1" path="$2" mode="$3" uid="$4" gid="$5" expected="$6"
    rb_begin_path_change "$record"
    [ -e "$path" ] || [ "$expected" != optional ] || rb_exit_already_done
    [ -e "$path" ] || rb_refuse "$path does not exist"
    if [ "$expected" = file ] && [ -d "$path" ]; then rb_refuse "$path is a directory"; fi
    rb_change_target_in_place "$path" "$mode" "$uid" "$gid" keep
}

# Reads: rb_edited_sum, rb_is_tree_member, rb_keeps_used_directory, rb_other, rb_other_parent, rb_secrecy, rb_work_path
# Sets: nothing
rb_touch_path() { # record path mode uid gid [keep]
    local record="$1" path="$2" mode="$3" uid="$4" gid="$5"
    rb_begin_path_change "$record"
    if [ -e "$path" ]; then
        rb_change_target_in_place "$path" "$mode" "$uid" "$gid" "${6:-touch}"
        return 0
    fi
    [ ! -L "$path" ] || rb_refuse "$path is a symbolic link whose target does not exist"
    rb_require_parent "$path"
    rb_require_user_can_replace "$uid" "$gid"
    rb_create_holding
    rb_write_source=public rb_write_content='' rb_write_size=0 rb_write_mode=$mode rb_write_owner=$uid rb_write_group=$gid
    rb_plan_new_file default
    case $mode in *[!0-7]*) rb_plan_mode_from_default "$mode" ;; esac
    rb_stage_files entered
    rb_give_staged_file_to_user
    rb_install_staged_path public
}

# Reads: rb_is_tree_member, rb_keeps_used_directory
# Sets: nothing
rb_set_times() { # record path accessed modified
    rb_begin_path_change "$1"
    [ -e "$2" ] || rb_refuse "$2 does not exist"
    if rb_has_time "$2" %.9X "$3" && rb_has_time "$2" %.9Y "$4"; then rb_exit_already_done; fi
    rb_change_target_in_place "$2" '' '' '' touch "$3" "$4"
}

# The content is the text itself, its base64 form, the name of an upload in the run's directory, or the path of a file.
# Reads: rb_edited_sum, rb_expected_sum, rb_if_exists, rb_is_concealed, rb_is_tree_member, rb_keeps_used_directory,
#   rb_secrecy, rb_validator, rb_validator_seconds, rb_work_path
# Sets: nothing
rb_write_file() { # record path mode uid gid name-in-directory public|secret|base64|upload|file content size sha256
    local record="$1" destination="$2" path="$2" mode="$3" uid="$4" gid="$5" name="$6" form="$7" size="$9" sha256="${10}"
    rb_begin_path_change "$record"
    if [ -d "$path" ] && [ -n "$name" ]; then destination=$path/$name; fi
    if [ "$rb_if_exists" = keep ] && rb_exists "$destination" && { [ -n "$name" ] || [ ! -d "$path" ]; }; then rb_exit_already_done; fi
    if [ -d "$destination" ] && { [ ! -L "$destination" ] || [ -z "$name" ]; }; then
        rb_refuse "$destination is a directory"
    fi
    rb_enter_destination "$destination"
    rb_require_expected_version "$sha256"
    rb_write_mode=$mode rb_write_owner=$uid rb_write_group=$gid rb_write_source=$form rb_write_content=$8 rb_write_size=$size
    if [ -e "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
        [ -f "$rb_leaf" ] || rb_refuse "$rb_path is not a regular file"
        rb_open_entry || rb_refuse "cannot read $rb_path: permission denied"
        rb_require_user_can_read "$rb_pinned"
        rb_require_edited_version "$rb_pinned"
        rb_read_attributes "$rb_pinned"
        rb_seen_attributes="$rb_old_mode $rb_old_uid $rb_old_gid"
        if [ "$rb_old_size" = "$size" ]; then
            rb_compute_sha256 "$rb_pinned"
            if [ "$rb_sum" = "$sha256" ]; then
                rb_change_in_place "$mode" "$uid" "$gid" keep
                return 0
            fi
        fi
        rb_is_same_mount "$rb_pinned" . || rb_refuse "$rb_path is a mount point"
        rb_plan_replacement
    elif [ -L "$rb_leaf" ]; then
        rb_plan_new_file default
    else
        rb_plan_new_file private
    fi
    rb_require_user_can_replace "$uid" "$gid"
    rb_create_holding
    rb_stage_files entered
    rb_give_staged_file_to_user
    [ -z "$rb_validator" ] || rb_validate_staged_file
    # Others may have created or restricted the file while the content was copied or validated.
    if [ "$rb_change" = created ]; then
        [ "$rb_if_exists" != keep ] || [ ! -f "$rb_leaf" ] || rb_fail "another program has created $rb_path during the step"
    elif [ -n "$rb_validator" ] && [ "$(rb_stat_entry '%a %u %g' "$rb_pinned")" != "$rb_seen_attributes" ]; then
        rb_fail "another program has changed the owner or mode of $rb_path during the step"
    fi
    rb_install_staged_path "$form"
}

# Reads: rb_edited_sum, rb_is_tree_member, rb_keeps_used_directory, rb_other, rb_other_parent, rb_secrecy, rb_work_path
# Sets: nothing
rb_ensure_link() { # record path target [replace [uid]]
    local record="$1" path="$2" target="$3" staged
    rb_begin_path_change "$record"
    rb_require_parent "$path"
    if [ -L "$rb_leaf" ]; then
        [ "$(readlink -n -- "$rb_leaf" && echo .)" != "$target." ] || rb_exit_already_done
    elif [ -e "$rb_leaf" ] && { [ -z "${4:-}" ] || [ -d "$rb_leaf" ]; }; then
        rb_refuse "$path exists and is not a symbolic link"
    fi
    rb_require_user_can_replace '' ''
    rb_create_holding
    rb_require_removable_names
    staged=./${rb_staging_prefix##*/}.link
    ln -s -T -- "$target" "$staged"
    rb_rename "$staged" "$rb_held/new"
    [ "$(readlink -n -- "$rb_held/new" && echo .)" = "$target." ] || rb_fail_because_replaced "the temporary link for $rb_path"
    rb_label_staged_path "$rb_held/new" "$rb_leaf"
    [ -z "${5:-}" ] || chown -h -- "+$5" "$rb_held/new"
    [ -z "$rb_user" ] || chown -h -- "+$rb_user_uid:+$(rb_print_default_group)" "$rb_held/new"
    rb_install_staged_path public
}

# Reads: the same as rb_ensure_link
# Sets: nothing
rb_ensure_link_to_existing_target() { # record path target [replace]
    rb_begin_path_change "$1"
    rb_require_parent "$2"
    [ -e "$3" ] || rb_refuse "cannot link $2 to $3, because the target does not exist"
    rb_ensure_link "$@"
}

# Reads: the same as rb_ensure_link
# Sets: nothing
# shellcheck disable=SC3013 # -ef is in dash, bash and busybox
rb_ensure_hard_link() { # record path source replace|keep
    local record="$1" path="$2" source="$3" if_exists="$4"
    rb_begin_path_change "$record"
    rb_open_source "$source"
    if [ -d "$path" ]; then rb_require_parent "$path/${source##*/}"; else rb_require_parent "$path"; fi
    if [ -e "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
        [ ! "$rb_leaf" -ef "$rb_source" ] || rb_exit_already_done
        if [ "$if_exists" = keep ] || [ -d "$rb_leaf" ]; then rb_refuse "$rb_path exists and is not a hard link to $source"; fi
    fi
    rb_is_same_mount "$rb_source" . || rb_refuse "$rb_path and $source are on different file systems or mounts"
    rb_require_removable_names
    rb_create_holding
    ln -L -T -- "$rb_source" "$rb_held/new"
    # Some implementations of ln turn the descriptor into a name, which another user may have replaced.
    if [ -L "$rb_held/new" ] || [ ! "$rb_held/new" -ef "$rb_source" ]; then rb_fail_because_replaced "$source"; fi
    rb_install_staged_path public
}

# Reads: rb_is_tree_member, rb_keeps_used_directory
# Sets: nothing
rb_set_link_attributes() { # record path ignored-mode uid gid
    rb_begin_path_change "$1"
    rb_require_parent "$2"
    rb_with_pinned_entry rb_change_pinned_link "$4" "$5"
}

rb_change_pinned_link() { # uid gid
    rb_is_link "$rb_pinned" || rb_refuse "$rb_path is not a symbolic link"
    rb_may_give_link_to "$1" ||
        rb_refuse "the symbolic link $rb_path belongs to user ID $rb_link_owner, who may have planted it. Remove the link first"
    rb_change_in_place '' "$1" "$2" keep
}

# Reads: rb_is_tree_member, rb_keeps_used_directory
# Sets: nothing
rb_ensure_directory() { # record path mode uid gid update|keep
    local record="$1" path="$2" directory_mode="$3" directory_uid="$4" uid="$4" directory_gid="$5" gid="$5" if_exists="$6"
    local remaining first_version
    rb_begin_path_change "$record"
    if [ -d "$path" ]; then
        if [ "$if_exists" != update ] || [ -z "$directory_mode$uid$gid$rb_label_request" ]; then rb_exit_already_done; fi
        rb_change_target_in_place "$path" "$directory_mode" "$uid" "$gid" keep
        return 0
    fi
    if [ ! -L "$path" ] || [ "$if_exists" != update ]; then
        rb_directory=$path
        until rb_exists "$rb_directory"; do rb_find_parent "$rb_directory"; done
        [ -d "$rb_directory" ] || rb_refuse "$rb_directory exists but is not a directory"
    fi
    rb_enter_target "$path" || [ ! -d "$rb_leaf" ] || rb_refuse_missing_parent
    if rb_exists "$rb_leaf"; then rb_refuse "$rb_path exists but is not a directory"; fi
    case $rb_unwalked/ in */../*) rb_refuse "directory $rb_path does not exist" ;; esac
    remaining=
    while [ -n "$rb_unwalked" ]; do
        case ${rb_unwalked##*/} in '' | .) ;; *) remaining=/${rb_unwalked##*/}$remaining ;; esac
        rb_unwalked=${rb_unwalked%/*}
    done
    rb_require_user_can_replace "$uid" "$gid"
    rb_require_removable_names
    rb_write_path_record directories "$rb_path$remaining"
    first_version=
    [ -z "$rb_user" ] || directory_uid=$rb_user_uid directory_gid=${gid:-$(rb_print_default_group)}
    set -- "$rb_parent/."
    umask "$rb_umask"
    while :; do
        rb_make_directory "$rb_leaf"
        rb_with_pinned_entry rb_set_up_new_directory "$directory_mode" "$directory_uid" "$directory_gid"
        [ -n "$first_version" ] || { rb_read_version "$rb_pinned" && first_version=$rb_version; }
        if [ -r "$rb_leaf" ]; then set -- "$@" "$rb_path/."; fi
        [ -n "$remaining" ] || break
        rb_descend || rb_fail "cannot enter directory $rb_path"
        remaining=${remaining#/}
        rb_name=${remaining%%/*}
        rb_parent=$rb_path rb_path=$rb_path/$rb_name rb_leaf=./$rb_name
        remaining=${remaining#"$rb_name"}
    done
    rb_finish_path_change "$first_version" "$@"
}

# Reads: rb_path, rb_pinned
# Sets: nothing
rb_set_up_new_directory() { # mode uid gid
    local mode="$1" uid="$2" gid="$3"
    [ -n "$mode$uid$gid" ] || return 0
    if rb_is_link "$rb_pinned" || [ ! -d "$rb_pinned" ] || ! rb_is_empty "$rb_pinned"; then
        rb_fail_because_replaced "$rb_path"
    fi
    rb_apply_attributes_to_new_path "$rb_pinned" "$@"
}

# Succeeds if a file system is mounted on or below a resolved path. A rename would take such a mount along.
# Reads: nothing
# Sets: rb_item
rb_contains_mount() { # path
    [ ! -L "$1" ] || return 1
    while read -r _ _ _ _ rb_item _; do
        # The kernel writes special characters as three octal digits, and printf expects a leading zero.
        case $rb_item in *\\*)
            rb_text=
            while [ "$rb_item" != "${rb_item#*\\}" ]; do
                rb_text=$rb_text${rb_item%%\\*}\\0
                rb_item=${rb_item#*\\}
            done
            rb_item=$(printf '%b' "$rb_text$rb_item")
            ;;
        esac
        case $rb_item/ in "$1"/*) return 0 ;; esac
    done </proc/self/mountinfo
    return 1
}

# Reads: rb_is_tree_member, rb_keeps_used_directory
# Sets: nothing
rb_remove_path() { # record path
    rb_begin_path_change "$1"
    if ! rb_exists "$2"; then
        # A path in a directory that cannot be searched only seems to be missing.
        rb_find_existing_ancestor "$2"
        [ ! -d "$rb_ancestor" ] || [ -x "$rb_ancestor" ] || rb_refuse "cannot enter directory $rb_ancestor: permission denied"
        rb_exit_already_done
    fi
    rb_require_parent "$2"
    if rb_contains_mount "$rb_path"; then rb_refuse "cannot remove $2, because a file system is mounted on $rb_item"; fi
    case $(cd -P -- "$rb_run" && pwd)/ in "$rb_path"/*) rb_refuse "cannot remove $2, because it contains the directory of this run" ;; esac
    rb_require_user_can_replace '' ''
    rb_retain_removed_entry
}

# Reads: rb_leaf, rb_parent, rb_path, rb_record
# Sets: nothing
rb_retain_removed_entry() {
    rb_create_holding
    rb_record_label
    rb_write_path_record removed - "$rb_held"
    # mv may have to copy, because an overlay file system cannot rename a directory of its lower layer.
    mv -T -- "$rb_leaf" "$rb_held/original"
    rb_finish_path_change absent . "$rb_held"
    # On a full disk, the original only stays where it is.
    [ "$rb_holding" = "$rb_record.files" ] || { printf '%s\n' "${rb_record##*/}" >>"$rb_run/removed-elsewhere"; } 2>/dev/null || :
}
