# File and directory operations. Changes are durable, because the file is synced first and then its directory. Every
# path is reached as entries.sh describes.
# Globals: rb_mount rb_path rb_sum rb_used_by

rb_compute_sha256() { # file
    rb_sum=$(sha256sum <"$1")
    rb_sum=${rb_sum%% *}
}

# Sets rb_sum to the SHA-256 of a file that may be large. openssl uses the CPU's SHA instructions and is three times as
# fast as sha256sum.
rb_compute_large_sha256() { # file
    rb_sum=
    if rb_has_command openssl; then rb_sum=$(openssl dgst -sha256 -r <"$1" 2>/dev/null) || rb_sum=; fi
    rb_sum=${rb_sum%% *}
    [ "${#rb_sum}" = 64 ] || rb_compute_sha256 "$1"
}

# Sets rb_mount to the kernel's ID of the mount that contains a directory or regular file, without starting a process.
rb_find_mount() { # path
    local field
    rb_mount=
    [ -d "$1" ] || [ -f "$1" ] || return 1
    { while read -r field rb_mount && [ "$field" != mnt_id: ]; do :; done </proc/self/fdinfo/5; } 2>/dev/null 5<"$1" ||
        return 1
    [ -n "$rb_mount" ]
}

# Succeeds if both paths are on the same mount. rename(2) fails across mounts, even on the same device, and mv would
# then copy and delete.
rb_is_same_mount() {
    local path="$1" other_path="$2" first
    if rb_find_mount "$path"; then
        first=$rb_mount
        if rb_find_mount "$other_path"; then
            [ "$first" = "$rb_mount" ]
            return
        fi
    fi
    rb_mount=$(findmnt -n -o TARGET -T "$path") && [ -n "$rb_mount" ] &&
        [ "$rb_mount" = "$(findmnt -n -o TARGET -T "$other_path")" ]
}

rb_is_mount() { # directory
    local first
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox, and in POSIX since 2024
    if [ "$1" -ef "$1/.." ]; then return 0; fi
    if rb_find_mount "$1"; then
        first=$rb_mount
        if rb_find_mount "$1/.."; then
            [ "$first" != "$rb_mount" ]
            return
        fi
    fi
    mountpoint -q -- "$1"
}

rb_rename() { # source destination
    # shellcheck disable=SC2086 # empty if mv does not support --no-copy
    mv $rb_no_copy -T -- "$1" "$2"
}

rb_create_directory() {
    local path="$1" mode="$2" uid="$3" gid="$4"
    [ "$path" != / ] || rb_exit_already_done
    rb_require_work_parent "$path"
    if [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then rb_exit_already_done; fi
    if rb_exists "$rb_leaf"; then rb_refuse "$path exists but is not a directory"; fi
    # A working directory inherits its label, so that the programs that may use its parent may use it too.
    case $path in *"runbook-$rb_run_id"*) mkdir -- "$rb_leaf" ;; *) rb_make_directory "$rb_leaf" ;; esac
    rb_with_pinned_entry rb_set_up_new_directory "$mode" "$uid" "$gid"
    case $path in *"runbook-$rb_run_id")
        # The cleanup must not delete another directory that has been given this name.
        rb_read_identity "$rb_pinned"
        printf '%s\n' "$rb_identity $path" >>"$rb_run/directories"
        ;;
    esac
    sync "$rb_pinned" .
}

rb_remove_empty_directory() { # path
    { rb_enter_work_parent "$1" && rb_exists "$rb_leaf"; } || rb_exit_already_done
    if [ -L "$rb_leaf" ] || [ ! -d "$rb_leaf" ]; then rb_refuse "$1 is not a directory"; fi
    rmdir --ignore-fail-on-non-empty -- "$rb_leaf"
    [ ! -d "$rb_leaf" ] || rb_exit_already_done
    sync .
}

# Sets rb_used_by to a process that has a file below a directory open for writing. A container has its own path to the
# file, so the end of that path selects the candidates, and the inode decides. No other file system is touched.
rb_has_writer() {
    local directory="$1" descriptor name pid
    rb_used_by=$(
        set +f
        find /proc/[0-9]*/fd -lname '/*' ! -lname /dev/null -perm -200 -printf '%p %l\n' 2>/dev/null |
            while read -r descriptor name; do
                while [ "$name" != "${name#*/}" ]; do
                    name=${name#*/}
                    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
                    [ "$directory/$name" -ef "$descriptor" ] || continue
                    pid=${descriptor#/proc/}
                    printf 'process %s' "${pid%%/*}"
                    exit 0
                done
            done
    ) || :
    [ -n "$rb_used_by" ]
}

rb_move() { # from to
    if ! rb_exists "$1"; then
        if rb_exists "$2"; then rb_exit_already_done; fi
        rb_refuse "neither $1 nor $2 exists"
    fi
    # Somebody may have done the work of this action with cp.
    if rb_exists "$2" && ! rb_is_copy_of "$1" "$2"; then rb_refuse "both $1 and $2 exist"; fi
    rb_require_work_parent "$1"
    rb_keep_parent_open
    rb_require_work_parent "$2"
    { rb_is_same_mount "$rb_other_parent" . && { [ -L "$rb_other" ] || rb_is_same_mount "$1" .; }; } ||
        rb_refuse "$1 and $rb_parent are on different file systems or mounts"
    rb_rename "$rb_other" "$rb_leaf"
    sync . "$rb_other_parent"
}

# Succeeds if two paths are different regular files with the same content.
rb_is_copy_of() { # file other-file
    [ -f "$1" ] && [ -f "$2" ] && [ ! -L "$1" ] && [ ! -L "$2" ] && ! rb_is_same_inode "$1" "$2" &&
        [ "$(sha256sum <"$1")" = "$(sha256sum <"$2")" ]
}

# Succeeds if two paths refer to the same inode. Symbolic links are not followed.
rb_is_same_inode() { # path other-path
    [ "$(stat -c %d:%i -- "$1")" = "$(stat -c %d:%i -- "$2")" ]
}

rb_set_attributes() {
    local path="$1" mode="$2" owner="$3" selinux_reference="$4"
    { rb_enter_work_parent "$path" && rb_exists "$rb_leaf"; } || rb_refuse "$path does not exist"
    rb_open_entry || rb_refuse "$path is not a directory or a regular file"
    chown -R -h -- "$owner" "$rb_leaf"
    chmod -- "$mode" "$rb_pinned"
    [ -z "$selinux_reference" ] || rb_copy_label "$selinux_reference/." "$rb_leaf" -R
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
    rb_label_staged_path "$rb_pinned"
    sync "$rb_pinned" .
}

rb_extract_files() { # archive destination path...
    local archive="$1" destination="$2" depth
    shift 2
    if rb_exists "$destination"; then rb_exit_already_done; fi
    [ -f "$archive" ] || rb_refuse "$archive does not exist"
    rb_require_private_parent "$archive"
    exec 8<"$rb_leaf"
    rb_require_private_parent "$destination"
    destination=$rb_leaf
    # The number of path components to strip is the number of parent directories of the files.
    rb_find_parent "$1"
    depth=$(printf %s "$rb_directory" | tr -cd / | wc -c)
    rm -rf -- "$destination.part"
    mkdir -m 700 -- "$destination.part"
    for rb_path; do
        shift
        set -- "$@" "${rb_path#/}"
    done
    tar --extract --file=- --directory="$destination.part" --strip-components="$depth" -- "$@" <&8 || {
        rm -rf -- "$destination.part"
        exit 1
    }
    # A backup must not create setuid or setgid files. Up to this point, only root can enter the directory.
    find "$destination.part" -type f -exec chmod ug-s {} +
    sync "$destination.part"
    # shellcheck disable=SC2033,SC2086 # calls the binary; the option may be empty
    find "$destination.part" -type f -exec sync $rb_datasync {} +
    rb_rename "$destination.part" "$destination"
    sync .
}
