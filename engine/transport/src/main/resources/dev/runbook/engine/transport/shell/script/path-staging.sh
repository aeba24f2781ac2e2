# Stages new files in a holding directory, and installs each with one rename while retaining its original. Every write
# takes this way, as a member of a group. A member is one word:
#   entered                   the entry that the action has entered (entries.sh), as a group of one. The variables already
#                             describe it. Other users may be able to change the names in its directory
#   INDEX,CHANGE,OWNER,MODE   a write that write-groups.sh has admitted, because only trusted users can change those
#                             names. It has a slot in a shared holding directory (path-records.sh)
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_change rb_checked_parent rb_details rb_install_count rb_mode rb_name rb_new_mode rb_new_owner rb_old_mode rb_record
#   rb_slot rb_staged_members rb_staged_versions rb_text rb_write_index rb_write_source

# Sets the variables of a member. rb_leaf and rb_pinned are safe names of its entry and of its original.
# Reads: nothing
# Sets: rb_change, rb_leaf, rb_new_mode, rb_new_owner, rb_parent, rb_path, rb_pinned, rb_record, rb_slot, rb_write_*
rb_select_member() { # member
    if [ "$1" = entered ]; then
        rb_slot=
        return 0
    fi
    rb_write_index=${1%%,*} rb_change=${1#*,} rb_new_mode=${1##*,}
    rb_new_owner=${rb_change#*,}
    rb_change=${rb_change%%,*} rb_new_owner=${rb_new_owner%,*}
    "rb_write_$rb_write_index"
}

# Plans a file that takes its attributes from the pinned original, apart from those that the step requests.
# Reads: rb_old_gid, rb_old_mode, rb_old_uid, rb_pinned, rb_write_group, rb_write_mode, rb_write_owner
# Sets: rb_change, rb_mode, rb_new_mode, rb_new_owner
rb_plan_replacement() {
    rb_change=replaced
    rb_compare_attributes "$rb_pinned" "$rb_write_mode" "$rb_write_owner" "$rb_write_group"
}

# Plans a file without an original. With "default" and no requested mode, the file keeps the mode that the kernel gives it.
# Reads: rb_write_group, rb_write_mode, rb_write_owner
# Sets: rb_change, rb_new_mode, rb_new_owner
rb_plan_new_file() { # private|default
    rb_change=created rb_new_mode='' rb_new_owner=${rb_write_owner:++$rb_write_owner}${rb_write_group:+:+$rb_write_group}
    [ "$1$rb_write_mode" != default ] || return 0
    rb_mode=$((0666 & ~0$rb_umask))
    rb_mode=$((rb_mode / 64))$((rb_mode / 8 % 8))$((rb_mode % 8))
    [ -z "$rb_write_mode" ] || rb_evaluate_mode "$rb_write_mode" "$rb_mode" /dev/null
    rb_new_mode=$rb_mode
}

# Applies a symbolic mode to the mode that the kernel gives a new file in the entered directory. A default ACL takes
# the place of the umask there. Others can open the file that shows that mode, so it is not used for anything else.
# Reads: rb_parent, rb_path, rb_staging_prefix
# Sets: rb_new_mode
rb_plan_mode_from_default() {
    local symbolic_mode="$1" staged
    rb_require_removable_names
    staged=./${rb_staging_prefix##*/}.file
    rb_create_with_default_mode "$staged"
    rb_mode=$(stat -c '%u %A %a' -- "$staged")
    rm -- "$staged"
    # A user who can write to the directory must not choose the mode by replacing the file.
    case $rb_mode in
        "$rb_uid -"*) rb_mode=${rb_mode##* } ;;
        *) rb_fail_because_replaced "the temporary file for $rb_path" ;;
    esac
    rb_evaluate_mode "$symbolic_mode" "$(printf %03o $((0$rb_mode & 0666)))" /dev/null
    rb_new_mode=$rb_mode
}

rb_create_with_default_mode() ( # path
    umask "$rb_umask"
    set -C
    : >"$1"
)

# Creates the planned files in the holding directory, with their contents and attributes.
# Reads: rb_change, rb_held, rb_leaf, rb_new_mode, rb_new_owner, rb_old_gid, rb_old_mode, rb_old_uid, rb_parent, rb_path,
#   rb_pinned, rb_staging_prefix, rb_write_content, rb_write_group, rb_write_mode, rb_write_owner, rb_write_size,
#   rb_write_source
# Sets: nothing
rb_stage_files() { # members
    local planned
    rb_staged_members=$1 rb_checked_parent=
    set --
    for planned in $rb_staged_members; do
        rb_select_member "$planned"
        # Two slots are one file if the file system ignores case.
        [ ! -e "$rb_held/new$rb_slot" ]
        if [ "$rb_change" = replaced ]; then set -- "$@" "$rb_pinned"; else rb_stage_new_file; fi
        [ -z "$rb_slot" ] || "rb_content_$rb_write_index"
        rb_write_staged_content "$rb_held/new$rb_slot"
    done
    # The attributes follow the content, because a write clears the capabilities.
    [ $# = 0 ] || rb_inherit_attributes "$@"
    rb_set_staged_attributes
}

rb_write_staged_content() { # file
    case $rb_write_source in
        upload) cat -- "$rb_run/$rb_write_content" >"$1" ;;
        file) cat -- "$rb_write_content" >"$1" ;;
        base64) printf '%s' "$rb_write_content" | base64 -d >"$1" ;;
        # The shell's built-in printf reports a full disk as an I/O error.
        *) printf '%s' "$rb_write_content" >"$1" || rb_fail "cannot write $rb_path. Is its file system full?" ;;
    esac
}

# Gives the staged files all attributes of their originals, except for the times.
rb_inherit_attributes() { # original...
    if [ -n "$rb_slot" ]; then
        cp -L --attributes-only --preserve=all -t "$rb_held/new" -- "$@"
        set +f
        touch -c -- "$rb_held"/new/* "$rb_held"/new/.[!.]* "$rb_held"/new/..?*
        return 0
    fi
    if rb_takes_file_from_other_user && rb_has_acl_for_old_owner; then
        # The file must not keep an ACL by which that user can still read it.
        rb_copy_attributes from "$rb_held/new" ownership
        rb_take_mode_without_acl
        rb_plan_replacement
    else
        rb_copy_attributes from "$rb_held/new" all
    fi
    touch -c -- "$rb_held/new"
}

# Reads: rb_old_uid, rb_write_owner
# Sets: nothing
rb_takes_file_from_other_user() {
    [ "${rb_write_owner:-$rb_old_uid}" != "$rb_old_uid" ] && ! rb_is_trusted_user "$rb_old_uid"
}

# Succeeds if the ACL of the pinned file names its owner or one of that user's groups, or cannot be read.
rb_has_acl_for_old_owner() {
    local item
    rb_has_acl "$rb_pinned" || return 1
    rb_text=$(getfacl -cnpE -- "$rb_pinned" 2>/dev/null) || return 0
    case $rb_text in *"user:$rb_old_uid:"*) return 0 ;; esac
    # id fails for a user ID without an account, which has no groups.
    for item in $(id -G "$rb_old_uid" 2>/dev/null); do
        case $rb_text in *"group:$item:"*) return 0 ;; esac
    done
    return 1
}

# The group bits of a file with an ACL are its mask, which the group must not inherit.
rb_take_mode_without_acl() {
    rb_old_mode=$(printf %o $((0$rb_old_mode & 0707)))
    chmod -- "00$rb_old_mode" "$rb_held/new"
    rb_send_message note "The new $rb_path does not have the ACL that its previous owner, user ID $rb_old_uid, could set."
}

# Sets the labels, owners and modes. Consecutive files with the same owner and mode share their processes.
rb_set_staged_attributes() {
    local planned
    for planned in $rb_staged_members; do
        if [ $# != 0 ] && [ "${planned#*,*,}" != "$rb_new_owner,$rb_new_mode" ]; then
            rb_apply_attributes "$@"
            set --
        fi
        rb_select_member "$planned"
        [ "$rb_write_size" = 0 ] || [ "$rb_change" = created ] || [ -s "$rb_held/new$rb_slot" ] ||
            rb_fail "cp --attributes-only truncates files on this host"
        if [ "$rb_change" = created ]; then
            rb_label_staged_path "$rb_held/new$rb_slot"
        else
            rb_label_staged_path "$rb_held/new$rb_slot" "$rb_pinned"
        fi
        [ -z "$rb_new_owner$rb_new_mode" ] || set -- "$@" "$rb_held/new$rb_slot"
    done
    [ $# = 0 ] || rb_apply_attributes "$@"
}

# Fails in a directory with the append-only attribute, from which not even root could remove a new name again.
# Reads: rb_parent, rb_path
# Sets: nothing
rb_require_removable_names() {
    rb_has_command lsattr || return 0
    rb_text=$(lsattr -d . 2>/dev/null) || return 0
    case ${rb_text%% *} in *a*)
        rb_fail "$rb_parent is append-only, so a rollback could not remove $rb_path. Run \`chattr -a $rb_parent\` first"
        ;;
    esac
}

# Creates the empty file "new" in the holding directory. The file starts in the destination directory, so that it
# inherits that directory's group, default ACL and SELinux label. Other users can open it there, so only a file without
# a planned mode may start with the default mode.
rb_stage_new_file() {
    local staged
    [ -z "$rb_slot" ] || cd -- "$rb_parent" || exit 1
    [ "$rb_checked_parent" = "$rb_parent" ] || rb_require_removable_names
    rb_checked_parent=$rb_parent staged=./${rb_staging_prefix##*/}.file
    if [ -n "$rb_new_mode" ]; then
        staged=$(exec mktemp -- "$staged.XXXXXX")
    else
        rb_create_with_default_mode "$staged"
    fi
    rb_rename "$staged" "$rb_held/new$rb_slot"
    [ -z "$rb_slot" ] || return 0
    # shellcheck disable=SC3067 # -O is in dash, bash and busybox
    if [ -L "$rb_held/new" ] || [ ! -f "$rb_held/new" ] || [ -s "$rb_held/new" ] || [ ! -O "$rb_held/new" ] ||
        { [ -n "$rb_new_mode" ] && ! rb_is_private "$rb_held/new" && rb_is_shared_directory .; }; then
        rb_fail_because_replaced "the temporary file for $rb_path"
    fi
}

# Retains rb_path without removing it. Some file systems have no hard links, and only root may link to the files of
# other users.
# Reads: rb_held, rb_leaf
# Sets: nothing
rb_link_original() {
    if ln -P -T -- "$rb_leaf" "$rb_held/original" 2>/dev/null || rb_exists "$rb_held/original"; then return 0; fi
    cp -a -T -- "$rb_leaf" "$rb_held/original"
    # The copy is about to become the only one. Its new owner may be unable to open it.
    command sync -f "$rb_held"
}

# Moves the staged file or link to the entry with one rename, and retains what it replaces.
# Reads: rb_edited_sum, rb_held, rb_keeps_used_directory, rb_leaf, rb_other, rb_other_parent, rb_parent, rb_path,
#   rb_record, rb_secrecy, rb_work_path
# Sets: nothing
rb_install_staged_path() { # secret|other-source
    rb_change=created rb_write_source=$1
    if rb_exists "$rb_leaf"; then rb_change=replaced; fi
    rb_record_members entered
    if [ -n "$rb_work_path" ] && rb_exists "$rb_held/original"; then ln -P -T -- "$rb_held/original" "$rb_other.before"; fi
    rb_install_members entered
}

# Retains the originals, and makes them durable together with the staged files and the records.
# Reads: rb_change, rb_held, rb_leaf, rb_path, rb_record, rb_secrecy, rb_work_path, rb_write_source
# Sets: rb_staged_versions
rb_record_members() { # members
    local staged_members="$1" replaced_paths='' planned
    set --
    for planned in $staged_members; do
        rb_select_member "$planned"
        set -- "$@" "$rb_held/new$rb_slot"
        [ "$rb_change" != created ] || continue
        replaced_paths=$replaced_paths$rb_leaf$rb_newline
        rb_record_label
    done
    rb_staged_versions=$(exec stat -c %a:%u:%g:%s:%.9Y -- "$@")
    if [ -n "$rb_slot" ]; then
        rb_call_with_lines "$replaced_paths" ln -P -t "$rb_held/original" --
        rb_write_group_records "$rb_held" "$@"
    else
        [ "$rb_change" = created ] || rb_link_original
        if [ -L "$1" ] || [ ! -r "$1" ]; then shift; fi
        rb_describe_installation "$rb_staged_versions"
        rb_write_path_record "$rb_details" "${rb_work_path:--}" "$rb_held" "$@"
    fi
}

# Reads: rb_change, rb_secrecy, rb_write_source
# Sets: rb_details
rb_describe_installation() { # version
    rb_details="$rb_change $1"
    if [ "$rb_write_source" = secret ] || [ "$rb_secrecy" = secret ]; then rb_details="$rb_details secret"; fi
}

# Renames the staged paths in order, syncs each directory once, and completes the records. An admitted write that cannot
# be installed ends its group without an error. rb_install_count is the number of installed members.
# Reads: rb_edited_sum, rb_held, rb_keeps_used_directory, rb_leaf, rb_other_parent, rb_parent, rb_path, rb_record,
#   rb_staged_versions, rb_work_path
# Sets: rb_install_count
rb_install_members() { # members
    local staged_members="$1" installed_records='' changed_parents planned
    changed_parents=$rb_newline rb_install_count=0
    set -- ${rb_work_path:+"$rb_other_parent"}
    for planned in $staged_members; do
        rb_select_member "$planned"
        rb_require_edited_version "$rb_leaf"
        if [ -z "$rb_slot" ]; then rb_retain_concurrent_file; else rb_may_continue_group || break; fi
        if ! rb_replace_path_with "$rb_held/new$rb_slot" rb_rename; then
            [ -n "$rb_slot" ] || exit 1
            break
        fi
        # A write between the check and the rename has gone to the retained file.
        rb_require_edited_version "$rb_held/original$rb_slot"
        installed_records="$installed_records ${rb_record##*/}" rb_install_count=$((rb_install_count + 1))
        case $changed_parents in *"$rb_newline$rb_parent$rb_newline"*) continue ;; esac
        changed_parents=$changed_parents$rb_parent$rb_newline
        set -- "$@" "${rb_leaf%/*}/"
    done
    [ $# = 0 ] || sync "$@"
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $rb_staged_versions
    for rb_name in $installed_records; do
        rb_record=$rb_run/$rb_name
        rb_finish_path_change "$1"
        shift
    done
}

# Another program may have saved a file under this name while the record was being synced.
rb_retain_concurrent_file() {
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if [ -L "$rb_leaf" ] || [ ! -f "$rb_leaf" ] || [ "$rb_leaf" -ef "$rb_held/original" ]; then return 0; fi
    [ "$(stat -c %s:%.9Y -- "$rb_leaf")" = "$(stat -c %s:%.9Y -- "$rb_held/original" 2>/dev/null)" ] || rb_retain_foreign_data link
}

# mv refuses to replace a file with a link that leads to it. In a holding directory, that is true of an ordinary link
# such as "conf -> ../conf". ln replaces the file atomically too, but leaves the old name.
# Reads: rb_leaf
# Sets: nothing
rb_replace_path_with() { # source rename-command...
    local replacement="$1"
    shift
    if [ -L "$replacement" ] && [ -e "$replacement" ] && [ -e "$rb_leaf" ] &&
        [ "$(stat -L -c %d:%i -- "$replacement")" = "$(stat -c %d:%i -- "$rb_leaf")" ]; then
        ln -f -P -T -- "$replacement" "$rb_leaf" || return
        rm -f -- "$replacement"
    else
        "$@" "$replacement" "$rb_leaf"
    fi
}
