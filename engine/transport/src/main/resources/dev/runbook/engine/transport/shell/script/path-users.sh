# Lets root change a path on behalf of another user (PathAction.asUser). The records and the retained originals must stay
# out of that user's reach, so no process runs as the user. These functions instead check the user's permissions on the
# entered directory and the pinned entry, and give new paths to the user. They do nothing if rb_user is empty.
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_user rb_user_gid rb_user_groups rb_user_uid

# Reads: nothing
# Sets: rb_user, rb_user_gid, rb_user_groups, rb_user_uid
rb_as_user() { # name function argument...
    rb_user_uid=$(id -u -- "$1" 2>/dev/null) || rb_fail "user $1 does not exist"
    rb_user_gid=$(id -g -- "$1")
    rb_user_groups=$(id -G -- "$1")
    [ "$rb_user_uid" = 0 ] || rb_user=$1
    shift
    "$@"
}

rb_is_group_of_user() { # gid
    case " $rb_user_groups " in *" $1 "*) ;; *) return 1 ;; esac
}

rb_deny_user() { # what
    rb_refuse "user $rb_user cannot $1: permission denied"
}

# Succeeds if the mode grants all bits of an octal digit to the user. An ACL can change the access of all but the owner.
rb_user_has_access() { # pinned-path bits
    local path="$1" bits="$2" uid gid mode user_access
    user_access=$(rb_stat_entry '%u %g %a' "$path") || return 1
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $user_access
    uid=$1 gid=$2 mode=$3
    if [ "$uid" = "$rb_user_uid" ]; then
        [ $((0$mode >> 6 & bits)) = "$bits" ]
    elif rb_has_acl "$path"; then
        rb_refuse "cannot check the access of user $rb_user to $rb_path, because that path or a directory above it has an" \
            "ACL. Run the task as root, and set the owner and group"
    elif rb_is_group_of_user "$gid"; then
        [ $((0$mode >> 3 & bits)) = "$bits" ]
    else
        [ $((0$mode & bits)) = "$bits" ]
    fi
}

rb_user_owns() { # path
    [ "$(rb_stat_entry %u "$1")" = "$rb_user_uid" ]
}

# Checks the working directory and all directories above it.
rb_require_user_can_enter() {
    local directory=.
    while rb_user_has_access "$directory" 1; do
        # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
        [ ! "$directory" -ef "$directory/.." ] || return 0
        directory=$directory/..
    done
    rb_deny_user "enter directory $rb_parent"
}

# Reads: rb_parent, rb_path, rb_user, rb_user_groups, rb_user_uid
# Sets: nothing
rb_require_user_can_read() { # pinned-path
    [ -n "$rb_user" ] || return 0
    rb_require_user_can_enter
    rb_user_has_access "$1" 4 || rb_deny_user "read $rb_path"
}

rb_require_user_can_assign() { # uid gid
    [ "${1:-$rb_user_uid}" = "$rb_user_uid" ] || rb_deny_user "give $rb_path to user ID $1"
    [ -z "$2" ] || rb_is_group_of_user "$2" || rb_deny_user "give $rb_path to group ID $2"
}

# Checks that the user may create, replace or remove the entry. The arguments are the requested owner and group, if any.
# Reads: rb_leaf, rb_parent, rb_path, rb_user, rb_user_groups, rb_user_uid
# Sets: nothing
rb_require_user_can_replace() { # uid gid
    [ -n "$rb_user" ] || return 0
    rb_require_user_can_enter
    rb_user_has_access . 2 || rb_deny_user "write to directory $rb_parent"
    rb_require_user_can_assign "$1" "$2"
    rb_exists "$rb_leaf" || return 0
    if [ $((0$(stat -c %a .) & 01000)) != 0 ]; then
        rb_user_owns . || rb_user_owns "$rb_leaf" || rb_deny_user "replace or remove $rb_path"
    fi
    [ -z "$(find "$rb_leaf" -type d ! -empty \( ! -uid "$rb_user_uid" -o ! -perm -700 \) -print -quit || echo failed)" ] ||
        rb_deny_user "remove all contents of $rb_path"
}

# Checks the change that rb_compare_attributes has found. Write access is enough to set both times to the present.
# Reads: rb_new_label, rb_new_mode, rb_new_owner, rb_old_gid, rb_old_mode, rb_old_uid, rb_parent, rb_path, rb_pinned,
#   rb_user, rb_user_groups, rb_user_uid
# Sets: nothing
rb_require_user_can_change() {
    local uid="$1" gid="$2" accessed="$3" modified="$4"
    [ -n "$rb_user" ] || return 0
    rb_require_user_can_enter
    if [ -z "$rb_new_owner$rb_new_mode$rb_new_label" ] && [ "$accessed $modified" = 'now now' ] && rb_user_has_access "$rb_pinned" 2; then return 0; fi
    [ "$rb_old_uid" = "$rb_user_uid" ] || rb_deny_user "change the attributes of $rb_path"
    [ -z "$rb_new_owner" ] || rb_require_user_can_assign "$uid" "$gid"
    [ -n "$rb_new_mode" ] || return 0
    rb_evaluate_mode "$rb_new_mode" "$rb_old_mode" "$rb_pinned"
    [ $((0$rb_mode & 02000)) = 0 ] || rb_is_group_of_user "${gid:-$rb_old_gid}" || rb_deny_user "set the setgid bit of $rb_path"
}

# Prints the group that a new path of the user gets in the working directory.
# Reads: rb_user_gid
# Sets: nothing
rb_print_default_group() {
    if [ -g . ]; then stat -c %g .; else echo "$rb_user_gid"; fi
}

# Gives the staged file to the user. chown also clears the privileges that the file has inherited from its original.
# Reads: rb_change, rb_held, rb_user, rb_user_gid, rb_user_groups, rb_user_uid, rb_write_group, rb_write_mode
# Sets: nothing
rb_give_staged_file_to_user() {
    local mode gid user_access
    [ -n "$rb_user" ] || return 0
    user_access=$(stat -c '%a %g' -- "$rb_held/new")
    mode=${user_access% *} gid=${user_access#* }
    if [ "$rb_change$rb_write_group" = created ] || ! rb_is_group_of_user "$gid"; then gid=$(rb_print_default_group); fi
    chown -- "+$rb_user_uid:+$gid" "$rb_held/new"
    if [ -n "$rb_write_mode" ] && rb_is_group_of_user "$gid"; then chmod -- "00$mode" "$rb_held/new"; fi
}
