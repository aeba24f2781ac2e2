# The actions that write, edit, link and remove files (PathAction.java). Each action looks at the path, changes only what
# differs, and first writes a record of what it found. The undo action works from that record alone.
#
# The files of the change with the record name N (ActionId.java) in the run's directory are:
#   path-N          the record: "MOUNT PARENT KIND DETAILS//PATH//EXTRA//", followed by "done VERSION" once the change is
#                   complete. MOUNT is the length of the name of the mount point that the path was below, PARENT is the
#                   identity and the owner of the parent directory, and VERSION is what the change left (entries.sh)
#   path-N.files/   the holding directory, with the staged file "new" and the retained path "original"
#   path-N.holding  the location and identity of the holding directory, while it is on another file system
#   path-N.deleted  "intermediate" or "duplicate//PATH//", if the original was deleted because it held a secret
# If a write has a work path, that path is EXTRA, and the original has the second name EXTRA.before.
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
rb_require_removable_names() {
    rb_has_command lsattr || return 0
    rb_text=$(lsattr -d . 2>/dev/null) || return 0
    case ${rb_text%% *} in *a*)
        rb_fail "$rb_parent is append-only, so a rollback could not remove $rb_path. Run \`chattr -a $rb_parent\` first"
        ;;
    esac
}

# Writes the record for rb_path, and syncs it together with the files that the undo action needs.
rb_write_path_record() { # details extra file...
    rb_find_mount_point "$1"
    rb_recorded_parent=$(stat -c %i:%.9W:%u .)
    printf '%s' "${#rb_mount_point} $rb_recorded_parent $1//$rb_path//$2//" >"$rb_record"
    shift 2
    if [ -f "$rb_record.holding" ]; then set -- "$@" "$rb_record.holding"; fi
    sync "$rb_record" "$rb_run" "$@"
}

# Ends the action if an earlier attempt completed it, and undoes an earlier attempt that was interrupted. A completed
# change is not reported as "already done", because a rollback would then skip it.
rb_begin_path_change() { # record
    rb_record=$rb_run/path-$1
    if rb_read_path_record && [ "$rb_progress" = 'done' ]; then exit 0; fi
    rb_undo_recorded_change
}

rb_finish_path_change() { # version path-to-sync...
    rb_left_version=$1
    shift
    [ $# = 0 ] || sync "$@"
    printf '%s' "done $rb_left_version" >>"$rb_record"
}

# Sets rb_holding to the holding directory of rb_record, which need not exist.
rb_read_holding_record() {
    rb_holding=$rb_record.files rb_holding_identity=
    rb_read_whole_file "$rb_record.holding" || return 0
    case $rb_text in /*//*//*)
        rb_holding=${rb_text%%//*}
        rb_text=${rb_text#*//}
        rb_staging_prefix=${rb_text%%//*}
        rb_holding_identity=${rb_text#*//}
        ;;
    esac
}

# Also sets rb_held to a name of that directory that no other user can replace.
rb_find_holding() {
    rb_read_holding_record
    rb_held=$rb_holding
    [ "$rb_holding" != "$rb_record.files" ] || return 0
    # The name of a closed descriptor does not exist, even if another user creates the directory later.
    exec 6<&-
    rb_held=/proc/self/fd/6
    if ! rb_exists "$rb_holding" || rb_open_holding; then return 0; fi
    if [ -n "$rb_holding_identity" ] || [ -e "$rb_record" ]; then
        rb_stop_undo "$rb_holding is not the directory that this run created. Move that directory back"
    fi
    # The action was interrupted before it could reject the directory.
    rb_discard_unused_holding
}

# Whatever is not an empty directory was put there by another user, and stays.
rb_discard_unused_holding() {
    exec 6<&-
    (rb_enter_recorded_parent "$rb_holding" && rmdir -- "$rb_leaf" 2>/dev/null) || :
}

# Other users may be able to write to the directory that contains the holding directory. The identity alone cannot decide,
# because some file systems number their inodes again at every mount. A directory without an identity was never used.
# Sets rb_identity, and returns 1 if the directory cannot be trusted.
rb_open_holding() {
    if [ -d "$rb_holding" ] && command exec 6<"$rb_holding/." && rb_is_open_at 6 "$rb_holding" &&
        rb_access=$(stat -c '%i:%.9W %u %A' -- "$rb_held/."); then
        rb_identity=${rb_access%% *}
        if rb_is_private_access "${rb_access#* }"; then
            if [ -n "$rb_holding_identity" ]; then rb_matches_identity "$rb_holding_identity"; else rb_is_empty "$rb_held"; fi && return 0
        fi
        if ! rb_is_shared_directory "$rb_held/.." && ! rb_is_shared_directory "$rb_held"; then return 0; fi
    fi
    return 1
}

rb_is_empty() { # readable-directory
    set +f
    set -- "$1"/* "$1"/.[!.]* "$1"/..?*
    [ $# = 3 ] && ! rb_exists "$1" && ! rb_exists "$2" && ! rb_exists "$3"
}

# Creates a private holding directory that a rename can reach from the working directory. Only a rename keeps hard links
# and every attribute, works on a full disk, and takes no time for a large tree. If the run's directory is on another
# file system, the top of the path's own file system is used, which programs are least likely to read.
rb_create_holding() {
    rb_try_to_create_holding || return
    [ -z "$rb_exposed_access" ] || rb_fail_without_private_directory "$rb_exposed_access"
}

# If the new directory is not private, removes it again and describes it in rb_exposed_access. Another user could replace
# a staged file in such a directory with a link, and so redirect the writes of root.
rb_try_to_create_holding() {
    rb_exposed_access=
    rb_staging_prefix=${rb_parent%/}/.runbook-$rb_run_id.$$.new
    rb_top=$rb_parent
    rb_directory=$rb_parent
    set -- "$rb_parent"
    while [ "$rb_directory" != / ]; do
        rb_find_parent "$rb_directory"
        set -- "$@" "$rb_directory"
    done
    # The subvolumes of Btrfs share a mount, but have different device numbers.
    rb_devices=$(stat --printf '%d ' -- "$rb_run" "$@") || return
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
        # Another user must not be able to take the name first.
        { read -r rb_name </proc/sys/kernel/random/uuid; } 2>/dev/null || rb_name=$$
        rb_holding=${rb_top%/}/.runbook-$rb_run_id.${rb_name%%-*}.${rb_record##*/}
    fi
    printf '%s' "$rb_holding//$rb_staging_prefix//" >"$rb_record.holding" || return
    if [ "$rb_holding" = "$rb_record.files" ]; then
        rb_held=$rb_holding
        mkdir -m 700 -- "$rb_holding"
        return
    fi
    (rb_enter_physical_directory "$rb_top" || rb_fail_because_replaced "$rb_top"; mkdir -m 700 -- "./${rb_holding##*/}") || return
    rb_held=/proc/self/fd/6 rb_holding_identity=
    if rb_open_holding; then
        printf '%s' "$rb_identity" >>"$rb_record.holding"
        return
    fi
    rb_exposed_access=$(rb_describe_access "$rb_holding") || rb_fail_because_replaced "$rb_holding"
    rb_discard_unused_holding
    rm -- "$rb_record.holding"
}

# Creates the empty file "new" in the holding directory. The file starts in the destination directory, so that it
# inherits that directory's group, default ACL and SELinux label. Other users can open it there, so only a file without
# a requested mode may start with the default mode. Sets rb_staged_mode to the mode that the file must still get.
rb_stage_new_file() { # private|default mode
    rb_require_removable_names
    [ -z "$2" ] || set -- private "$2"
    rb_mode=$((0666 & ~0$rb_umask))
    case $1:$2 in default:* | *:[0-7]*) rb_staged_mode=$2 ;; *) rb_staged_mode=$((rb_mode / 64))$((rb_mode / 8 % 8))$((rb_mode % 8))${2:+,$2} ;; esac
    rb_staged=./${rb_staging_prefix##*/}.file
    if [ "$1" = private ]; then
        rb_staged=$(mktemp -- "$rb_staged.XXXXXX")
    else
        (
            umask "$rb_umask"
            set -C
            : >"$rb_staged"
        )
    fi
    rb_rename "$rb_staged" "$rb_held/new"
    # shellcheck disable=SC3067 # -O is in dash, bash and busybox
    if [ -L "$rb_held/new" ] || [ ! -f "$rb_held/new" ] || [ -s "$rb_held/new" ] || [ ! -O "$rb_held/new" ] ||
        { [ "$1" = private ] && ! rb_is_private "$rb_held/new" && rb_is_shared_directory .; }; then
        rb_fail_because_replaced "the temporary file for $rb_path"
    fi
}

# Retains rb_path without removing it. Some file systems have no hard links, and only root may link to the files of
# other users.
rb_link_original() {
    ln -P -T -- "$rb_leaf" "$rb_held/original" 2>/dev/null || rb_exists "$rb_held/original" ||
        cp -a -T -- "$rb_leaf" "$rb_held/original"
}

# Moves the staged file or link to the entry with one rename, and retains what it replaces.
rb_install_staged_path() { # secret|public
    rb_change=created
    if rb_exists "$rb_leaf"; then
        rb_change=replaced
        rb_link_original
    fi
    rb_read_version "$rb_held/new"
    rb_change="$rb_change $rb_version"
    [ "$1 $rb_secrecy" = 'public public' ] || rb_change="$rb_change secret"
    set -- "$rb_held"
    if [ ! -L "$rb_held/new" ] && [ -r "$rb_held/new" ]; then set -- "$@" "$rb_held/new"; fi
    rb_write_path_record "$rb_change" "${rb_work_path:--}" "$@"
    set -- .
    if [ -n "$rb_work_path" ] && rb_exists "$rb_held/original"; then
        ln -P -T -- "$rb_held/original" "$rb_other.before"
        set -- . "$rb_other_parent"
    fi
    rb_require_edited_version "$rb_leaf"
    rb_retain_concurrent_file
    rb_replace_path_with "$rb_held/new" rb_rename
    # A write between the check and the rename has gone to the retained file.
    rb_require_edited_version "$rb_held/original"
    rb_finish_path_change "$rb_version" "$@"
}

# Another program may have saved a file under this name while the record was being synced.
rb_retain_concurrent_file() {
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if [ -L "$rb_leaf" ] || [ ! -f "$rb_leaf" ] || [ "$rb_leaf" -ef "$rb_held/original" ]; then return 0; fi
    [ "$(stat -c %s:%.9Y -- "$rb_leaf")" = "$(stat -c %s:%.9Y -- "$rb_held/original" 2>/dev/null)" ] || rb_retain_foreign_data link
}

rb_read_attributes() { # path
    rb_text=$(rb_stat_entry '%a %u %g %s %.9X %.9Y %h %i:%.9W' "$1")
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $rb_text
    rb_old_mode=$1 rb_old_uid=$2 rb_old_gid=$3 rb_old_size=$4 rb_old_accessed=$5 rb_old_modified=$6 rb_old_links=$7
    rb_old_identity=$8
}

# Sets rb_new_owner and rb_new_mode to the arguments of chown and chmod, or to nothing if rb_read_attributes found the
# requested values. Even a chown to the current owner would clear the setuid bit and the capabilities.
rb_compare_attributes() { # path mode uid gid
    rb_compared=$1
    shift
    rb_new_owner=
    rb_new_mode=
    if [ "${2:-$rb_old_uid}:${3:-$rb_old_gid}" != "$rb_old_uid:$rb_old_gid" ]; then
        rb_new_owner=+${2:-$rb_old_uid}:+${3:-$rb_old_gid}
    fi
    [ -n "$1" ] || return 0
    rb_evaluate_mode "$1" "$rb_old_mode" "$rb_compared"
    # Some file systems refuse every chmod, so an equal mode is set again only if chown clears some of its bits.
    if [ "$((0$rb_mode))" != "$((0$rb_old_mode))" ] || { [ -n "$rb_new_owner" ] && [ $((0$rb_old_mode & 06000)) != 0 ]; }; then
        rb_new_mode=$1
    fi
}

rb_apply_attributes() { # pinned-or-private-path
    if [ -n "$rb_new_owner" ]; then
        if rb_is_link "$1"; then chown -h -- "$rb_new_owner" "$1"; else chown -- "$rb_new_owner" "$1"; fi
    fi
    case $rb_new_mode in *[!0-7]*)
        rb_mode=$(rb_stat_entry %a "$1")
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

# Changes the attributes of the pinned entry in place.
rb_change_in_place() { # mode uid gid touch|keep
    if [ -n "$1" ] || [ "$4" = touch ]; then ! rb_is_link "$rb_pinned" || rb_fail_because_replaced "$rb_path"; fi
    rb_read_attributes "$rb_pinned"
    rb_compare_attributes "$rb_pinned" "$1" "$2" "$3"
    [ -n "$rb_new_owner$rb_new_mode" ] || [ "$4" = touch ] || rb_exit_already_done
    # Anyone who may write to a file can set its times to the present, but only its owner can set them back.
    [ "$4" = keep ] || [ "$rb_uid" = 0 ] || [ "$rb_uid" = "$rb_old_uid" ] ||
        rb_refuse "$rb_path belongs to user ID $rb_old_uid, and only that user or root could restore its times"
    if [ "$rb_uid" != 0 ] && { [ -n "$rb_new_owner" ] || { [ -n "$rb_new_mode" ] && [ -g "$rb_pinned" ]; }; }; then
        case " $(id -G) " in
            *" $rb_old_gid "*) ;;
            *) rb_refuse "only a member of group $rb_old_gid or root could restore the group and setgid bit of $rb_path" ;;
        esac
    fi
    rb_record_attributes "$4"
    rb_apply_attributes "$rb_pinned"
    [ "$4" = keep ] || touch -c -- "$rb_pinned"
    rb_sync_attributes
    rb_read_version "$rb_pinned"
    rb_finish_path_change "$rb_version"
}

# Writes the record for the pinned entry, after rb_read_attributes and rb_compare_attributes.
rb_record_attributes() { # touch|keep
    rb_details="attributes $rb_old_mode $rb_old_uid $rb_old_gid $1 $rb_old_accessed $rb_old_modified $rb_old_identity"
    rb_sum=- rb_saved=
    if [ -f "$rb_pinned" ] && ! rb_is_link "$rb_pinned"; then
        if [ -n "$rb_new_owner" ] && [ "$rb_uid" = 0 ]; then
            # chown clears the capabilities, and cp is the only tool on every host that can save them.
            rb_saved=$rb_record.attributes
            rb_copy_attributes from "$rb_saved" all
            [ $((0$rb_old_mode & 06000)) = 0 ] || chmod ug-s -- "$rb_saved"
        fi
        # The undo must notice other content, above all in a program with privileges. The owner can forge size and time.
        if [ -r "$rb_pinned" ] && { [ $((0$rb_old_mode & 06000)) != 0 ] ||
            { [ -n "$rb_saved" ] && { [ -x "$rb_pinned" ] || [ "$rb_old_size" -le 1048576 ]; }; }; }; then
            rb_compute_sha256 "$rb_pinned"
        fi
    elif [ -n "$rb_new_owner" ] && [ -d "$rb_pinned" ] && ! rb_is_link "$rb_pinned"; then
        if ! rb_has_acl "$rb_pinned"; then
            rb_sum=no-acl
        elif rb_has_command getfacl; then
            rb_sum=acl rb_saved=$rb_record.attributes
            getfacl -cnpE -- "$rb_pinned" >"$rb_saved"
        fi
    fi
    rb_write_path_record "$rb_details" "$rb_sum" ${rb_saved:+"$rb_saved"}
}

# Copies attributes from or to the pinned file. The cp of the Rust coreutils takes the name of a descriptor for a link,
# so it needs another name that cannot be replaced.
rb_copy_attributes() { # from|to file attributes
    if [ -z "$rb_datasync" ] || [ "$rb_pinned" != /proc/self/fd/7 ]; then
        rb_copy_attributes_by_name "$rb_pinned" "$@"
    elif rb_is_shared_directory .; then
        (rb_with_hard_link rb_copy_attributes_by_link "$@" 8<&7)
    else
        rb_copy_attributes_by_name "$rb_leaf" "$@"
    fi
}

rb_copy_attributes_by_link() { # from|to file attributes
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if [ -L "$rb_pinned" ] || [ ! "$rb_pinned" -ef /proc/self/fd/8 ]; then rb_fail_because_replaced "$rb_path"; fi
    rb_copy_attributes_by_name "$rb_pinned" "$@"
}

rb_copy_attributes_by_name() { # name from|to file attributes
    if [ "$2" = from ]; then set -- "$1" "$3" "$4"; else set -- "$3" "$1" "$4"; fi
    cp -L --attributes-only --preserve="$3" -T -- "$1" "$2"
}

rb_has_acl() { # path
    case $(ls -ldL -- "$1") in ??????????+*) ;; *) return 1 ;; esac
}

rb_sync_attributes() {
    if ! rb_is_link "$rb_pinned" && { [ -f "$rb_pinned" ] || [ -d "$rb_pinned" ]; } && [ -r "$rb_pinned" ]; then sync "$rb_pinned"; fi
}

rb_change_target_in_place() { # path mode uid gid touch|keep
    rb_require_target "$1"
    shift
    rb_with_pinned_entry rb_change_in_place "$@"
}

rb_set_path_attributes() { # record path mode uid gid file|any|optional
    rb_begin_path_change "$1"
    [ -e "$2" ] || [ "$6" != optional ] || rb_exit_already_done
    [ -e "$2" ] || rb_refuse "$2 does not exist"
    if [ "$6" = file ] && [ -d "$2" ]; then rb_refuse "$2 is a directory"; fi
    rb_change_target_in_place "$2" "$3" "$4" "$5" keep
}

rb_touch_path() { # record path mode uid gid
    rb_begin_path_change "$1"
    if [ -e "$2" ]; then
        rb_change_target_in_place "$2" "$3" "$4" "$5" touch
        return 0
    fi
    [ ! -L "$2" ] || rb_refuse "$2 is a symbolic link whose target does not exist"
    rb_require_parent "$2"
    rb_create_holding
    rb_stage_new_file default "$3"
    rb_apply_attributes_to_new_path "$rb_held/new" "$rb_staged_mode" "$4" "$5"
    rb_install_staged_path public
}

# The content is the text itself, its base64 form, the name of an upload in the run's directory, or the path of a file.
rb_write_file() { # record path mode uid gid name-in-directory public|secret|base64|upload|file content size sha256
    rb_begin_path_change "$1"
    rb_destination=$2
    if [ -d "$2" ] && [ -n "$6" ]; then rb_destination=$2/$6; fi
    if [ "$rb_if_exists" = keep ] && rb_exists "$rb_destination" && { [ -n "$6" ] || [ ! -d "$2" ]; }; then rb_exit_already_done; fi
    if [ -d "$rb_destination" ] && { [ ! -L "$rb_destination" ] || [ -z "$6" ]; }; then
        rb_refuse "$rb_destination is a directory"
    fi
    rb_enter_destination "$rb_destination"
    rb_require_expected_version "${10}"
    rb_replaces_file=
    if [ -e "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
        [ -f "$rb_leaf" ] || rb_refuse "$rb_path is not a regular file"
        rb_replaces_file=yes
        rb_open_entry || rb_refuse "cannot read $rb_path: permission denied"
        rb_require_edited_version "$rb_pinned"
        rb_read_attributes "$rb_pinned"
        rb_seen_attributes="$rb_old_mode $rb_old_uid $rb_old_gid"
        if [ "$rb_old_size" = "$9" ]; then
            rb_compute_sha256 "$rb_pinned"
            if [ "$rb_sum" = "${10}" ]; then
                rb_change_in_place "$3" "$4" "$5" keep
                return 0
            fi
        fi
        rb_is_same_mount "$rb_pinned" . || rb_refuse "$rb_path is a mount point"
    fi
    rb_create_holding
    if [ -n "$rb_replaces_file" ]; then
        : >"$rb_held/new"
    elif [ -L "$rb_leaf" ]; then
        rb_stage_new_file default "$3"
    else
        rb_stage_new_file private "$3"
    fi
    if [ "$7" = upload ]; then
        cat -- "$rb_run/$8" >"$rb_held/new"
    elif [ "$7" = file ]; then
        cat -- "$8" >"$rb_held/new"
    elif [ "$7" = base64 ]; then
        printf '%s' "$8" | base64 -d >"$rb_held/new"
    else
        # The shell's built-in printf reports a full disk as an I/O error.
        printf '%s' "$8" >"$rb_held/new" || rb_fail "cannot write $rb_path. Is its file system full?"
    fi
    if [ -n "$rb_replaces_file" ]; then
        # The attributes follow the content, because a write clears the capabilities.
        # A file that the step takes away from another user must not keep an ACL by which that user can still read it.
        rb_kept=all
        if [ "${4:-$rb_old_uid}" != "$rb_old_uid" ] && ! rb_is_trusted_user "$rb_old_uid" && rb_has_acl_for_old_owner; then
            rb_kept=ownership
        fi
        rb_copy_attributes from "$rb_held/new" "$rb_kept"
        [ "$rb_kept" = all ] || rb_take_mode_without_acl
        [ "$9" = 0 ] || [ -s "$rb_held/new" ] || rb_fail "cp --attributes-only truncates files on this host"
        touch -c -- "$rb_held/new"
        rb_compare_attributes "$rb_pinned" "$3" "$4" "$5"
        rb_apply_attributes "$rb_held/new"
    else
        rb_apply_attributes_to_new_path "$rb_held/new" "$rb_staged_mode" "$4" "$5"
    fi
    [ -z "$rb_validator" ] || rb_validate_staged_file
    # Others may have created or restricted the file while the content was copied or validated.
    if [ -z "$rb_replaces_file" ]; then
        [ "$rb_if_exists" != keep ] || [ ! -f "$rb_leaf" ] || rb_fail "another program has created $rb_path during the step"
    elif [ -n "$rb_validator" ] && [ "$(rb_stat_entry '%a %u %g' "$rb_pinned")" != "$rb_seen_attributes" ]; then
        rb_fail "another program has changed the owner or mode of $rb_path during the step"
    fi
    if [ "$7" = secret ]; then rb_install_staged_path secret; else rb_install_staged_path public; fi
}

# Succeeds if the ACL of the pinned file names its owner or one of that user's groups, or cannot be read.
rb_has_acl_for_old_owner() {
    rb_has_acl "$rb_pinned" || return 1
    rb_text=$(getfacl -cnpE -- "$rb_pinned" 2>/dev/null) || return 0
    case $rb_text in *"user:$rb_old_uid:"*) return 0 ;; esac
    # id fails for a user ID without an account, which has no groups.
    for rb_item in $(id -G "$rb_old_uid" 2>/dev/null); do
        case $rb_text in *"group:$rb_item:"*) return 0 ;; esac
    done
    return 1
}

# The group bits of a file with an ACL are its mask, which the group must not inherit.
rb_take_mode_without_acl() {
    rb_old_mode=$(printf %o $((0$rb_old_mode & 0707)))
    chmod -- "00$rb_old_mode" "$rb_held/new"
    if [ -e /sys/fs/selinux/enforce ]; then chcon --reference="$rb_pinned" -- "$rb_held/new"; fi
    rb_send_message note "The new $rb_path does not have the ACL that its previous owner, user ID $rb_old_uid, could set."
}

rb_ensure_link() { # record path target [replace [uid]]
    rb_begin_path_change "$1"
    rb_require_parent "$2"
    if [ -L "$rb_leaf" ]; then
        [ "$(readlink -n -- "$rb_leaf" && echo .)" != "$3." ] || rb_exit_already_done
    elif [ -e "$rb_leaf" ] && { [ -z "${4:-}" ] || [ -d "$rb_leaf" ]; }; then
        rb_refuse "$2 exists and is not a symbolic link"
    fi
    rb_create_holding
    rb_require_removable_names
    rb_staged=./${rb_staging_prefix##*/}.link
    ln -s -T -- "$3" "$rb_staged"
    rb_rename "$rb_staged" "$rb_held/new"
    [ "$(readlink -n -- "$rb_held/new" && echo .)" = "$3." ] || rb_fail_because_replaced "the temporary link for $rb_path"
    [ -z "${5:-}" ] || chown -h -- "+$5" "$rb_held/new"
    rb_install_staged_path public
}

rb_ensure_directory() { # record path mode uid gid update|keep
    rb_begin_path_change "$1"
    if [ -d "$2" ]; then
        if [ "$6" != update ] || [ -z "$3$4$5" ]; then rb_exit_already_done; fi
        rb_change_target_in_place "$2" "$3" "$4" "$5" keep
        return 0
    fi
    if [ ! -L "$2" ] || [ "$6" != update ]; then
        rb_directory=$2
        until rb_exists "$rb_directory"; do rb_find_parent "$rb_directory"; done
        [ -d "$rb_directory" ] || rb_refuse "$rb_directory exists but is not a directory"
    fi
    rb_enter_target "$2" || [ ! -d "$rb_leaf" ] || rb_refuse_missing_parent
    if rb_exists "$rb_leaf"; then rb_refuse "$rb_path exists but is not a directory"; fi
    case $rb_unwalked/ in */../*) rb_refuse "directory $rb_path does not exist" ;; esac
    rb_remaining=
    while [ -n "$rb_unwalked" ]; do
        case ${rb_unwalked##*/} in '' | .) ;; *) rb_remaining=/${rb_unwalked##*/}$rb_remaining ;; esac
        rb_unwalked=${rb_unwalked%/*}
    done
    rb_require_removable_names
    rb_write_path_record directories "$rb_path$rb_remaining"
    rb_directory_mode=$3 rb_directory_uid=$4 rb_directory_gid=$5 rb_first_version=
    set -- "$rb_parent/."
    umask "$rb_umask"
    while :; do
        mkdir -- "$rb_leaf"
        rb_with_pinned_entry rb_set_up_new_directory "$rb_directory_mode" "$rb_directory_uid" "$rb_directory_gid"
        [ -n "$rb_first_version" ] || { rb_read_version "$rb_pinned" && rb_first_version=$rb_version; }
        if [ -r "$rb_leaf" ]; then set -- "$@" "$rb_path/."; fi
        [ -n "$rb_remaining" ] || break
        rb_descend || rb_fail "cannot enter directory $rb_path"
        rb_remaining=${rb_remaining#/}
        rb_name=${rb_remaining%%/*}
        rb_parent=$rb_path rb_path=$rb_path/$rb_name rb_leaf=./$rb_name
        rb_remaining=${rb_remaining#"$rb_name"}
    done
    rb_finish_path_change "$rb_first_version" "$@"
}

rb_set_up_new_directory() { # mode uid gid
    [ -n "$1$2$3" ] || return 0
    if rb_is_link "$rb_pinned" || [ ! -d "$rb_pinned" ] || ! rb_is_empty "$rb_pinned"; then
        rb_fail_because_replaced "$rb_path"
    fi
    rb_apply_attributes_to_new_path "$rb_pinned" "$@"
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
    rb_retain_removed_entry
}

rb_retain_removed_entry() {
    rb_create_holding
    rb_write_path_record removed - "$rb_held"
    # mv may have to copy, because an overlay file system cannot rename a directory of its lower layer.
    mv -T -- "$rb_leaf" "$rb_held/original"
    rb_finish_path_change absent . "$rb_held"
}

rb_restore_path() { # record [keep]
    rb_keeps_used_directory=${2:-}
    rb_record=$rb_run/path-$1
    [ -e "$rb_record" ] || [ -e "$rb_record.holding" ] || rb_exit_already_done
    rb_undo_recorded_change
}

# Undoes the change in rb_record, however far it got, and deletes its files. May itself be interrupted and repeated.
rb_undo_recorded_change() {
    [ -e "$rb_record" ] || [ -e "$rb_record.holding" ] || return 0
    rb_find_skip_file
    if [ -e "$rb_skip_file" ] && ! (rb_check_undo) 4>/dev/null; then
        rb_skip_recorded_change
        return 0
    fi
    rb_staging_prefix=
    rb_find_holding
    if rb_read_path_record; then
        # shellcheck disable=SC2086 # split into fields on purpose
        set -- $rb_details
        if [ "$1" = group ]; then
            rb_undo_group
        elif rb_enter_changed_directory "$1"; then
            case $1 in
                attributes) rb_undo_attributes "$2" "$3" "$4" "$5" "$6" "$7" "$8" ;;
                directories) rb_undo_directories ;;
                created | replaced)
                    if rb_was_installed; then rb_undo_installation "$1" "$2"; fi
                    case $1:$rb_extra in replaced:/*) rb_remove_second_name "$rb_extra.before" ;; esac
                    ;;
                removed) rb_undo_removal ;;
                tree) rb_undo_tree "$2" ;;
            esac
        fi
    fi
    rb_delete_record
}

# A staged directory is empty. One that is not empty was given that name by another user.
rb_delete_staged_paths() {
    rb_enter_recorded_parent "$rb_staging_prefix" || return 0
    set +f
    for rb_item in "$rb_leaf".*; do
        if [ -d "$rb_item" ] && [ ! -L "$rb_item" ]; then
            rmdir --ignore-fail-on-non-empty -- "$rb_item"
        elif rb_exists "$rb_item"; then
            rm -f -- "$rb_item"
        fi
    done
}

rb_delete_record() {
    [ -z "$rb_staging_prefix" ] || (rb_delete_staged_paths)
    # The record goes first, because it would be misread without the holding directory.
    if [ "$rb_held" = "$rb_holding" ]; then
        rm -rf --one-file-system -- "$rb_record" "$rb_record.attributes" "$rb_holding" "$rb_record.holding"
    else
        rm -f -- "$rb_record" "$rb_record.attributes"
        rb_delete_holding
        rm -f -- "$rb_record.holding"
    fi
}

# The directory is emptied through its descriptor, so that no other directory can take its place.
rb_delete_holding() {
    [ -d "$rb_held" ] || return 0
    set +f
    rm -rf --one-file-system -- "${rb_held:?}"/* && rmdir -- "$rb_holding"
}

# Enters the directory of the change in rb_record. Returns 1 if nothing is left to undo there, and fails if the
# directory is not the one that the step changed.
rb_enter_changed_directory() { # kind
    rb_entered=0
    rb_enter_recorded_parent "$rb_path" || rb_entered=$?
    [ "$rb_entered" = 2 ] || rb_is_on_recorded_mount ||
        rb_fail "cannot restore $rb_path, because a file system has been mounted or unmounted above it since the" \
            "change, and the path now leads to the mount on $rb_mount_point. Return the mounts to their earlier state"
    case $rb_entered:$1 in
        0:*) if rb_has_identity . "${rb_recorded_parent%:*}" || rb_is_restored_directory; then return 0; fi ;;
        2:* | 1:replaced | 1:removed) ;;
        *)
            rb_send_message note "$rb_path was not restored, because its directory has been moved or removed."
            return 1
            ;;
    esac
    rb_stop_undo "cannot restore $rb_path, because $rb_parent is no longer the directory that this run changed. Another" \
        "user or program has moved, removed or replaced it. Move the original directory back"
}

# Sets rb_skip_file to the file with which the operator gives up a change, or all blocked members of a group.
rb_find_skip_file() {
    rb_skip_file=${rb_record##*/path-}
    rb_skip_file=${rb_record%/*}/path-${rb_skip_file%%-*}.skip
}

rb_stop_undo() { # cause-and-remedy...
    rb_find_skip_file
    rb_fail "$*, or run \`touch $rb_skip_file\` on the host to leave the path as it is. Then repeat the rollback"
}

# Exits with an error if the undo of the change in rb_record would stop.
rb_check_undo() {
    rb_find_holding
    rb_read_path_record || return 0
    case $rb_details in replaced* | removed) rb_require_holding ;; esac
    [ "$rb_details" = group ] || rb_enter_changed_directory "${rb_details%% *}" || :
}

# The undo of a later step, such as the removal of a package, may have brought the directory back as a copy.
rb_is_restored_directory() {
    [ "$(stat -c %u .)" = "${rb_recorded_parent##*:}" ] && rb_read_version "$rb_leaf" &&
        [ "$rb_version" = "$rb_left_version" ] && ! rb_is_replaceable "$rb_parent"
}

# Gives up a change at the operator's request. The original is retained like the data of another program.
rb_skip_recorded_change() {
    rb_read_path_record || rb_path="The path of $rb_record"
    set -- "$rb_record"
    rb_choose_displaced_record
    for rb_item in .files .holding; do [ ! -e "$1$rb_item" ] || mv -T -- "$1$rb_item" "$rb_record$rb_item"; done
    rb_holding=$rb_record.files
    if rb_read_whole_file "$rb_record.holding"; then
        case $rb_text in "$1.files//"*) rm -- "$rb_record.holding" ;; *) rb_holding=${rb_text%%//*} ;; esac
    fi
    rm -f -- "$1" "$1.attributes"
    rb_text="$rb_path was left as it is, as requested."
    if rb_exists "$rb_holding/original"; then rb_text="$rb_text Its original is in $rb_holding/original"; fi
    rb_send_message note "$rb_text"
}

# mv refuses to replace a file with a link that leads to it. In a holding directory, that is true of an ordinary link
# such as "conf -> ../conf". ln replaces the file atomically too, but leaves the old name.
rb_replace_path_with() { # source rename-command...
    rb_replacement=$1
    shift
    if [ -L "$rb_replacement" ] && [ -e "$rb_replacement" ] && [ -e "$rb_leaf" ] &&
        [ "$(stat -L -c %d:%i -- "$rb_replacement")" = "$(stat -c %d:%i -- "$rb_leaf")" ]; then
        ln -f -P -T -- "$rb_replacement" "$rb_leaf"
        rm -f -- "$rb_replacement"
    else
        "$@" "$rb_replacement" "$rb_leaf"
    fi
}

rb_was_installed() {
    ! rb_exists "$rb_held/new" || { [ -L "$rb_leaf" ] && rb_is_same_inode "$rb_leaf" "$rb_held/new"; }
}

rb_require_holding() {
    [ -d "$rb_held" ] || rb_stop_undo "cannot restore $rb_path, because its retained copy in $rb_holding no longer exists. Put it back"
}

rb_undo_installation() { # created|replaced version
    if [ "$1" = replaced ]; then
        rb_require_holding
        rb_exists "$rb_held/original" || return 0
    fi
    if rb_exists "$rb_leaf"; then
        if [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
            rb_retain_foreign_data move
        else
            rb_read_version "$rb_leaf"
            # The operator may have moved the original back from its second name.
            [ "$2" = "$rb_version" ] || { [ "$1" = replaced ] && rb_is_same_inode "$rb_leaf" "$rb_held/original"; } ||
                rb_retain_foreign_data link
        fi
    elif [ "$1" = replaced ]; then
        rb_send_message note "$rb_path was moved or removed after this run had written it. The rollback has put the original back."
    else
        rb_send_message note "$rb_path was moved or removed after this run had written it, so the rollback has not deleted it."
    fi
    if [ "$1" = created ]; then
        rb_exists "$rb_leaf" || return 0
        rm -f -- "$rb_leaf"
    elif ! rb_exists "$rb_leaf" || ! rb_is_same_inode "$rb_leaf" "$rb_held/original"; then
        rb_replace_path_with "$rb_held/original" mv -f -T --
    fi
    sync .
}

rb_undo_removal() {
    rb_require_holding
    rb_exists "$rb_held/original" || return 0
    if rb_exists "$rb_leaf"; then
        [ "$rb_progress" = 'done' ] ||
            rb_fail "the removal of $rb_path was interrupted. Move any missing files back from $rb_holding/original, and then delete that copy"
        rb_retain_foreign_data move
    fi
    mv -T -- "$rb_held/original" "$rb_leaf"
    sync .
}

# rb_path is the first directory that the action created, and rb_extra is the last.
rb_undo_directories() {
    if [ -L "$rb_leaf" ] || [ ! -d "$rb_leaf" ]; then
        if rb_exists "$rb_leaf" && [ "$rb_progress" = 'done' ]; then rb_retain_foreign_data move; fi
        return 0
    fi
    rb_read_version "$rb_leaf"
    [ "$rb_progress" != 'done' ] || [ "$rb_version" = "$rb_left_version" ] || rb_note_later_attributes "The rollback has removed it."
    (rb_remove_empty_directories "$rb_extra" "$rb_path")
    rmdir --ignore-fail-on-non-empty -- "$rb_leaf"
    [ ! -d "$rb_leaf" ] || rb_undo_used_directory
    sync .
}

# Handles a new directory with entries that no step recorded. If a command without an undo has started, the entries may
# be its results, which stay like its other effects.
rb_undo_used_directory() {
    if [ -n "${rb_keeps_used_directory:-}" ] && [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
        rb_send_message note "the new directory $rb_path was left in place, because it has content that no step recorded"
    else
        rb_retain_foreign_data move
    fi
}

rb_remove_empty_directories() { # deepest ancestor-that-stays
    while [ "$1" != "$2" ]; do
        if rb_enter_recorded_parent "$1" && [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
            rmdir --ignore-fail-on-non-empty -- "$rb_leaf"
        fi
        set -- "${1%/*}" "$2"
    done
}

# Names the attributes in rb_version.
rb_note_later_attributes() { # consequence
    IFS=: read -r rb_later_mode rb_later_uid rb_later_gid _ <<END
$rb_version
END
    rb_send_message note "$rb_path was given mode $rb_later_mode and owner $rb_later_uid:$rb_later_gid after this run had changed it. $1"
}

rb_undo_attributes() { # mode uid gid touch|keep accessed modified identity
    if rb_exists "$rb_leaf"; then
        rb_with_pinned_entry rb_undo_pinned_attributes "$@"
    else
        rb_send_message note "$rb_path was moved or removed after this run had changed it, so its owner and mode were not restored."
    fi
}

rb_undo_pinned_attributes() { # mode uid gid touch|keep accessed modified identity
    rb_read_version "$rb_pinned"
    if ! rb_has_identity "$rb_pinned" "$7" && ! rb_is_restored_entry "$2"; then
        rb_send_message note "$rb_path was replaced after this run had changed it, so its owner and mode were left as they are."
        return 0
    fi
    rb_read_attributes "$rb_pinned"
    rb_wanted_mode=$1 rb_wanted_uid=$2 rb_wanted_gid=$3 rb_was_given_away='' rb_was_written=
    if [ "$rb_progress" = 'done' ]; then
        rb_respect_later_changes "$@"
    elif [ "$rb_old_uid" != "$2" ] && ! rb_is_trusted_user "$rb_old_uid"; then
        rb_was_given_away=yes
    fi
    # A program gets its privileges back last, when nobody else can open it for writing any more.
    rb_plain_mode=$rb_wanted_mode
    if rb_is_link "$rb_pinned"; then
        rb_plain_mode=
    elif [ "${#rb_extra}" = 64 ] && [ $((0$rb_wanted_mode & 06000)) != 0 ]; then
        rb_plain_mode=$(printf %o $((0$rb_wanted_mode & 01777)))
    fi
    rb_compare_attributes "$rb_pinned" "$rb_plain_mode" "$rb_wanted_uid" "$rb_wanted_gid"
    rb_apply_attributes "$rb_pinned"
    if [ -n "$rb_was_given_away" ] && ! rb_is_link "$rb_pinned"; then rb_restore_acl; fi
    if [ "${#rb_extra}" = 64 ]; then rb_restore_privileges "$2" "$3"; fi
    [ -z "$rb_was_given_away" ] || rb_note_work_of_temporary_owner
    if [ "$4" = touch ] && [ -z "$rb_was_written" ] && [ "$rb_old_accessed $rb_old_modified" != "$5 $6" ]; then
        touch -c -a -d "@$5" -- "$rb_pinned"
        touch -c -m -d "@$6" -- "$rb_pinned"
    fi
    rb_sync_attributes
}

# Succeeds if the pinned entry, whose version is in rb_version, is a copy that the undo of a later step has put back.
rb_is_restored_entry() { # original-uid
    [ "$rb_version" = "$rb_left_version" ] || return 1
    if [ "${#rb_extra}" = 64 ] && [ -f "$rb_pinned" ] && ! rb_is_link "$rb_pinned"; then
        rb_compute_sha256 "$rb_pinned" && [ "$rb_sum" = "$rb_extra" ]
        return
    fi
    # The directory may have belonged to the same user as the entry, and the rollback may have taken it back since.
    rb_text=${rb_version#*:}
    { [ "${rb_text%%:*}" = "$1" ] || rb_is_trusted_user "${rb_text%%:*}"; } && ! rb_is_replaceable "$rb_path"
}

rb_note_work_of_temporary_owner() {
    if [ -n "$rb_was_written" ]; then
        rb_send_message note "$rb_path was written while it belonged to user ID $rb_old_uid. The rollback has kept that content."
    elif [ -d "$rb_pinned" ] && ! rb_is_link "$rb_pinned" &&
        [ -n "$(find "$rb_pinned" -mindepth 1 -maxdepth 1 -uid "$rb_old_uid" -print -quit)" ]; then
        rb_send_message note "$rb_path belonged to user ID $rb_old_uid during this run, and still contains paths of that user."
    fi
}

# Keeps each attribute that is neither as the step found it nor as the step left it. A user to whom the step gave the
# path must not keep access to it, so what that user can change is always restored.
rb_respect_later_changes() { # mode uid gid
    IFS=: read -r rb_left_mode rb_left_uid rb_left_gid rb_left_content <<END
$rb_left_version
END
    [ -z "$rb_left_content" ] || [ "$rb_left_content" = "$rb_old_size:$rb_old_modified" ] || rb_was_written=yes
    [ "$rb_left_uid" = "$2" ] || rb_is_trusted_user "$rb_left_uid" || rb_was_given_away=yes
    case $rb_old_uid in "$2" | "$rb_left_uid") ;; *) rb_wanted_uid=$rb_old_uid ;; esac
    case $rb_old_gid in "$3" | "$rb_left_gid") ;; *) rb_wanted_gid=$rb_old_gid ;; esac
    # An interrupted undo may have changed the owner, which clears the setuid and setgid bits.
    case $((0$rb_old_mode | 06000)) in $((0$1 | 06000)) | $((0$rb_left_mode | 06000))) ;; *) rb_wanted_mode=$rb_old_mode ;; esac
    [ "$rb_wanted_mode $rb_wanted_uid $rb_wanted_gid" != "$1 $2 $3" ] || return 0
    if [ -n "$rb_was_given_away" ] && [ "$rb_wanted_uid" = "$2" ]; then
        rb_wanted_mode=$1 rb_wanted_gid=$3
        rb_note_later_attributes "The rollback has restored the original mode and owner."
    else
        rb_note_later_attributes "The rollback has kept that change."
    fi
}

# Removes the ACL entries that the temporary owner may have added. cp copies an ACL together with the mode.
rb_restore_acl() {
    [ "$rb_extra" = acl ] || rb_has_acl "$rb_pinned" || return 0
    if [ "$rb_extra" = acl ]; then
        setfacl -k --set-file="$rb_record.attributes" -- "$rb_pinned"
    elif [ "$rb_extra" = no-acl ]; then
        mkdir -p -- "$rb_record.files"
        cp -R --preserve=mode -T -- "$rb_record.files" "$rb_pinned"
    elif [ -f "$rb_record.attributes" ]; then
        rb_copy_attributes to "$rb_record.attributes" mode
    else
        rb_send_message note "$rb_path has an ACL, which user ID $rb_old_uid could change during this run. It was not restored."
    fi
    chmod -- "00$rb_plain_mode" "$rb_pinned"
}

# Restores the setuid bit, the setgid bit and the capabilities, if the file still has its owner and its content.
rb_restore_privileges() { # uid gid
    rb_is_privileged=
    if [ "$((0$rb_wanted_mode))" != "$((0$rb_plain_mode))" ] ||
        { [ -x "$rb_pinned" ] && [ -n "$(getcap "$rb_record.attributes" 2>/dev/null)" ]; }; then rb_is_privileged=yes; fi
    rb_program=$rb_pinned
    # Whoever could write to the file may still have it open, and could change it after the comparison.
    if [ -n "$rb_is_privileged" ] && [ "$rb_old_links" = 1 ] && { [ -n "$rb_was_given_away" ] || [ $((0$rb_old_mode & 022)) != 0 ]; }; then
        rb_stage_copy_of_program
    fi
    rb_compute_sha256 "$rb_program"
    [ "$rb_sum" = "$rb_extra" ] || rb_was_written=yes
    if [ "$rb_sum $rb_wanted_uid $rb_wanted_gid" != "$rb_extra $1 $2" ]; then
        [ -z "$rb_is_privileged" ] ||
            rb_send_message note "$rb_path was changed by others during this run, so its setuid bit, setgid bit or capabilities were not restored."
        return 0
    fi
    # What the kernel rejected, as on a read-only file system, needs no undo, and the undo would be rejected too.
    if [ "$rb_program" = "$rb_pinned" ] && [ -f "$rb_record.attributes" ] && { [ -w "$rb_pinned" ] || [ "$rb_progress" = 'done' ]; } &&
        ! rb_error=$(rb_copy_attributes to "$rb_record.attributes" xattr 2>&1); then
        # cp opens the file for writing, which fails while a program runs from the file. A copy can take its place.
        [ "$rb_old_links" = 1 ] || rb_fail "cannot restore the capabilities of $rb_path: $rb_error"
        rb_stage_copy_of_program
    fi
    [ "$((0$rb_wanted_mode))" = "$((0$rb_plain_mode))" ] || chmod -- "00$rb_wanted_mode" "$rb_program"
    [ "$rb_program" != "$rb_pinned" ] || return 0
    [ ! -f "$rb_record.attributes" ] || cp --attributes-only --preserve=xattr -T -- "$rb_record.attributes" "$rb_program"
    sync "$rb_program"
    rb_rename "$rb_program" "$rb_leaf"
    sync .
    rb_open_entry || rb_fail_because_replaced "$rb_path"
}

rb_stage_copy_of_program() {
    rb_delete_holding
    rb_create_holding
    rb_program=$rb_held/new
    cp -L --preserve=all -T -- "$rb_pinned" "$rb_program"
}

# Retains what another program has written at rb_path since the change, because that may be the only copy of its data.
rb_retain_foreign_data() { # move|link
    if rb_contains_mount "$rb_path"; then rb_fail "cannot restore $rb_path, because a file system is mounted on $rb_item"; fi
    # The subshell protects the variables of the change that is being undone.
    (rb_displace_path "$1")
}

rb_choose_displaced_record() {
    rb_count=1
    while rb_exists "$rb_record.displaced-$rb_count.holding" || rb_exists "$rb_record.displaced-$rb_count.files"; do
        rb_count=$((rb_count + 1))
    done
    rb_record=$rb_record.displaced-$rb_count
}

# Sets rb_displaced to the new location.
rb_displace_path() { # move|link
    rb_choose_displaced_record
    if [ "$1" = move ]; then rb_try_to_create_holding; else rb_create_holding; fi
    if [ -n "$rb_exposed_access" ]; then
        # A new name in the same directory needs no private directory.
        rb_displaced=${rb_parent%/}/${rb_holding##*/}
        mkdir -- "$rb_record.files"
        rb_write_path_record displaced "$rb_displaced"
        rb_rename "$rb_leaf" "./${rb_displaced##*/}"
    else
        rb_write_path_record displaced -
        if [ "$1" = move ]; then mv -T -- "$rb_leaf" "$rb_held/original"; else rb_link_original; fi
        # Data that cannot be moved to the run's directory is safe where it is, and must not stop the rollback.
        if [ "$rb_holding" != "$rb_record.files" ] && rb_archive_holdings "$rb_record"; then rb_holding=$rb_record.files; fi
        rb_displaced=$rb_holding/original
    fi
    rb_send_message note "$rb_path was changed after this run had written it. That version is now in $rb_displaced"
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
        rb_find_holding
        rb_delete_holding || return 1
    done
}

# Copies holding directories by way of the directory rb_copy. Fails if they are larger than 1 GiB or a quarter of the
# free space, because a service may share the disk with the run's directory.
rb_copy_holdings() { # record...
    for rb_record; do
        shift
        rb_find_holding
        if rb_exists "$rb_held/original" && [ ! -d "$rb_record.files" ]; then set -- "$@" "$rb_holding"; fi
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
    for rb_item; do
        # Another user may have replaced the holding directory since it was checked.
        # shellcheck disable=SC3067 # -O is in dash, bash and busybox
        [ ! -L "$rb_copy/${rb_item##*/}" ] && [ -O "$rb_copy/${rb_item##*/}" ] || return 1
        rb_rename "$rb_copy/${rb_item##*/}" "$rb_run/path-${rb_item##*.path-}.files" || return 1
    done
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
        rb_find_holding
        cd -P -- "$rb_holding" 2>/dev/null || return 0
        # A full disk must not keep the secret. Without this file, a revert refuses.
        printf intermediate >"$rb_record.deleted" || :
        (
            set -- "original${rb_item#"$rb_path"}"
            rb_enter_recorded_parent "$PWD/$1" && [ -f "$rb_leaf" ] || exit 0
            # Another user may have given the name of the holding directory to another one. Compare upwards, because the
            # way down may lead through a retained link.
            rb_upward=. rb_below=$1
            while [ "$rb_below" != "${rb_below#*/}" ]; do rb_below=${rb_below#*/} rb_upward=$rb_upward/..; done
            # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
            [ "$rb_upward" -ef "$rb_held" ] || rb_fail_because_replaced "$rb_holding"
            rm -f -- "$rb_leaf"
        )
        cd /
    done
}

# Deletes the retained file if rb_path has ended up with the same content, because that content is secret.
rb_delete_duplicate_original() {
    rb_find_holding
    rb_copy=$rb_held/original
    if [ -L "$rb_copy" ] || [ ! -f "$rb_copy" ] || [ ! -f "$rb_path" ]; then return 0; fi
    rb_compute_sha256 "$rb_path"
    rb_first=$rb_sum
    rb_compute_sha256 "$rb_copy"
    [ "$rb_sum" = "$rb_first" ] || return 0
    printf '%s' "duplicate//$rb_path//" >"$rb_record.deleted" || :
    rm -f -- "$rb_copy"
}

# Tidies up after changes that will not be undone. The records are in the order of the changes.
rb_archive_retained_paths() { # record...
    rb_expand_groups "$@"
    find "$rb_run" -maxdepth 1 -name 'upload-*' -type f -delete
    rb_left=
    set --
    rb_elsewhere=
    for rb_each in $rb_numbers; do
        rb_record=$rb_run/path-$rb_each
        rb_read_path_record || continue
        rb_read_holding_record
        if [ "$rb_holding" != "$rb_record.files" ] && ! rb_is_on_recorded_mount; then
            rb_left="$rb_left, $rb_holding"
            continue
        fi
        case ${rb_details%% *}:$rb_extra in created:/* | replaced:/*)
            # The original stays in its working directory, and is not copied to another file system.
            rb_find_holding
            rb_remove_second_name "$rb_extra"
            rb_staging_prefix=
            rb_delete_record
            continue
            ;;
        esac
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
        # A directory that another user has put in its place is not the run's to delete.
        (rb_find_holding) 4>/dev/null || continue
        rb_find_holding
        case $rb_holding in */".runbook-${1##*/}".*) ;; *) continue ;; esac
        if rb_holds_only_copy "$rb_holding" "${1##*/}"; then return 1; fi
        rb_delete_holding || rb_fail "cannot delete $rb_holding"
    done
}
