# The path actions that change a directory tree. Such an action is a group of the changes in path-actions.sh. The members of
# group N have the numbers N-1, N-2 and so on, without gaps, and are undone in reverse order.
# Globals: rb_follows_links rb_group_number rb_is_tree_member rb_link_owner rb_members rb_mode rb_numbers rb_path rb_tree_gid
#   rb_tree_mode rb_tree_source rb_tree_target rb_tree_uid

rb_begin_group() { # record path
    rb_group_number=$1 rb_path=$2 rb_members=0
    rb_write_path_record group -
}

rb_change_member() { # function argument-after-number...
    local member_function
    if rb_must_stop; then rb_fail "$rb_stop_reason"; fi
    # shellcheck disable=SC2317,SC2329 # called by the function of the member
    (
        # One member cannot report that the whole action has changed nothing.
        rb_exit_already_done() { exit 0; }
        rb_mark_changed
        member_function=$1
        shift
        "$member_function" "$rb_group_number-$((rb_members + 1))" "$@"
    )
    if [ -e "$rb_record-$((rb_members + 1))" ]; then rb_members=$((rb_members + 1)); fi
}

rb_finish_group() {
    if [ "$rb_members" = 0 ]; then
        rm -- "$rb_record"
        rb_exit_already_done
    fi
    rb_finish_path_change -
}

# Sets rb_members to the number of members that a change has begun.
rb_count_members() { # record
    rb_members=0
    while [ -e "$1-$((rb_members + 1))" ] || [ -e "$1-$((rb_members + 1)).holding" ]; do rb_members=$((rb_members + 1)); done
}

rb_undo_group() {
    rb_count_members "$rb_record"
    while [ "$rb_members" -gt 0 ]; do
        (rb_restore_path "${rb_record##*/path-}-$rb_members")
        rb_members=$((rb_members - 1))
    done
}

# Sets rb_numbers to the given numbers, each followed by the numbers of its members.
rb_expand_groups() { # record...
    local each members
    rb_numbers=
    for each; do
        rb_numbers="$rb_numbers $each"
        members=1
        while [ -e "$rb_run/path-$each-$members" ]; do
            rb_numbers="$rb_numbers $each-$members"
            members=$((members + 1))
        done
    done
}

# Calls a function for each path below a directory, parents first. Does not follow symbolic links.
rb_walk_tree() { # function directory
    local callback="$1" directory="$2" child
    if [ ! -r "$directory" ] || [ ! -x "$directory" ]; then rb_fail "cannot list directory $directory: permission denied"; fi
    set +f
    for child in "$directory"/* "$directory"/.[!.]* "$directory"/..?*; do
        set -f
        # What runs have retained must stay as it is.
        # shellcheck disable=SC3067 # -O is in dash, bash and busybox
        case ${child##*/} in .runbook-*) [ ! -O "$child" ] || continue ;; esac
        rb_exists "$child" || continue
        if [ -L "$child" ] || [ ! -d "$child" ]; then
            "$callback" "$child"
        elif ! rb_is_same_inode "$child" "$rb_root"; then
            "$callback" "$child"
            rb_walk_tree "$callback" "$child"
        fi
    done
}

rb_set_tree_attributes() { # record path mode uid gid
    local record="$1" path="$2"
    rb_begin_path_change "$record"
    [ -d "$path" ] || rb_refuse "$path is not a directory"
    rb_require_target "$path"
    rb_tree_mode=$3 rb_tree_uid=$4 rb_tree_gid=$5 rb_is_tree_member=yes
    rb_begin_group "$record" "$rb_path"
    rb_walk_tree rb_set_entry_attributes "$rb_path"
    rb_finish_group
}

rb_set_entry_attributes() { # path
    if [ -L "$1" ]; then
        rb_change_member rb_set_link_owner "$1"
    else
        rb_change_member rb_set_path_attributes "$1" "$rb_tree_mode" "$rb_tree_uid" "$rb_tree_gid" optional
    fi
}

rb_set_link_owner() { # record path [uid]
    local record="$1" path="$2" uid="${3-}"
    rb_begin_path_change "$record"
    uid=${uid:-$rb_tree_uid}
    [ -n "$uid$rb_tree_gid$rb_label_request" ] || rb_exit_already_done
    rb_require_parent "$path"
    rb_with_pinned_entry rb_set_pinned_link_owner "$uid"
}

# The owner of a link decides whether a later step follows it. Another user's link therefore gets a new owner only if the
# link cannot lead out of its directory.
rb_may_give_link_to() { # uid
    rb_link_owner=$(rb_stat_entry %u "$rb_pinned") || rb_fail_because_replaced "$rb_path"
    if [ "${1:-$rb_link_owner}" = "$rb_link_owner" ] || rb_is_trusted_user "$rb_link_owner"; then return 0; fi
    case /$(readlink -- "$rb_pinned" || echo ..)/ in //* | */../*) return 1 ;; esac
}

rb_set_pinned_link_owner() { # uid
    local uid="$1"
    if ! rb_may_give_link_to "$uid"; then
        rb_send_message note "The symbolic link $rb_path still belongs to user ID $rb_link_owner, who may have planted it."
        uid=
    fi
    rb_change_in_place '' "$uid" "$rb_tree_gid" keep
}

# Merges the contents of a directory into another, after rb_begin_path_change. Written files and new directories get
# the modes of their sources. As in Ansible, the given mode applies only to the destination itself.
rb_copy_tree() { # record path mode uid gid source
    local record="$1" path="$2" mode="$3" source="$6"
    [ -z "$rb_user" ] || rb_refuse "directory $source cannot be copied as user $rb_user. Copy it as root, and set the owner and group"
    rb_require_target "$source/."
    rb_tree_source=$rb_path
    # The destination need not exist yet.
    rb_enter_target "$path" || :
    case $rb_unwalked/ in */../*) rb_refuse_missing_parent ;; esac
    rb_tree_target=$rb_path$rb_unwalked rb_tree_uid=$4 rb_tree_gid=$5
    case $rb_tree_target in "$rb_tree_source"/*) rb_refuse "cannot copy directory $source into itself" ;; esac
    rb_begin_group "$record" "$rb_tree_target"
    rb_find_parent "$rb_tree_target"
    rb_change_member rb_ensure_directory "$rb_directory" '' '' '' keep
    rb_copy_entry "$rb_tree_source"
    rb_walk_tree rb_copy_entry "$rb_tree_source"
    rb_change_member rb_set_path_attributes "$rb_tree_target" "$mode" '' '' any
    rb_finish_group
}

# Like rb_copy_host_path, but the links in a directory become copies of their files.
rb_copy_link_targets() { # argument-of-rb_copy_host_path...
    rb_follows_links=yes
    rb_copy_host_path "$@"
}

rb_copy_entry() {
    local source="$1" target members_before link_owner
    target=$rb_tree_target${source#"$rb_tree_source"}
    if [ "$rb_if_exists" = keep ] && rb_exists "$target"; then return 0; fi
    if [ -L "$source" ] && [ -n "$rb_follows_links" ] && [ ! -f "$source" ]; then
        rb_fail "the symbolic link $source does not lead to a regular file"
    elif [ -L "$source" ] && [ -z "$rb_follows_links" ]; then
        rb_enter_recorded_parent "$source" || rb_fail_because_replaced "$source"
        rb_read_leaf_link || rb_fail_because_replaced "$source"
        # The copy of another user's link starts with that owner, who decides whether the link may be followed.
        link_owner=${rb_link_state%% *}
        if [ "$rb_uid" != 0 ] || rb_is_trusted_user "$link_owner"; then link_owner=; fi
        members_before=$rb_members
        rb_change_member rb_ensure_link "$target" "$rb_link_text" replace "$link_owner"
        [ "$members_before" != "$rb_members" ] || link_owner=
        rb_change_member rb_set_link_owner "$target" "${rb_tree_uid:-${link_owner:+0}}"
    elif [ -d "$source" ]; then
        rb_mode=
        [ -d "$target" ] || rb_mode=$(stat -c %a -- "$source")
        rb_change_member rb_ensure_directory "$target" "$rb_mode" "$rb_tree_uid" "$rb_tree_gid" update
    else
        rb_mode=preserve
        if [ -f "$source" ] && [ -f "$target" ] && [ ! -L "$target" ] && [ "$(sha256sum <"$source")" = "$(sha256sum <"$target")" ]; then rb_mode=; fi
        rb_change_member rb_copy_host_file "$target" "$rb_mode" "$rb_tree_uid" "$rb_tree_gid" '' "$source"
    fi
}
