# File and directory operations. Changes are durable, because the file is synced first and then its directory. Every
# path is reached as entries.sh describes.

rb_compute_sha256() {
    rb_sum=$(sha256sum <"$1")
    rb_sum=${rb_sum%% *}
}

# Sets rb_sum to the SHA-256 of a file that may be large. openssl uses the CPU's SHA instructions and is three times as
# fast as sha256sum.
rb_compute_large_sha256() {
    rb_sum=
    if rb_has_command openssl; then rb_sum=$(openssl dgst -sha256 -r <"$1" 2>/dev/null) || rb_sum=; fi
    rb_sum=${rb_sum%% *}
    [ "${#rb_sum}" = 64 ] || rb_compute_sha256 "$1"
}

# Sets rb_mount to the kernel's ID of the mount that contains a directory or regular file, without starting a process.
rb_find_mount() { # path
    rb_mount=
    [ -d "$1" ] || [ -f "$1" ] || return 1
    { while read -r rb_field rb_mount && [ "$rb_field" != mnt_id: ]; do :; done </proc/self/fdinfo/5; } 2>/dev/null 5<"$1" ||
        return 1
    [ -n "$rb_mount" ]
}

# Succeeds if both paths are on the same mount. rename(2) fails across mounts, even on the same device, and mv would
# then copy and delete.
rb_is_same_mount() {
    if rb_find_mount "$1"; then
        rb_first=$rb_mount
        if rb_find_mount "$2"; then
            [ "$rb_first" = "$rb_mount" ]
            return
        fi
    fi
    rb_mount=$(findmnt -n -o TARGET -T "$1") && [ -n "$rb_mount" ] &&
        [ "$rb_mount" = "$(findmnt -n -o TARGET -T "$2")" ]
}

rb_is_mount() { # directory
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox, and in POSIX since 2024
    if [ "$1" -ef "$1/.." ]; then return 0; fi
    if rb_find_mount "$1"; then
        rb_first=$rb_mount
        if rb_find_mount "$1/.."; then
            [ "$rb_first" != "$rb_mount" ]
            return
        fi
    fi
    mountpoint -q -- "$1"
}

rb_rename() {
    # shellcheck disable=SC2086 # empty if mv does not support --no-copy
    mv $rb_no_copy -T -- "$1" "$2"
}

rb_create_directory() { # path mode uid gid
    [ "$1" != / ] || rb_exit_already_done
    rb_require_work_parent "$1"
    if [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then rb_exit_already_done; fi
    if rb_exists "$rb_leaf"; then rb_refuse "$1 exists but is not a directory"; fi
    mkdir -- "$rb_leaf"
    rb_with_pinned_entry rb_set_up_new_directory "$2" "$3" "$4"
    case $1 in *"runbook-$rb_run_id")
        # The cleanup must not delete another directory that has been given this name.
        rb_read_identity "$rb_pinned"
        printf '%s\n' "$rb_identity $1" >>"$rb_run/directories"
        ;;
    esac
    sync .
}

rb_remove_empty_directory() { # path
    { rb_enter_work_parent "$1" && rb_exists "$rb_leaf"; } || rb_exit_already_done
    if [ -L "$rb_leaf" ] || [ ! -d "$rb_leaf" ]; then rb_refuse "$1 is not a directory"; fi
    rmdir --ignore-fail-on-non-empty -- "$rb_leaf"
    [ ! -d "$rb_leaf" ] || rb_exit_already_done
    sync .
}

# A rollback moves the current data to "new" in the run's directory, moves "old" back, and deletes "new". If the operator
# has already moved "old" back, the current data is the original.
rb_require_old_data() { # from to
    case $2 in
        *".runbook-$rb_run_id/new") [ -d "$1/member" ] || return 0 ;;
        *".runbook-$rb_run_id/new/member") ;;
        *) return 0 ;;
    esac
    set -- "$1" "$2" "${2%/new*}" "${2%/new*}/old${2##*/new}"
    [ ! -d "$3/ONLY-COPY" ] || rb_exists "$4" ||
        rb_refuse "$4 is missing, so $1 may be the original data. If you moved it back yourself, move it to $4 again and create the empty directory $2"
}

rb_move() { # from to
    if ! rb_exists "$1"; then
        if rb_exists "$2"; then rb_exit_already_done; fi
        rb_refuse "neither $1 nor $2 exists"
    fi
    if rb_exists "$2"; then rb_refuse "both $1 and $2 exist"; fi
    rb_require_old_data "$1" "$2"
    rb_require_work_parent "$1"
    # This may be the undo of rb_create_file, after which the cleanup would delete the file.
    if [ -f "$rb_leaf" ] && rb_is_undo && rb_was_installed_here; then rb_retain_later_edit; fi
    rb_keep_parent_open
    rb_require_work_parent "$2"
    { rb_is_same_mount "$rb_other_parent" . && { [ -L "$rb_other" ] || rb_is_same_mount "$1" .; }; } ||
        rb_refuse "$1 and $rb_parent are on different file systems or mounts"
    rb_rename "$rb_other" "$rb_leaf"
    sync . "$rb_other_parent"
}

# Enters the directory of a path, and sets rb_other to the name of its retained or staged version.
rb_enter_with_private_path() { # path private-path
    rb_require_private_parent "$2"
    rb_keep_parent_open
    rb_private_parent=$rb_parent
    rb_require_work_parent "$1"
    rb_is_same_mount . "$rb_other_parent" || rb_refuse "$rb_parent and $rb_private_parent are on different file systems or mounts"
}

# Writes a staging file in the directory that receives the old or unwanted file. The target directory is not used,
# because a service may load every file in its configuration directory.
rb_stage() { # content mode owner
    rb_staged=$rb_other_parent/.runbook-$rb_run_id-$rb_number
    printf '%s' "$1" >"$rb_staged" || {
        rm -f -- "$rb_staged"
        exit 1
    }
    chown "$3" "$rb_staged"
    chmod "$2" "$rb_staged"
    sync "$rb_staged"
}

rb_create_file() { # path content sha256 mode owner undo-path
    if rb_exists "$1"; then
        if [ -f "$1" ] && [ ! -L "$1" ]; then
            rb_compute_sha256 "$1"
            if [ "$rb_sum" = "$3" ]; then rb_exit_already_done; fi
        fi
        rb_refuse "$1 already exists with different content"
    fi
    rb_enter_with_private_path "$1" "$6"
    # The rollback of an earlier attempt has moved its copy of this file to the undo path, which the next rollback needs.
    if rb_exists "$rb_other"; then rm -f -- "$rb_other"; fi
    rb_stage "$2" "$4" "$5"
    rb_record_installed_version "$rb_staged"
    rb_rename "$rb_staged" "$rb_leaf"
    sync .
}

rb_replace_file() { # path content sha256 mode owner expected retained
    if [ ! -f "$1" ] || [ -L "$1" ]; then rb_refuse "$1 does not exist or is not a regular file"; fi
    rb_compute_sha256 "$1"
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox, and in POSIX since 2024
    if rb_exists "$7" && [ ! "$1" -ef "$7" ]; then
        if [ "$rb_sum" = "$3" ]; then rb_exit_already_done; fi
        rb_refuse "$7 already exists, but $1 does not have the expected content"
    fi
    [ "$rb_sum" = "$6" ] || rb_refuse "$1 has changed since the plan was created: its SHA-256 is $rb_sum, expected $6"
    rb_enter_with_private_path "$1" "$7"
    rb_is_same_mount "$1" . || rb_refuse "$1 and $rb_private_parent are on different file systems or mounts"
    rb_exists "$rb_other" || ln -P -T -- "$rb_leaf" "$rb_other"
    rb_stage "$2" "$4" "$5"
    if [ -e /sys/fs/selinux/enforce ]; then chcon --reference="$rb_other" -- "$rb_staged"; fi
    rb_record_installed_version "$rb_staged"
    sync "$rb_other_parent" "$rb_run/installed"
    rb_rename "$rb_staged" "$rb_leaf"
    sync .
}

rb_undo_replace_file() { # retained path
    if ! rb_exists "$1"; then
        if rb_exists "$2"; then rb_exit_already_done; fi
        rb_refuse "neither $1 nor $2 exists"
    fi
    rb_enter_with_private_path "$2" "$1"
    if rb_exists "$rb_leaf" && rb_is_same_inode "$rb_other" "$rb_leaf"; then
        # The replacement was interrupted after it created the hard link. rename(2) would leave both names in place.
        rm -- "$rb_other"
    else
        rb_prepare_undo_of_file "$2"
        rb_rename "$rb_other" "$rb_leaf"
    fi
    sync . "$rb_other_parent"
}

# Records the version that is about to replace the entry, and the directory in which it does so.
rb_record_installed_version() { # staged
    rb_read_version "$1"
    rb_read_identity .
    printf '%s\n' "${rb_identity%%:*} $rb_path//$rb_version" >>"$rb_run/installed"
}

# Succeeds if this run has installed a file at the entry, in this very directory.
rb_was_installed_here() { # [version]
    rb_read_identity .
    grep -qsF -e "${rb_identity%%:*} $rb_path//${1:-}" "$rb_run/installed"
}

# Retains the entry if it is not a version that this run has installed.
rb_retain_later_edit() {
    rb_exists "$rb_leaf" || return 0
    rb_read_version "$rb_leaf"
    ! rb_was_installed_here "$rb_version" || return 0
    rb_record=$rb_run/path-0
    rb_retain_foreign_data link
}

# A directory that no other user can replace may have a new inode, because the undo of a later step has restored it.
rb_prepare_undo_of_file() { # path
    rb_was_installed_here || ! rb_is_replaceable "$rb_parent" ||
        rb_fail "cannot restore $1, because it no longer leads to the directory that this run changed. Move the original" \
            "directory back, and repeat the rollback"
    rb_retain_later_edit
}

# Succeeds if two paths refer to the same inode. Symbolic links are not followed.
rb_is_same_inode() {
    [ "$(stat -c %d:%i -- "$1")" = "$(stat -c %d:%i -- "$2")" ]
}

# Writes a file into a directory of the run. The file appears only when it is complete, so a repeated call keeps it.
rb_stage_secret_file() { # path content mode owner
    rb_require_run_path "$1"
    rb_require_private_parent "$1"
    shift
    set -- "$rb_leaf" "$@"
    if rb_exists "$1"; then rb_exit_already_done; fi
    rm -f -- "$1.part"
    printf '%s' "$2" >"$1.part"
    chown "$4" "$1.part"
    chmod "$3" "$1.part"
    sync "$1.part"
    rb_rename "$1.part" "$1"
    sync .
}

# Like rb_enter_with_private_path for the retained version, and also sets rb_staged to the name of the staged version.
rb_enter_with_staged_path() { # path retained staged
    rb_require_private_parent "$3"
    exec 6<.
    rb_staged=/proc/self/fd/6/${rb_leaf#./}
    rb_enter_with_private_path "$1" "$2"
    rb_is_same_mount /proc/self/fd/6/. . || rb_refuse "$3 and $rb_parent are on different file systems or mounts"
}

rb_install_file() { # staged path retained
    if ! rb_exists "$1"; then
        if rb_exists "$2"; then rb_exit_already_done; fi
        rb_refuse "neither $1 nor $2 exists"
    fi
    if [ ! -f "$1" ] && [ ! -L "$1" ]; then rb_refuse "$1 is not a regular file"; fi
    rb_enter_with_staged_path "$2" "$3" "$1"
    if rb_exists "$rb_leaf"; then
        # Only a symbolic link may replace a symbolic link. A regular file that was meant to replace the link's target
        # would replace the link instead.
        if [ -L "$rb_leaf" ]; then
            [ -L "$rb_staged" ] || rb_refuse "$2 exists but is not a regular file"
        elif [ ! -f "$rb_leaf" ]; then
            rb_refuse "$2 exists but is not a regular file"
        fi
        if rb_exists "$rb_other"; then
            rb_is_same_inode "$rb_leaf" "$rb_other" || rb_refuse "$3 already exists"
        else
            ln -P -T -- "$rb_leaf" "$rb_other"
        fi
        if [ -e /sys/fs/selinux/enforce ]; then chcon -h --reference="$rb_other" -- "$rb_staged"; fi
    else
        # This marker records that no file existed before, so that an undo never removes a file that runbook did not put
        # there.
        : >"$rb_other.none"
    fi
    rb_record_installed_version "$rb_staged"
    sync "$rb_other_parent" "$rb_run/installed"
    rb_rename "$rb_staged" "$rb_leaf"
    sync .
}

rb_undo_install_file() { # path retained staged
    rb_exists "$2" || rb_exists "$2.none" || { rb_exists "$1" && rb_exists "$3"; } || rb_exit_already_done
    rb_enter_with_staged_path "$@"
    if rb_exists "$rb_staged"; then
        if rb_exists "$rb_other" && rb_is_same_inode "$rb_leaf" "$rb_other"; then rm -- "$rb_other"; fi
        # An interrupted undo can leave the file under both names. In that case, the undo must continue.
        if ! rb_exists "$rb_other" && ! { rb_exists "$rb_leaf" && rb_is_same_inode "$rb_leaf" "$rb_staged"; }; then
            rm -f -- "$rb_other.none"
            rb_exit_already_done
        fi
    else
        rb_exists "$rb_leaf" || rb_refuse "neither $1 nor $3 exists"
        rb_prepare_undo_of_file "$1"
        ln -P -T -- "$rb_leaf" "$rb_staged"
    fi
    if rb_exists "$rb_other"; then
        rb_rename "$rb_other" "$rb_leaf"
    else
        rm -- "$rb_leaf"
    fi
    sync .
    rm -f -- "$rb_other.none"
}

rb_set_attributes() { # path mode owner selinux-reference
    { rb_enter_work_parent "$1" && rb_exists "$rb_leaf"; } || rb_refuse "$1 does not exist"
    rb_open_entry || rb_refuse "$1 is not a directory or a regular file"
    chown -R -h -- "$3" "$rb_leaf"
    chmod -- "$2" "$rb_pinned"
    if [ -n "$4" ]; then chcon -R --reference="$4" -- "$rb_leaf"; fi
    sync "$rb_pinned"
}

rb_extract_directory() { # archive path
    if [ -d "$2" ]; then rb_exit_already_done; fi
    if rb_exists "$2"; then rb_refuse "$2 exists but is not a directory"; fi
    [ -f "$1" ] || rb_refuse "$1 does not exist"
    rb_require_private_parent "$1"
    exec 8<"$rb_leaf"
    rb_require_parent "$2"
    rb_find_parent "$2"
    tar --extract --file=- --strip-components="$(printf %s "${rb_directory%/}" | tr -cd / | wc -c)" --no-recursion -- "${2#/}" <&8
    { [ -d "$rb_leaf" ] && rb_open_entry; } || rb_fail "$2 is not a directory in $1"
    chmod ug-s -- "$rb_pinned"
    sync .
}

rb_extract_files() { # archive destination path...
    rb_archive=$1
    rb_destination=$2
    shift 2
    if rb_exists "$rb_destination"; then rb_exit_already_done; fi
    [ -f "$rb_archive" ] || rb_refuse "$rb_archive does not exist"
    rb_require_private_parent "$rb_archive"
    exec 8<"$rb_leaf"
    rb_require_private_parent "$rb_destination"
    rb_destination=$rb_leaf
    # The number of path components to strip is the number of parent directories of the files.
    rb_find_parent "$1"
    rb_depth=$(printf %s "$rb_directory" | tr -cd / | wc -c)
    rm -rf -- "$rb_destination.part"
    mkdir -m 700 -- "$rb_destination.part"
    for rb_path; do
        shift
        set -- "$@" "${rb_path#/}"
    done
    tar --extract --file=- --directory="$rb_destination.part" --strip-components="$rb_depth" -- "$@" <&8 || {
        rm -rf -- "$rb_destination.part"
        exit 1
    }
    # A backup must not create setuid or setgid files. Up to this point, only root can enter the directory.
    find "$rb_destination.part" -type f -exec chmod ug-s {} +
    sync "$rb_destination.part"
    # shellcheck disable=SC2033,SC2086 # calls the binary; the option may be empty
    find "$rb_destination.part" -type f -exec sync $rb_datasync {} +
    rb_rename "$rb_destination.part" "$rb_destination"
    sync .
}

# Copies a file and replaces a part of its content. The content stays inside the shell and is never passed as an
# argument to another process.
rb_copy_with_replacement() { # path copy part replacement
    if rb_exists "$2"; then rb_exit_already_done; fi
    [ -f "$1" ] || rb_refuse "$1 does not exist or is not a regular file"
    rb_open_source "$1"
    rb_require_private_parent "$2"
    rb_text=$(cat -- "$rb_source" && echo .)
    rb_text=${rb_text%.}
    case $rb_text in *"$3"*) ;; *) rb_refuse "$1 has changed since the plan was created" ;; esac
    cp -L --preserve=all -T -- "$rb_source" "$rb_leaf.part"
    printf '%s' "${rb_text%%"$3"*}$4${rb_text#*"$3"}" >"$rb_leaf.part"
    sync "$rb_leaf.part"
    rb_rename "$rb_leaf.part" "$rb_leaf"
}
