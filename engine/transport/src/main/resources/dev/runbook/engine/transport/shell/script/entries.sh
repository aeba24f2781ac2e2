# The only way to reach a directory entry that an action reads or changes. Other users may rename or replace any name in
# a directory that they can write to, at any moment. An action therefore enters the parent directory once, and then uses
# only a relative name or an open descriptor.
#
# Entering sets these variables:
#   rb_parent   the working directory, without symbolic links
#   rb_leaf     the entry, as ./NAME
#   rb_path     the entry's full path, for records and messages only
# Descriptor 6 is a private directory, 7 is a pinned entry, and 8 is a source or a second directory.
#
# Callers test the result of these functions, which disables `set -e`. Every command here is therefore checked.
# Globals: rb_access rb_directory rb_identity rb_leaf rb_link_count rb_link_state rb_link_text rb_other rb_other_parent
#   rb_own_mount rb_parent rb_path rb_pin_directory rb_pinned rb_source rb_unwalked rb_version

# The connecting user can become root anyway.
rb_is_trusted_user() { # uid
    case $1 in 0 | "$rb_uid" | "${SUDO_UID:-0}") ;; *) return 1 ;; esac
}

# Succeeds if another user may change the names in a directory. The group bits also cover the entries of an ACL.
rb_is_shared_directory() { # directory
    rb_access=$(stat -c '%u %a' -- "$1/.") || return 0
    ! rb_is_trusted_user "${rb_access% *}" || [ $((0${rb_access#* } & 022)) != 0 ]
}

# Succeeds if another user can move a path of root away, or another one into its place.
rb_is_replaceable() { # physical-path
    rb_directory=$1
    while [ "$rb_directory" != / ]; do
        rb_find_parent "$rb_directory"
        rb_is_shared_directory "$rb_directory" || continue
        # In a sticky directory, only the owner of an entry or of the directory can rename the entry.
        if [ $((0${rb_access#* } & 01000)) = 0 ] || ! rb_is_trusted_user "${rb_access% *}"; then return 0; fi
    done
    return 1
}

# Succeeds if a path belongs to this user, is not a link, and grants nothing to others.
rb_is_private() { # path
    rb_is_private_access "$(stat -c '%u %A' -- "$1")"
}

rb_is_private_access() { # uid-and-symbolic-mode
    case $1 in "$rb_uid "[-d]???--[-S]---) ;; *) return 1 ;; esac
}

rb_fail_because_replaced() { # path
    rb_fail "another process moved or replaced $1 while this step was using it"
}

rb_describe_access() { # path
    stat -c 'user ID %u and mode %a' -- "$1"
}

rb_fail_without_private_directory() { # result-of-rb_describe_access
    rb_fail "cannot safely change $rb_path: the step needs a private directory on that file system, but a new directory" \
        "has $1 instead of user ID $rb_uid and mode 700. NFS with root_squash and mounts that force an owner or mode have" \
        "this effect. Run the step on the file server or as a user whose files stay private there, or use a command"
}

# Succeeds if a directory or regular file is in the mount namespace of this shell. The kernel also reports the expected
# path for a place in another namespace, whose mounts another user may control.
rb_is_in_own_namespace() { # path
    local mount
    rb_find_mount "$1" || return 0
    [ "$rb_mount" != "$rb_own_mount" ] || return 0
    mount=$rb_mount
    # After a chroot, the table lacks the mount that contains the root directory.
    { rb_find_mount / && [ "$rb_mount" = "$mount" ]; } || grep -q "^$mount " /proc/self/mountinfo || return 1
    rb_own_mount=$mount
}

# Succeeds if `cd -P`, which asks the kernel where it has arrived, has reached a directory without following a link.
rb_has_arrived_at() { # directory
    [ "$PWD" = "$1" ] && rb_is_in_own_namespace .
}

rb_enter_physical_directory() { # directory
    cd -P -- "$1" 2>/dev/null && rb_has_arrived_at "$1" && rb_parent=$1
}

# Enters the directory that contains a path. Follows a link only if it belongs to a trusted user or to the owner of its
# target, and refuses otherwise. Returns 1 if the directory cannot be entered. rb_path is then the first name that could
# not be entered, and rb_unwalked is the rest of the path.
rb_enter_parent() { # path
    rb_enter "$1" keep
}

# Like rb_enter_parent, but also follows a link at the end of the path.
rb_enter_target() { # path
    rb_enter "$1" follow
}

rb_enter() { # path follow|keep
    local path="$1" last_link="$2" entered=yes
    rb_link_count=0 rb_unwalked=''
    rb_find_parent "$path"
    if rb_enter_physical_directory "$rb_directory"; then rb_walk "${path##*/}" "$last_link"; else rb_walk "$path" "$last_link"; fi || entered=
    case $entered$rb_leaf in yes./. | yes./..)
        rb_descend || rb_refuse "cannot enter directory $path: permission denied"
        [ "$PWD" != / ] || rb_refuse "$path is the root directory"
        rb_leaf=./${PWD##*/}
        cd -P .. || rb_fail_because_replaced "$path"
        ;;
    esac
    rb_parent=$PWD
    rb_path=${PWD%/}/${rb_leaf#./}
    [ -n "$entered" ]
}

# Walks from the working directory to the last name of a path.
rb_walk() { # path follow|keep
    local path="$1" last_link="$2" name
    case $path in /*) cd / || return 1 ;; esac
    while [ "$path" != "${path#*/}" ]; do
        name=${path%%/*} path=${path#*/}
        rb_leaf=./${name:-.}
        if ! rb_follow_leaf || ! rb_descend; then
            rb_unwalked=$rb_unwalked/$path
            return 1
        fi
    done
    rb_leaf=./${path:-.}
    [ "$last_link" = keep ] || rb_follow_leaf
}

rb_descend() {
    local expected="${PWD%/}/${rb_leaf#./}"
    cd -P -- "$rb_leaf" 2>/dev/null || return 1
    case $rb_leaf in ./. | ./..) ;; *) rb_has_arrived_at "$expected" || rb_fail_because_replaced "$expected" ;; esac
}

# A missing entry counts as belonging to the owner of the directory in which it would be created.
rb_print_leaf_owner() {
    if rb_exists "$rb_leaf"; then stat -c %u -- "$rb_leaf"; else stat -c %u .; fi
}

# Replaces rb_leaf with its target if it is a link.
rb_follow_leaf() {
    local link owner target status=0
    [ -L "$rb_leaf" ] || return 0
    link=${PWD%/}/${rb_leaf#./}
    [ -z "$rb_is_tree_member" ] || rb_fail_because_replaced "$link"
    rb_link_count=$((rb_link_count + 1))
    [ "$rb_link_count" -le 40 ] || rb_refuse "the symbolic link $link is part of a loop"
    rb_read_leaf_link || rb_fail_because_replaced "$link"
    owner=${rb_link_state%% *} target=$rb_link_text
    rb_walk "$target" follow || status=1
    if ! rb_is_trusted_user "$owner"; then
        [ "$(rb_print_leaf_owner)" = "$owner" ] ||
            rb_refuse "the symbolic link $link is not followed, because it belongs to user ID $owner and its target $target does" \
                "not. Remove the link, or check its target and name that path in the step"
    fi
    return "$status"
}

# Reads the owner and the text of a link. These are two system calls, and a rename between them could combine the owner
# of one link with the text of another. A rename updates the change time, whose resolution is up to 10 ms.
rb_read_leaf_link() {
    rb_link_state=$(stat -c '%u %i %.9Z' -- "$rb_leaf") || return 1
    if rb_is_trusted_user "${rb_link_state%% *}" && rb_is_shared_directory .; then sleep 0.02; fi
    rb_link_text=$(readlink -n -- "$rb_leaf" && echo .) || return 1
    rb_link_text=${rb_link_text%.}
    [ "$(stat -c '%u %i %.9Z' -- "$rb_leaf")" = "$rb_link_state" ]
}

rb_require_parent() { # path
    rb_enter_parent "$1" || rb_refuse_missing_parent
}

rb_require_target() { # path
    rb_enter_target "$1" || rb_refuse_missing_parent
}

rb_refuse_missing_parent() {
    [ ! -d "$rb_leaf" ] || rb_refuse "cannot enter directory $rb_path: permission denied"
    [ ! -e "$rb_leaf" ] || rb_refuse "$rb_path is not a directory"
    rb_refuse "directory $rb_path${rb_unwalked%/*} does not exist"
}

# Enters the directory that contains a path from a record. The path had no links when it was recorded, so an undo follows
# none. Returns 1 if the directory is missing, and 2 if a link or another directory has taken its place.
rb_enter_recorded_parent() { # path [identity-of-parent]
    rb_path=$1 rb_leaf=./${1##*/}
    rb_find_parent "$1"
    rb_parent=$rb_directory
    if rb_enter_physical_directory "$rb_parent"; then
        [ -z "${2:-}" ] || rb_has_identity . "$2" || return 2
        return 0
    fi
    cd / || return 2
    until rb_exists "$rb_directory"; do rb_find_parent "$rb_directory"; done
    [ "$rb_directory" != "$rb_parent" ] && (rb_enter_physical_directory "$rb_directory") || return 2
    return 1
}

# The name of a descriptor is itself a link, but stands for the open file.
rb_is_link() { # path
    case $1 in /proc/self/fd/[78]) return 1 ;; esac
    [ -L "$1" ]
}

# Replaces a command substitution with stat on a name or on a pinned entry. A symbolic link is never followed.
rb_stat_entry() { # format path
    case $2 in /proc/self/fd/[78]) exec stat -L -c "$1" -- "$2" ;; *) exec stat -c "$1" -- "$2" ;; esac
}

# Sets rb_identity to the inode number and the time of birth. A device number can change at a reboot, and an inode
# number alone is reused as soon as it is free.
rb_read_identity() { # path
    rb_identity=$(rb_stat_entry %i:%.9W "$1")
}

rb_has_identity() { # path identity|inode
    rb_read_identity "$1" && rb_matches_identity "$2"
}

# Compares with rb_identity. An overlay file system gives a path a new time of birth at its first change.
rb_matches_identity() { # identity|inode
    case $1 in "$rb_identity" | "${rb_identity%%:*}") return 0 ;; esac
    [ "${rb_identity%%:*}" = "${1%%:*}" ] && [ "$(stat -f -c %t .)" = 794c7630 ]
}

# Sets rb_version to the mode, owner and group of an entry. Unless it is a directory, its size and modification time
# follow.
rb_read_version() { # path
    rb_version=absent
    rb_exists "$1" || return 0
    rb_version=$(rb_stat_entry %a:%u:%g:%s:%.9Y "$1") || return 1
    if [ -d "$1" ] && [ ! -L "$1" ]; then rb_version=${rb_version%:*:*}; fi
}

# Succeeds if a descriptor was opened at the given path, and not through a link.
rb_is_open_at() { # descriptor path
    # The second operand keeps the shell from removing line breaks at the end of the name.
    [ "$(readlink "/proc/self/fd/$1" /proc/self/root)" = "$2
/" ] && rb_is_in_own_namespace "/proc/self/fd/$1"
}

# Calls a function with rb_pinned set to a name of the entry that no other user can replace. chmod, cp and redirections
# all follow links, so they must be given that name.
rb_with_pinned_entry() { # function argument...
    if rb_open_entry; then
        "$@"
    elif ! rb_is_shared_directory . || { [ "$rb_uid" != 0 ] && [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; }; then
        # A directory that its owner may not read can be neither opened nor linked.
        rb_pinned=$rb_leaf
        "$@"
    else
        rb_with_hard_link "$@"
    fi
}

# Pins a directory or regular file as descriptor 7. Returns 1 for any other entry, and for one that cannot be read.
rb_open_entry() {
    [ ! -L "$rb_leaf" ] && [ -r "$rb_leaf" ] || return 1
    if [ -d "$rb_leaf" ]; then
        rb_pinned=/proc/self/fd/7/.
        command exec 7<"$rb_leaf/." || rb_fail_because_replaced "$rb_path"
    else
        [ -f "$rb_leaf" ] || return 1
        rb_pinned=/proc/self/fd/7
        { command exec 7<"$rb_leaf" && [ -f "$rb_pinned" ]; } || rb_fail_because_replaced "$rb_path"
        rb_reject_planted_hard_link
    fi
    rb_is_open_at 7 "$rb_path" || rb_fail_because_replaced "$rb_path"
}

# Without fs.protected_hardlinks, any user can give the file of another user a second name. See proc_sys_fs(5).
rb_reject_planted_hard_link() {
    local entry
    { read -r entry </proc/sys/fs/protected_hardlinks; } 2>/dev/null && [ "$entry" = 0 ] || return 0
    entry=$(rb_stat_entry '%h %u' "$rb_pinned") || rb_fail_because_replaced "$rb_path"
    [ "${entry% *}" != 1 ] && rb_is_shared_directory . || return 0
    { [ "${rb_access% *}" = "${entry#* }" ] && [ $((0${rb_access#* } & 022)) = 0 ]; } ||
        rb_refuse "$rb_path has another name, and another user may have linked it into $rb_parent. Remove the link," \
            "or check it and run \`sysctl fs.protected_hardlinks=1\`"
}

# A link, a socket, a pipe or a device cannot be opened safely, so it gets a second name in a private directory.
rb_with_hard_link() { # function argument...
    local status access
    rb_pin_directory=$(mktemp -d "./.runbook-$rb_run_id.pin.XXXXXX") || rb_fail "cannot create a directory in $rb_parent"
    { command exec 7<"$rb_pin_directory/." && rb_is_open_at 7 "${rb_parent%/}/${rb_pin_directory#./}"; } ||
        rb_fail_because_replaced "$rb_parent/${rb_pin_directory#./}"
    if ! rb_is_private /proc/self/fd/7/.; then
        access=$(rb_describe_access /proc/self/fd/7/.)
        rmdir -- "$rb_pin_directory"
        rb_fail_without_private_directory "$access"
    fi
    rb_pinned=/proc/self/fd/7/entry
    trap rb_remove_hard_link EXIT
    ln -P -T -- "$rb_leaf" "$rb_pinned" ||
        rb_fail "cannot safely change $rb_path: its file system refuses a hard link, or another process moved or replaced it"
    "$@"
    status=$?
    trap - EXIT
    rb_remove_hard_link
    return "$status"
}

rb_remove_hard_link() {
    rm -f /proc/self/fd/7/entry
    rmdir -- "$rb_pin_directory"
}

# Prints the regular file rb_leaf.
rb_print_entry() {
    { rb_open_entry && [ -f "$rb_pinned" ]; } || rb_fail "$rb_path is not a readable regular file"
    cat -- "$rb_pinned"
}

# Opens a file that an action reads, and sets rb_source to its name.
rb_open_source() { # path
    { rb_enter_target "$1" && [ -e "$rb_leaf" ]; } || rb_refuse "$1 does not exist"
    [ -f "$rb_leaf" ] || rb_refuse "$1 is not a regular file"
    rb_open_entry || rb_refuse "cannot read $1: permission denied"
    exec 8<&7 7<&-
    rb_source=/proc/self/fd/8
}

# Like rb_enter_parent, for a path that may be in a working directory of this run. Such a directory can be inside the
# directory of a service, whose account could put a directory of its own in that place.
rb_enter_work_parent() { # path
    local work_name below upward
    rb_enter_parent "$1" || return 1
    for work_name in "runbook-$rb_run_id" "runbook-scratch-$rb_run_id"; do
        case $1 in *"$work_name"/*) ;; *) continue ;; esac
        below=${rb_path#*"$work_name"/} upward=.
        while [ "$below" != "${below#*/}" ]; do below=${below#*/} upward=$upward/..; done
        if [ "$rb_path" = "${rb_path#*"$work_name"/}" ] || rb_is_shared_directory "$upward"; then
            rb_refuse "${1%%"$work_name"/*}$work_name is not the directory that this run created, or another user" \
                "can write to it"
        fi
    done
}

rb_require_work_parent() { # path
    rb_enter_work_parent "$1" || rb_refuse_missing_parent
}

# Enters the directory of a file that the run writes under a predictable name, such as PATH.part.
rb_require_private_parent() { # path
    rb_require_work_parent "$1"
    ! rb_is_shared_directory . ||
        rb_refuse "another user can write to the directory of $1, and could redirect the file. Use a directory of root"
}

# For an action on two paths. Keeps the working directory open, and sets rb_other to a name of the current entry and
# rb_other_parent to a name of its directory.
rb_keep_parent_open() {
    exec 8<.
    rb_other_parent=/proc/self/fd/8/. rb_other=/proc/self/fd/8/${rb_leaf#./}
}
