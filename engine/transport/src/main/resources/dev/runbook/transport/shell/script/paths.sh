# The actions of the copy, template and file steps (PathAction.java). Each action looks at the path, changes only what
# differs, and first writes a record of what it found. The undo action works from that record alone.
#
# The files of change number N in the run's directory are:
#   path-N          the record: "MOUNT KIND DETAILS//PATH//EXTRA//", followed by "done" once the change is complete.
#                   MOUNT is the length of the name of the mount point that the path was below
#   path-N.files/   the holding directory, with the staged file "new" and the retained path "original"
#   path-N.holding  the location of the holding directory, while that directory is on another file system
# A resolved path never contains two adjacent slashes, so "//" can separate names that contain any other bytes.

# Sets rb_text to the content of a file, without starting a process.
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
rb_read_path_record() {
    rb_read_whole_file "$rb_record" || return 1
    case $rb_text in *//*//*//*) ;; *) return 1 ;; esac
    rb_recorded_mount=${rb_text%% *}
    rb_text=${rb_text#* }
    rb_details=${rb_text%%//*}
    rb_text=${rb_text#*//}
    rb_path=${rb_text%%//*}
    rb_text=${rb_text#*//}
    rb_extra=${rb_text%%//*}
    rb_progress=${rb_text#*//}
}

# Sets rb_mount_point to the mount that a change of rb_path acts on. Only attributes belong to a directory itself.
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
rb_is_on_recorded_mount() {
    rb_find_mount_point "$rb_details"
    [ "${#rb_mount_point}" = "$rb_recorded_mount" ]
}

# Fails in a directory with the append-only attribute, from which not even root could remove a new name again.
rb_require_removable_names() { # directory
    rb_has_command lsattr || return 0
    rb_text=$(lsattr -d -- "$1" 2>/dev/null) || return 0
    case ${rb_text%% *} in *a*) rb_fail "$1 is append-only, so a rollback could not remove $rb_path. Run \`chattr -a $1\` first" ;; esac
}

# Writes the record for rb_path, and syncs it together with the files that the undo action needs.
rb_write_path_record() { # details extra file...
    rb_find_mount_point "$1"
    printf '%s' "${#rb_mount_point} $1//$rb_path//$2//" >"$rb_record"
    shift 2
    if [ -f "$rb_record.holding" ]; then set -- "$@" "$rb_record.holding"; fi
    sync "$rb_record" "$rb_run" "$@"
}

# Ends the action if an earlier attempt completed it, and undoes an earlier attempt that was interrupted. A completed
# change is not reported as "already done", because a rollback would then skip it.
rb_begin_path_change() { # number
    rb_record=$rb_run/path-$1
    if rb_read_path_record && [ "$rb_progress" = 'done' ]; then exit 0; fi
    rb_undo_recorded_change
}

rb_finish_path_change() { # path-to-sync...
    [ $# = 0 ] || sync "$@"
    printf 'done' >>"$rb_record"
}

# Sets rb_path to a path whose parent directories are resolved, and rb_parent to the directory that contains it. Fails
# if that directory does not exist.
rb_resolve_parent() { # path
    rb_find_parent "$1"
    cd -P -- "$rb_directory" 2>/dev/null || return 1
    rb_parent=/${PWD#"${PWD%%[!/]*}"}
    rb_path=${rb_parent%/}/${1##*/}
    cd /
}

rb_require_parent() { # path
    rb_resolve_parent "$1" && return 0
    [ ! -d "$rb_directory" ] || rb_refuse "cannot enter directory $rb_directory: permission denied"
    [ ! -e "$rb_directory" ] || rb_refuse "$rb_directory is not a directory"
    rb_refuse "directory $rb_directory does not exist"
}

# Sets rb_path to a path in which every symbolic link is resolved, including a link whose target does not exist.
rb_follow_links() { # path
    case ${1##*/} in . | ..) ;; *) if [ ! -L "$1" ] && rb_resolve_parent "$1"; then return 0; fi ;; esac
    rb_path=$(realpath -m -- "$1" && echo .) || rb_refuse "cannot resolve the symbolic links in $1"
    rb_path=${rb_path%??}
    [ "$rb_path" != / ] || rb_refuse "$1 is the root directory"
}

# Sets rb_holding to the holding directory of rb_record, which need not exist.
rb_find_holding() {
    rb_holding=$rb_record.files
    if rb_read_whole_file "$rb_record.holding"; then
        case $rb_text in /*//*//)
            rb_holding=${rb_text%%//*}
            rb_text=${rb_text#*//}
            rb_staging_prefix=${rb_text%//}
            ;;
        esac
    fi
    # Other users may be able to write to the directory that contains the holding directory.
    # shellcheck disable=SC3067 # -O is in dash, bash and busybox
    if rb_exists "$rb_holding" && { [ -L "$rb_holding" ] || [ ! -O "$rb_holding" ]; }; then
        rb_fail "$rb_holding is not the directory that this run created"
    fi
}

# Creates a private holding directory that a rename can reach from the given directory. Only a rename keeps hard links
# and every attribute, works on a full disk, and takes no time for a large tree. If the run's directory is on another
# file system, the top of the path's own file system is used, which programs are least likely to read.
rb_create_holding() { # directory
    rb_staging_prefix=${1%/}/.runbook-$rb_run_id.$$.new
    rb_top=$1
    rb_directory=$1
    set -- "$1"
    while [ "$rb_directory" != / ]; do
        rb_find_parent "$rb_directory"
        set -- "$@" "$rb_directory"
    done
    # The subvolumes of Btrfs share a mount, but have different device numbers.
    rb_devices=$(stat --printf '%d ' -- "$rb_run" "$@")
    rb_run_device=${rb_devices%% *}
    rb_devices=${rb_devices#* }
    rb_device=${rb_devices%% *}
    if [ "$rb_device" = "$rb_run_device" ] && rb_is_same_mount "$1" "$rb_run"; then
        rb_holding=$rb_record.files
    else
        for rb_item; do
            if [ "${rb_devices%% *}" != "$rb_device" ] || ! rb_is_same_mount "$1" "$rb_item"; then break; fi
            if [ -w "$rb_item" ]; then rb_top=$rb_item; fi
            rb_devices=${rb_devices#* }
        done
        rb_holding=${rb_top%/}/.runbook-$rb_run_id.$$.${rb_record##*/}
    fi
    printf '%s' "$rb_holding//$rb_staging_prefix//" >"$rb_record.holding"
    mkdir -m 700 -- "$rb_holding"
}

# Creates the empty file "new" in the holding directory. The file starts in the destination directory, so that it
# inherits that directory's group, default ACL and SELinux label.
rb_stage_new_file() { # private|default
    rb_require_removable_names "$rb_parent"
    if [ "$1" = private ]; then
        rb_staged=$(mktemp -- "$rb_staging_prefix.XXXXXX")
    else
        rb_staged=$rb_staging_prefix.file
        (
            umask "$rb_umask"
            set -C
            : >"$rb_staged"
        )
    fi
    rb_rename "$rb_staged" "$rb_holding/new"
    if [ -L "$rb_holding/new" ] || [ ! -f "$rb_holding/new" ] || [ -s "$rb_holding/new" ]; then
        rb_fail "another process replaced the temporary file $rb_staged"
    fi
}

# Retains rb_path without removing it. Some file systems have no hard links, and only root may link to the files of
# other users.
rb_link_original() {
    ln -P -T -- "$rb_path" "$rb_holding/original" 2>/dev/null || rb_exists "$rb_holding/original" ||
        cp -a -T -- "$rb_path" "$rb_holding/original"
}

# Moves the staged file or link to rb_path with one rename, and retains what it replaces.
rb_install_staged_path() { # secret|public
    rb_change=created
    if rb_exists "$rb_path"; then
        rb_change=replaced
        rb_link_original
    fi
    rb_version=secret
    [ "$1" = secret ] || rb_version=$(stat -c %s:%.9Y -- "$rb_holding/new")
    # A file that is only partly secret has a version too, so that a rollback retains the edits of other programs.
    [ "$rb_secrecy" = public ] || rb_version="$rb_version secret"
    set -- "$rb_holding"
    if [ ! -L "$rb_holding/new" ] && [ -r "$rb_holding/new" ]; then set -- "$@" "$rb_holding/new"; fi
    rb_write_path_record "$rb_change $rb_version" - "$@"
    rb_require_edited_version "$rb_path"
    rb_replace_path_with "$rb_holding/new" rb_rename
    # A write between the check and the rename has gone to the retained file.
    rb_require_edited_version "$rb_holding/original"
    rb_finish_path_change "$rb_parent"
}

rb_read_attributes() { # path
    rb_text=$(stat -c '%a %u %g %s %.9X %.9Y %h' -- "$1")
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $rb_text
    rb_old_mode=$1 rb_old_uid=$2 rb_old_gid=$3 rb_old_size=$4 rb_old_accessed=$5 rb_old_modified=$6 rb_old_links=$7
}

# Sets rb_new_owner and rb_new_mode to the arguments of chown and chmod, or to nothing if rb_read_attributes found the
# requested values. Even a chown to the current owner would clear the setuid bit and the capabilities.
rb_compare_attributes() { # mode uid gid
    rb_new_owner=
    rb_new_mode=
    if [ "${2:-$rb_old_uid}:${3:-$rb_old_gid}" != "$rb_old_uid:$rb_old_gid" ]; then
        rb_new_owner=+${2:-$rb_old_uid}:+${3:-$rb_old_gid}
    fi
    [ -n "$1" ] || return 0
    rb_evaluate_mode "$1" "$rb_old_mode" "$rb_path"
    if [ -n "$rb_new_owner" ] || [ "$((0$rb_mode))" != "$((0$rb_old_mode))" ]; then rb_new_mode=$1; fi
}

rb_apply_attributes() { # path
    [ -z "$rb_new_owner" ] || chown -h -- "$rb_new_owner" "$1"
    case $rb_new_mode in *[!0-7]*)
        rb_mode=$(stat -c %a -- "$1")
        rb_evaluate_mode "$rb_new_mode" "$rb_mode" "$1"
        rb_new_mode=$rb_mode
        ;;
    esac
    # Without the leading zeros, chmod would keep the setuid and setgid bits of a directory.
    [ -z "$rb_new_mode" ] || chmod -- "00$rb_new_mode" "$1"
}

rb_apply_attributes_to_new_path() { # path mode uid gid
    rb_new_mode=$2
    rb_new_owner=${3:++$3}${4:+:+$4}
    rb_apply_attributes "$1"
}

# Changes the attributes of the existing rb_path in place, after rb_read_attributes.
rb_change_in_place() { # mode uid gid touch|keep
    rb_compare_attributes "$1" "$2" "$3"
    [ -n "$rb_new_owner$rb_new_mode" ] || [ "$4" = touch ] || rb_exit_already_done
    # Anyone who may write to a file can set its times to the present, but only its owner can set them back.
    [ "$4" = keep ] || [ "$rb_uid" = 0 ] || [ "$rb_uid" = "$rb_old_uid" ] ||
        rb_refuse "$rb_path belongs to user ID $rb_old_uid, and only that user or root could restore its times"
    if [ "$rb_uid" != 0 ] && { [ -n "$rb_new_owner" ] || { [ -n "$rb_new_mode" ] && [ -g "$rb_path" ]; }; }; then
        case " $(id -G) " in
            *" $rb_old_gid "*) ;;
            *) rb_refuse "only a member of group $rb_old_gid or root could restore the group and setgid bit of $rb_path" ;;
        esac
    fi
    rb_details="attributes $rb_old_mode $rb_old_uid $rb_old_gid $4 $rb_old_accessed $rb_old_modified"
    if [ -n "$rb_new_owner" ] && [ -f "$rb_path" ] && [ "$rb_uid" = 0 ]; then
        # chown clears the capabilities, and cp is the only tool on every host that can save them.
        cp --attributes-only --preserve=all -T -- "$rb_path" "$rb_record.attributes"
        rb_write_path_record "$rb_details" - "$rb_record.attributes"
    else
        rb_write_path_record "$rb_details" -
    fi
    rb_apply_attributes "$rb_path"
    [ "$4" = keep ] || touch -c -- "$rb_path"
    rb_sync_attributes
    rb_finish_path_change
}

rb_sync_attributes() {
    if { [ -f "$rb_path" ] || [ -d "$rb_path" ]; } && [ -r "$rb_path" ]; then sync "$rb_path"; fi
}

rb_set_path_attributes() { # number path mode uid gid file|any|optional
    rb_begin_path_change "$1"
    [ -e "$2" ] || [ "$6" != optional ] || rb_exit_already_done
    [ -e "$2" ] || rb_refuse "$2 does not exist"
    if [ "$6" = file ] && [ -d "$2" ]; then rb_refuse "$2 is a directory"; fi
    rb_follow_links "$2"
    rb_read_attributes "$rb_path"
    rb_change_in_place "$3" "$4" "$5" keep
}

rb_touch_path() { # number path mode uid gid
    rb_begin_path_change "$1"
    if [ -e "$2" ]; then
        rb_follow_links "$2"
        rb_read_attributes "$rb_path"
        rb_change_in_place "$3" "$4" "$5" touch
        return 0
    fi
    [ ! -L "$2" ] || rb_refuse "$2 is a symbolic link whose target does not exist"
    rb_require_parent "$2"
    rb_create_holding "$rb_parent"
    rb_stage_new_file default
    rb_apply_attributes_to_new_path "$rb_holding/new" "$3" "$4" "$5"
    rb_install_staged_path public
}

# The content is the text itself, its base64 form, the name of an upload in the run's directory, or the path of a file.
rb_write_file() { # number path mode uid gid name-in-directory public|secret|base64|upload|file content size sha256
    rb_begin_path_change "$1"
    rb_destination=$2
    if [ -d "$2" ] && [ -n "$6" ]; then rb_destination=$2/$6; fi
    if [ "$rb_if_exists" = keep ] && rb_exists "$rb_destination" && { [ -n "$6" ] || [ ! -d "$2" ]; }; then rb_exit_already_done; fi
    if [ -d "$rb_destination" ] && { [ ! -L "$rb_destination" ] || [ -z "$6" ]; }; then
        rb_refuse "$rb_destination is a directory"
    fi
    rb_require_parent "$rb_destination"
    rb_replaces_file=
    if [ -e "$rb_path" ] && [ ! -L "$rb_path" ]; then
        [ -f "$rb_path" ] || rb_refuse "$rb_path is not a regular file"
        rb_replaces_file=yes
        rb_read_attributes "$rb_path"
        if [ "$rb_old_size" = "$9" ] && [ -r "$rb_path" ]; then
            rb_compute_sha256 "$rb_path"
            if [ "$rb_sum" = "${10}" ]; then
                rb_change_in_place "$3" "$4" "$5" keep
                return 0
            fi
        fi
        rb_is_same_mount "$rb_path" "$rb_parent" || rb_refuse "$rb_path is a mount point"
    fi
    rb_create_holding "$rb_parent"
    rb_staged_mode=$3
    if [ -n "$rb_replaces_file" ]; then
        : >"$rb_holding/new"
    elif [ -L "$rb_path" ] && [ "$3" = "${3#[0-7]}" ]; then
        rb_stage_new_file default
    else
        rb_stage_new_file private
        rb_mode=$((0666 & ~0$rb_umask))
        case $3 in [0-7]*) ;; *) rb_staged_mode=$((rb_mode / 64))$((rb_mode / 8 % 8))$((rb_mode % 8))${3:+,$3} ;; esac
    fi
    if [ "$7" = upload ]; then
        cat -- "$rb_run/$8" >"$rb_holding/new"
    elif [ "$7" = file ]; then
        cat -- "$8" >"$rb_holding/new"
    elif [ "$7" = base64 ]; then
        printf '%s' "$8" | base64 -d >"$rb_holding/new"
    else
        # The shell's built-in printf reports a full disk as an I/O error.
        printf '%s' "$8" >"$rb_holding/new" || rb_fail "cannot write $rb_path. Is its file system full?"
    fi
    if [ -n "$rb_replaces_file" ]; then
        # The attributes follow the content, because a write clears the capabilities.
        cp --attributes-only --preserve=all -T -- "$rb_path" "$rb_holding/new"
        [ "$9" = 0 ] || [ -s "$rb_holding/new" ] || rb_fail "cp --attributes-only truncates files on this host"
        touch -c -- "$rb_holding/new"
        rb_compare_attributes "$3" "$4" "$5"
        rb_apply_attributes "$rb_holding/new"
    else
        rb_apply_attributes_to_new_path "$rb_holding/new" "$rb_staged_mode" "$4" "$5"
    fi
    [ -z "$rb_validator" ] || rb_validate_staged_file "$7"
    if [ "$7" = secret ]; then rb_install_staged_path secret; else rb_install_staged_path public; fi
}

rb_ensure_link() { # number path target [replace]
    rb_begin_path_change "$1"
    rb_require_parent "$2"
    if [ -L "$rb_path" ]; then
        [ "$(readlink -n -- "$rb_path" && echo .)" != "$3." ] || rb_exit_already_done
    elif [ -e "$rb_path" ] && { [ -z "${4:-}" ] || [ -d "$rb_path" ]; }; then
        rb_refuse "$2 exists and is not a symbolic link"
    fi
    rb_create_holding "$rb_parent"
    rb_require_removable_names "$rb_parent"
    ln -s -T -- "$3" "$rb_staging_prefix.link"
    rb_rename "$rb_staging_prefix.link" "$rb_holding/new"
    rb_install_staged_path public
}

rb_ensure_directory() { # number path mode uid gid update|keep
    rb_begin_path_change "$1"
    if [ -d "$2" ]; then
        [ "$6" = update ] || rb_exit_already_done
        rb_follow_links "$2"
        rb_read_attributes "$rb_path"
        rb_change_in_place "$3" "$4" "$5" keep
        return 0
    fi
    rb_wanted=$2
    if [ -L "$2" ] && [ "$6" = update ]; then
        rb_follow_links "$2"
        rb_wanted=$rb_path
    fi
    rb_directory=$rb_wanted
    until rb_exists "$rb_directory"; do
        rb_first_missing=$rb_directory
        rb_find_parent "$rb_directory"
    done
    [ -d "$rb_directory" ] || rb_refuse "$rb_directory exists but is not a directory"
    rb_remaining=${rb_wanted#"$rb_first_missing"}
    case $rb_first_missing$rb_remaining/ in "$rb_first_missing"*/../*) rb_refuse "directory $rb_first_missing does not exist" ;; esac
    rb_require_parent "$rb_first_missing"
    rb_require_removable_names "$rb_parent"
    rb_write_path_record directories "$rb_path$rb_remaining"
    rb_new_directory=$rb_path
    rb_directory_mode=$3 rb_directory_uid=$4 rb_directory_gid=$5
    set -- "$rb_parent"
    umask "$rb_umask"
    while :; do
        mkdir -- "$rb_new_directory"
        rb_apply_attributes_to_new_path "$rb_new_directory" "$rb_directory_mode" "$rb_directory_uid" "$rb_directory_gid"
        if [ -r "$rb_new_directory" ]; then set -- "$@" "$rb_new_directory"; fi
        [ -n "$rb_remaining" ] || break
        rb_remaining=${rb_remaining#/}
        rb_name=${rb_remaining%%/*}
        rb_new_directory=$rb_new_directory/$rb_name
        rb_remaining=${rb_remaining#"$rb_name"}
    done
    rb_finish_path_change "$@"
}

# Succeeds if a file system is mounted on or below a resolved path. A rename would take such a mount along.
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

rb_remove_path() { # number path
    rb_begin_path_change "$1"
    if ! rb_exists "$2"; then
        # A path in a directory that cannot be searched only seems to be missing.
        rb_find_existing_ancestor "$2"
        [ ! -d "$rb_ancestor" ] || [ -x "$rb_ancestor" ] || rb_refuse "cannot enter directory $rb_ancestor: permission denied"
        rb_exit_already_done
    fi
    rb_require_parent "$2"
    if rb_contains_mount "$rb_path"; then rb_refuse "cannot remove $2, because a file system is mounted on $rb_item"; fi
    cd -P -- "$rb_run"
    case $PWD/ in "$rb_path"/*) rb_refuse "cannot remove $2, because it contains the directory of this run" ;; esac
    rb_create_holding "$rb_parent"
    rb_write_path_record removed - "$rb_holding"
    # mv may have to copy, because an overlay file system cannot rename a directory of its lower layer.
    mv -T -- "$rb_path" "$rb_holding/original"
    rb_finish_path_change "$rb_parent" "$rb_holding"
}

rb_restore_path() { # number
    rb_record=$rb_run/path-$1
    [ -e "$rb_record" ] || [ -e "$rb_record.holding" ] || rb_exit_already_done
    rb_undo_recorded_change
}

# Undoes the change in rb_record, however far it got, and deletes its files. May itself be interrupted and repeated.
rb_undo_recorded_change() {
    [ -e "$rb_record" ] || [ -e "$rb_record.holding" ] || return 0
    rb_staging_prefix=
    rb_find_holding
    if rb_read_path_record; then
        rb_is_on_recorded_mount ||
            rb_fail "cannot restore $rb_path, because a file system has been mounted or unmounted above it since the" \
                "change, and the path now leads to the mount on $rb_mount_point. Return the mounts to their earlier state"
        rb_find_parent "$rb_path"
        rb_parent=$rb_directory
        # shellcheck disable=SC2086 # split into fields on purpose
        set -- $rb_details
        case $1 in
            attributes) rb_undo_attributes "$2" "$3" "$4" "$5" "$6" "$7" ;;
            directories) rb_undo_directories ;;
            created | replaced) if rb_was_installed; then rb_undo_installation "$1" "$2"; fi ;;
            removed) rb_undo_removal ;;
            link-owner) rb_undo_link_owner "$2" "$3" ;;
            group) rb_undo_group ;;
            tree) rb_undo_tree "$2" ;;
        esac
    fi
    # The record goes first, because it would be misread without the holding directory.
    set -- "$rb_record" "$rb_record.attributes" "$rb_holding"
    set +f
    [ -z "$rb_staging_prefix" ] || set -- "$@" "$rb_staging_prefix".*
    rm -rf --one-file-system -- "$@" "$rb_record.holding"
}

# mv refuses to replace a file with a link that leads to it. In a holding directory, that is true of an ordinary link
# such as "conf -> ../conf". ln replaces the file atomically too, but leaves the old name.
rb_replace_path_with() { # source rename-command...
    rb_replacement=$1
    shift
    if [ -L "$rb_replacement" ] && [ -e "$rb_replacement" ] && [ -e "$rb_path" ] &&
        [ "$(stat -L -c %d:%i -- "$rb_replacement")" = "$(stat -c %d:%i -- "$rb_path")" ]; then
        ln -f -P -T -- "$rb_replacement" "$rb_path"
        rm -f -- "$rb_replacement"
    else
        "$@" "$rb_replacement" "$rb_path"
    fi
}

rb_was_installed() {
    ! rb_exists "$rb_holding/new" || { [ -L "$rb_path" ] && rb_is_same_inode "$rb_path" "$rb_holding/new"; }
}

rb_require_holding() {
    [ -d "$rb_holding" ] || rb_fail "cannot restore $rb_path, because its retained copy in $rb_holding no longer exists"
}

rb_undo_installation() { # created|replaced version
    if [ "$1" = replaced ]; then
        rb_require_holding
        rb_exists "$rb_holding/original" || return 0
    fi
    if rb_exists "$rb_path"; then
        if [ -d "$rb_path" ] && [ ! -L "$rb_path" ]; then
            rb_retain_foreign_data move
        elif [ "$2" != secret ] && [ "$2" != "$(stat -c %s:%.9Y -- "$rb_path")" ]; then
            rb_retain_foreign_data link
        fi
    fi
    if [ "$1" = created ]; then
        rb_exists "$rb_path" || return 0
        rm -f -- "$rb_path"
    elif ! rb_exists "$rb_path" || ! rb_is_same_inode "$rb_path" "$rb_holding/original"; then
        rb_replace_path_with "$rb_holding/original" mv -f -T --
    fi
    sync "$rb_parent"
}

rb_undo_removal() {
    rb_require_holding
    rb_exists "$rb_holding/original" || return 0
    if rb_exists "$rb_path"; then
        [ "$rb_progress" = 'done' ] ||
            rb_fail "the removal of $rb_path was interrupted. Move any missing files back from $rb_holding/original, and then delete that copy"
        rb_retain_foreign_data move
    fi
    mv -T -- "$rb_holding/original" "$rb_path"
    sync "$rb_parent"
}

# rb_path is the first directory that the action created, and rb_extra is the last.
rb_undo_directories() {
    if [ -L "$rb_path" ] || [ ! -d "$rb_path" ]; then
        if rb_exists "$rb_path" && [ "$rb_progress" = 'done' ]; then rb_retain_foreign_data move; fi
        return 0
    fi
    set --
    rb_directory=$rb_extra
    while [ "$rb_directory" != "$rb_parent" ]; do
        # A directory that has become a link must not be followed.
        if [ -L "$rb_directory" ]; then set --; elif [ -d "$rb_directory" ]; then set -- "$@" "$rb_directory"; fi
        rb_find_parent "$rb_directory"
    done
    rmdir --ignore-fail-on-non-empty -- "$@"
    [ ! -d "$rb_path" ] || rb_retain_foreign_data move
    sync "$rb_parent"
}

rb_undo_attributes() { # mode uid gid touch|keep accessed modified
    # If another program has removed the path or replaced it with a link, the changed attributes are gone too.
    if [ -L "$rb_path" ] || [ ! -e "$rb_path" ]; then return 0; fi
    rb_read_attributes "$rb_path"
    rb_compare_attributes "$1" "$2" "$3"
    rb_apply_attributes "$rb_path"
    # What the kernel rejected, as on a read-only file system, needs no undo, and the undo would be rejected too.
    if [ -f "$rb_record.attributes" ] && [ -f "$rb_path" ] && { [ -w "$rb_path" ] || [ "$rb_progress" = 'done' ]; } &&
        ! rb_error=$(cp --attributes-only --preserve=xattr -T -- "$rb_record.attributes" "$rb_path" 2>&1); then
        # cp opens the file for writing, which fails while a program runs from the file. A copy can take its place.
        [ "$rb_old_links" = 1 ] || rb_fail "cannot restore the capabilities of $rb_path: $rb_error"
        rm -rf --one-file-system -- "$rb_holding"
        rb_create_holding "$rb_parent"
        cp -a -T -- "$rb_path" "$rb_holding/new"
        cp --attributes-only --preserve=xattr -T -- "$rb_record.attributes" "$rb_holding/new"
        sync "$rb_holding/new"
        rb_rename "$rb_holding/new" "$rb_path"
        sync "$rb_parent"
    fi
    if [ "$4" = touch ] && [ "$rb_old_accessed $rb_old_modified" != "$5 $6" ]; then
        touch -c -a -d "@$5" -- "$rb_path"
        touch -c -m -d "@$6" -- "$rb_path"
    fi
    rb_sync_attributes
}

# Retains what another program has written at rb_path since the change, because that may be the only copy of its data.
rb_retain_foreign_data() { # move|link
    if rb_contains_mount "$rb_path"; then rb_fail "cannot restore $rb_path, because a file system is mounted on $rb_item"; fi
    # The subshell protects the variables of the change that is being undone.
    (rb_displace_path "$1")
}

rb_displace_path() { # move|link
    rb_count=1
    while rb_exists "$rb_record.displaced-$rb_count.holding" || rb_exists "$rb_record.displaced-$rb_count.files"; do
        rb_count=$((rb_count + 1))
    done
    rb_record=$rb_record.displaced-$rb_count
    rb_create_holding "$rb_parent"
    rb_write_path_record displaced -
    if [ "$1" = move ]; then mv -T -- "$rb_path" "$rb_holding/original"; else rb_link_original; fi
    # Data that cannot be moved to the run's directory is safe where it is, and must not stop the rollback.
    if [ "$rb_holding" != "$rb_record.files" ] && rb_archive_holdings "$rb_record"; then rb_holding=$rb_record.files; fi
    rb_send_message note "$rb_path was changed after this run had written it. That version is now in $rb_holding/original"
}

# Archives holding directories together, or else one by one. Adds those that remain in place to rb_left.
rb_archive_what_fits() { # record...
    if [ $# -gt 1 ] && rb_archive_holdings "$@"; then return 0; fi
    for rb_record; do
        rb_find_holding
        [ "$rb_holding" = "$rb_record.files" ] || rb_archive_holdings "$rb_record" || rb_left="$rb_left, $rb_holding"
    done
}

# Moves holding directories from other file systems to the run's directory.
rb_archive_holdings() { # record...
    rb_copy=$rb_run/paths.part
    [ ! -e "$rb_copy" ] || rm -rf --one-file-system -- "$rb_copy" || return 1
    rb_copy_holdings "$@" || {
        rm -rf --one-file-system -- "$rb_copy"
        return 1
    }
    rb_delete_holdings "$@" || return 1
    for rb_record; do
        shift
        set -- "$@" "$rb_record.holding"
    done
    rm -rf -- "$@" "$rb_copy"
}

rb_delete_holdings() { # record...
    for rb_record; do
        shift
        rb_find_holding
        set -- "$@" "$rb_holding"
    done
    rm -rf --one-file-system -- "$@"
}

# Copies holding directories by way of the directory rb_copy. Fails if they are larger than 1 GiB or a quarter of the
# free space, because a service may share the disk with the run's directory.
rb_copy_holdings() { # record...
    for rb_record; do
        shift
        rb_find_holding
        if rb_exists "$rb_holding/original" && [ ! -d "$rb_record.files" ]; then set -- "$@" "$rb_holding"; fi
    done
    if [ $# != 0 ]; then
        rb_bytes=$(du -csx -B1 -- "$@") && rb_free=$(stat -f -c '%a * %S' -- "$rb_run") || return 1
        rb_bytes=${rb_bytes%?total}
        rb_bytes=${rb_bytes##*[!0-9]}
        # shellcheck disable=SC2004 # the variable holds an expression
        [ "$rb_bytes" -le 1073741824 ] && [ "$rb_bytes" -le $(($rb_free / 4)) ] || return 1
        mkdir -- "$rb_copy" && cp -a -t "$rb_copy" -- "$@" && rb_sync_copies "$@" || return 1
    fi
    # The name of a holding directory ends with the name of its record.
    for rb_item; do rb_rename "$rb_copy/${rb_item##*/}" "$rb_run/path-${rb_item##*.path-}.files" || return 1; done
    sync "$rb_run"
}

# Syncs the copies in rb_copy. Only a tree is worth syncing the whole file system for.
rb_sync_copies() { # holding-directory...
    for rb_item; do
        shift
        rb_item=$rb_copy/${rb_item##*/}
        if [ -L "$rb_item/original" ]; then
            set -- "$@" "$rb_item"
        elif [ -f "$rb_item/original" ] && [ -r "$rb_item/original" ]; then
            set -- "$@" "$rb_item/original" "$rb_item"
        else
            command sync -f "$rb_copy"
            return
        fi
    done
    sync "$@"
}

# Deletes the retained copy of a file with secrets if the change in rb_record replaced or removed that file.
rb_delete_retained_secrets() { # secret-path...
    for rb_item; do
        case $rb_item/ in "$rb_path"/*) ;; *) continue ;; esac
        rb_copy=original${rb_item#"$rb_path"}
        cd -P -- "$rb_holding" 2>/dev/null || return 0
        rb_copy=$PWD/$rb_copy
        # A symbolic link inside the retained tree must not lead to another file.
        if cd -P -- "${rb_copy%/*}" 2>/dev/null && [ "$PWD" = "${rb_copy%/*}" ] && [ -f "$rb_copy" ]; then rm -f -- "$rb_copy"; fi
        cd /
    done
}

# Deletes the retained file if rb_path has ended up with the same content, because that content is secret.
rb_delete_duplicate_original() {
    rb_copy=$rb_holding/original
    if [ -L "$rb_copy" ] || [ ! -f "$rb_copy" ] || [ ! -f "$rb_path" ]; then return 0; fi
    rb_compute_sha256 "$rb_path"
    rb_first=$rb_sum
    rb_compute_sha256 "$rb_copy"
    [ "$rb_sum" != "$rb_first" ] || rm -f -- "$rb_copy"
}

# Tidies up after changes that will not be undone. The numbers are in the order of the changes.
rb_archive_retained_paths() { # number...
    rb_expand_groups "$@"
    rb_left=
    set --
    rb_elsewhere=
    for rb_each in $rb_numbers; do
        rb_record=$rb_run/path-$rb_each
        [ ! -e "$rb_record.upload" ] || rm -- "$rb_record.upload"
        rb_read_path_record || continue
        rb_find_holding
        if [ "$rb_holding" != "$rb_record.files" ] && ! rb_is_on_recorded_mount; then
            rb_left="$rb_left, $rb_holding"
            continue
        fi
        rb_delete_retained_secrets "$@"
        case $rb_details in *' secret')
            set -- "$@" "$rb_path"
            rb_delete_duplicate_original
            ;;
        esac
        [ "$rb_holding" = "$rb_record.files" ] || rb_elsewhere="$rb_elsewhere $rb_each"
    done
    set --
    for rb_each in $rb_elsewhere; do
        set -- "$@" "$rb_run/path-$rb_each"
        [ $# -lt 100 ] || {
            rb_archive_what_fits "$@"
            set --
        }
    done
    [ $# = 0 ] || rb_archive_what_fits "$@"
    [ -z "$rb_left" ] || rb_fail "retained copies are too large for $rb_run or cannot be copied, and remain in ${rb_left#, }"
}

# Deletes the holding directories that a run has left on other file systems. Returns 1 at a directory that holds the
# only copy of another run's data.
rb_remove_holdings() { # run-directory
    set +f
    for rb_record in "$1"/path-*.holding; do
        [ -f "$rb_record" ] || continue
        rb_record=${rb_record%.holding}
        rb_find_holding
        case $rb_holding in */".runbook-${1##*/}".*) ;; *) continue ;; esac
        if rb_holds_only_copy "$rb_holding" "${1##*/}"; then return 1; fi
        rm -rf --one-file-system -- "$rb_holding" || rb_fail "cannot delete $rb_holding"
    done
}
