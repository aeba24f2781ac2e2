# Extracts an archive (PathAction.ExtractArchive). tar and unzip write only to an empty, private directory, where they
# can meet no link of the host. A group of changes (trees.sh) then renames into the destination whatever differs.
#
# The holding directory of the group contains:
#   archive   a link to the archive, because unzip would expand wildcards in its name
#   tree/     the extracted paths
#   index     the names that the archive lists
#   receipt/  the names of the extracted paths, and a fingerprint of their state in the destination
# The receipt moves to $rb_root/archives, where a later plan finds out that the archive is in place without reading the
# archive. A receipt is checked against the destination before each use, so a rollback need not remove it.
# Globals: rb_archive_sum rb_directory rb_is_tree_member rb_listed_directories rb_name rb_old_gid rb_old_uid rb_path rb_tree_gid
#   rb_tree_mode rb_tree_policy rb_tree_target rb_tree_uid rb_unpacker rb_version

rb_extract_archive() { # record path mode uid gid source creates receipt seconds tar-arguments zip-arguments keep-newer|replace
    local record="$1" path="$2" source="$6" creates="$7" receipt="$8" seconds="$9" tar_arguments="${10}" zip_arguments="${11}"
    rb_begin_path_change "$record"
    if [ -n "$creates" ] && [ -e "$creates" ]; then rb_exit_already_done; fi
    rb_locate_upload "$source"
    if [ ! -f "$rb_upload" ] || [ ! -r "$rb_upload" ]; then rb_refuse "the archive $source is not a readable file"; fi
    rb_open_source "$rb_upload"
    rb_enter_parent "${path%/}/archive" || rb_refuse "$path is not a directory that user $(id -un) can enter"
    rb_tree_target=$rb_parent
    rb_tree_mode=$3 rb_tree_uid=$4 rb_tree_gid=$5 rb_tree_policy=${12} rb_is_tree_member=yes
    rb_compute_large_sha256 "$rb_source"
    rb_archive_sum=$rb_sum
    [ "$(rb_print_extracted_archive "$path" "$receipt")" != "$rb_archive_sum" ] || rb_exit_already_done

    rb_create_extraction_directory
    rb_mark_changed
    rb_unpack_archive "$seconds" "$tar_arguments" "$zip_arguments"
    rb_set_extracted_attributes
    rb_check_extracted_paths
    mkdir receipt
    (cd tree && find . -mindepth 1 -print0 >../receipt/paths && find . -type f -print0 >../receipt/files)
    rb_listed_directories=$(sed -n 's|^\(\.\{0,1\}/\)*\(.*\)/$|//\2//|p' index)
    command sync -f tree

    rb_begin_group "$record" "${rb_tree_target%/}/."
    # Each member of the group opens its own holding directory as descriptor 6.
    exec 8<tree
    rb_merge_extracted_directory /proc/self/fd/8 "${rb_tree_target%/}"
    # A receipt has no times, so it could not show whether a file that was kept is still newer.
    [ "$rb_tree_policy" = keep-newer ] || rb_store_receipt "$receipt"
    cd /
    rb_delete_holding
    rm -- "$rb_record.holding"
    rb_finish_group
}

# Creates "tree" and enters the holding directory. Like a staged file, the tree inherits from the destination.
rb_create_extraction_directory() {
    local staged
    rb_path="the extracted files"
    rb_require_removable_names
    rb_create_holding
    staged=$(mktemp -d -- "./${rb_staging_prefix##*/}.XXXXXX")
    rb_rename "$staged" "$rb_held/tree"
    if [ -n "$(ls -A "$rb_held/tree")" ] || { ! rb_is_private "$rb_held/tree" && rb_is_shared_directory .; }; then
        rb_fail_because_replaced "the temporary directory in $rb_parent"
    fi
    cd -P -- "$rb_held"
    ln -s -- "$rb_source" archive
}

# Both programs fail at a name with "..", and create a link that could lead outside only after all files.
rb_unpack_archive() { # seconds tar-arguments zip-arguments
    local seconds="$1" tar_arguments="$2" zip_arguments="$3"
    unset TAR_OPTIONS UNZIP UNZIPOPT ZIPINFO ZIPINFOOPT
    case $(od -A n -N 4 -t x1 archive) in *'50 4b 0'[357]' 0'[468]) rb_unpacker=unzip ;; *) rb_unpacker=tar ;; esac
    rb_has_command "$rb_unpacker" || rb_fail "$rb_unpacker is not installed on this host. Install it in an earlier step"
    umask "$rb_umask"
    if [ "$rb_unpacker" = tar ]; then
        case $(tar --version 2>&1) in *'GNU tar'*) ;; *) rb_fail "tar on this host is not GNU tar. Install GNU tar in an earlier step" ;; esac
        [ "$tar_arguments" != unsupported ] || rb_fail "\`extra_opts\` has an option of unzip, but the archive is not a zip file"
        eval "set -- $tar_arguments"
        rb_try_with_timeout "$seconds" tar -x -v -f archive -C tree --show-transformed-names --quoting-style=literal "$@" >index
    else
        [ "$zip_arguments" != unsupported ] || rb_fail "\`extra_opts\` has an option of tar, but the archive is a zip file"
        eval "set -- $zip_arguments"
        # In the C locale, unzip would escape every name that is not ASCII. The empty password prevents a prompt.
        # With -q, unzip would drop ".." from a name and report success.
        rb_try_with_timeout "$seconds" env LC_ALL=C.UTF-8 unzip -o -P '' -d tree "$@" >/dev/null
        [ "$rb_code" != 1 ] || printf '%s\n' 'unzip gave a warning, as it does for a name that is absolute or contains ".."' >&2
        [ "$rb_code" != 0 ] || LC_ALL=C.UTF-8 unzip -Z1 archive >index
    fi
    umask 077
    chmod u+rwx tree
    [ "$rb_code" = 0 ] || rb_make_tree_removable
    rb_check_exit_status "$rb_code" "$seconds" "$rb_unpacker"
}

rb_make_tree_removable() {
    [ "$rb_uid" = 0 ] || chmod -R u+rwX tree
}

rb_set_extracted_attributes() {
    local classes each item
    # chown clears the setuid bit even if the owner stays the same.
    [ -z "$rb_tree_uid" ] || find tree -mindepth 1 ! -uid "$rb_tree_uid" -exec chown -h "+$rb_tree_uid" {} +
    [ -z "$rb_tree_gid" ] || find tree -mindepth 1 ! -gid "$rb_tree_gid" -exec chown -h ":+$rb_tree_gid" {} +
    [ -n "$rb_tree_mode" ] || return 0
    # The result of a symbolic mode depends on the type and mode of a path. All paths are classified before any changes.
    classes=$(find tree -mindepth 1 \( -type f -o -type d \) -printf '%y%m\n')
    classes=$(printf '%s' "$classes" | sort -ru)
    for each in $classes; do
        find tree -depth -mindepth 1 -type "${each%%[0-7]*}" -perm "${each#?}" -print0 >"class-$each"
    done
    for each in $classes; do
        case $each in d*) item=tree ;; *) item=index ;; esac
        rb_evaluate_mode "$rb_tree_mode" "${each#?}" "$item"
        xargs -0 chmod "00$rb_mode" <"class-$each" || rb_reject_extracted_paths "cannot set the mode of the extracted paths"
    done
}

rb_check_extracted_paths() {
    local item
    [ -n "$(ls -A tree)" ] || rb_fail "nothing was extracted. Check the archive, \`exclude\` and \`extra_opts\`"
    if [ "$rb_uid" != 0 ]; then
        item=$(find tree -type d ! -perm -700 -print -quit)
        [ -z "$item" ] || rb_reject_extracted_paths "only root could remove the read-only directory ${item#tree/}" \
            "in a rollback. Set \`mode: u+rwX\`"
    fi
    item=$(find tree ! -type f ! -type d ! -type l -print -quit)
    [ -z "$item" ] || rb_fail "${item#tree/} in the archive is a device or a pipe. Add it to \`exclude\`"
}

rb_reject_extracted_paths() { # message...
    rb_make_tree_removable
    rb_fail "$@"
}

rb_merge_extracted_directory() {
    local extracted="$1" resolved_destination="$2" child
    set +f
    for child in "$extracted"/* "$extracted"/.[!.]* "$extracted"/..?*; do
        set -f
        if rb_exists "$child"; then rb_merge_extracted_path "$child" "$resolved_destination/${child##*/}"; fi
    done
}

rb_merge_extracted_path() {
    local extracted="$1" destination="$2" text
    if rb_must_stop; then rb_fail "$rb_stop_reason"; fi
    if [ -d "$extracted" ] && [ ! -L "$extracted" ]; then
        if [ -d "$destination" ]; then
            rb_merge_into_existing_directory "$extracted" "$destination"
            return 0
        fi
        if rb_exists "$destination"; then rb_change_member rb_remove_path "$destination"; fi
    elif [ -d "$destination" ] && [ ! -L "$destination" ]; then
        text=$(ls -A -- "$destination")
        [ -z "$text" ] || rb_fail "the archive has a file or link in place of directory $destination, which is not empty"
        rb_change_member rb_remove_path "$destination"
    elif rb_exists "$destination" && rb_is_kept_as_newer "$extracted" "$destination"; then
        # As in Ansible, a file that keeps its content still gets the owner and mode of the step.
        if [ -n "$rb_tree_mode$rb_tree_uid$rb_tree_gid$rb_label_request" ] && [ ! -L "$destination" ]; then
            rb_change_member rb_set_path_attributes "$destination" "$rb_tree_mode" "$rb_tree_uid" "$rb_tree_gid" file
        fi
        return 0
    elif rb_exists "$destination" && rb_is_equal_path "$extracted" "$destination"; then
        [ -z "$rb_label_request" ] || rb_change_member rb_set_extracted_label "$destination"
        return 0
    fi
    rb_change_member rb_install_extracted_path "$destination" "$extracted"
}

rb_set_extracted_label() { # record path
    if [ -L "$2" ]; then rb_set_link_attributes "$1" "$2" '' '' ''; else rb_set_path_attributes "$1" "$2" '' '' '' file; fi
}

rb_merge_into_existing_directory() {
    local extracted="$1" destination="$2"
    rb_is_tree_member=
    rb_enter_target "$destination" || rb_fail_because_replaced "$destination"
    rb_is_tree_member=yes
    case $rb_path/ in "${rb_tree_target%/}"/*) ;; *)
        rb_fail "the archive would write through the symbolic link $destination to $rb_path, which is outside the destination." \
            "Remove the link in an earlier step, or add its name to \`exclude\`"
        ;;
    esac
    rb_directory=$rb_path
    while [ "$rb_directory" != / ]; do
        # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
        if [ "$rb_directory" -ef "$rb_root" ] || [ "${rb_directory#*/.runbook-"$rb_run_id".}" != "$rb_directory" ]; then
            rb_fail "the archive would write to $rb_directory, which holds the files of this run"
        fi
        rb_find_parent "$rb_directory"
    done
    [ -L "$destination" ] || rb_update_existing_directory "$extracted" "$rb_path"
    rb_merge_extracted_directory "$extracted" "$rb_path"
}

# As in Ansible, only tar changes an existing directory, and only if the archive lists it. The attributes of the step
# also apply to the directories at the top.
rb_update_existing_directory() { # extracted destination
    rb_name=${1#/proc/self/fd/8/}
    case $rb_unpacker$rb_listed_directories in
        tar*"//$rb_name//"*)
            rb_read_attributes "$1"
            [ "$rb_uid" = 0 ] || rb_old_uid=$rb_tree_uid rb_old_gid=$rb_tree_gid
            rb_change_member rb_set_path_attributes "$2" "$rb_old_mode" "$rb_old_uid" "$rb_old_gid" any
            return 0
            ;;
        *"//$rb_name//"*) ;;
        *) [ "$rb_name" = "${rb_name#*/}" ] || return 0 ;;
    esac
    rb_change_member rb_set_path_attributes "$2" "$rb_tree_mode" "$rb_tree_uid" "$rb_tree_gid" any
}

# As in Ansible, a file with the same time is kept for a tar archive, and replaced for a zip archive.
rb_is_kept_as_newer() {
    local extracted="$1" destination="$2" lead text
    [ "$rb_tree_policy" = keep-newer ] || return 1
    text=$(stat --printf ' %Y' -- "$extracted" "$destination") || rb_fail_because_replaced "$destination"
    lead=$((${text##* } - ${text% *}))
    [ "$lead" -gt 0 ] || { [ "$lead" = 0 ] && [ "$rb_unpacker" = tar ]; }
}

# Succeeds if two files or links have the same content, owner and mode.
rb_is_equal_path() {
    local first="$1" second="$2" text
    text=$(stat --printf '%f %u %g %s,' -- "$first" "$second") && [ "${text%%,*}," = "${text#*,}" ] || return 1
    if [ -L "$first" ]; then
        [ "$(readlink -- "$first")" = "$(readlink -- "$second")" ]
    else
        [ -r "$first" ] && text=$(sha256sum <"$first") && [ "$text" = "$(sha256sum <"$second")" ]
    fi
}

# Installs a file, a link or a whole new directory with one rename.
rb_install_extracted_path() {
    local record="$1" path="$2" extracted="$3"
    rb_begin_path_change "$record"
    rb_require_parent "$path"
    rb_require_removable_names
    rb_create_holding
    # mv copies the path if another file system is mounted below the destination.
    mv -T -- "$extracted" "$rb_held/new"
    if [ -L "$rb_held/new" ] || [ ! -d "$rb_held/new" ]; then
        rb_label_staged_path "$rb_held/new" "$rb_leaf"
        rb_install_staged_path public
        return 0
    fi
    rb_label_staged_tree "$rb_held/new"
    if rb_has_selinux || ! rb_is_same_mount "${extracted%/*}" "$rb_held"; then command sync -f "$rb_held"; fi
    rb_install_staged_tree
}

rb_install_staged_tree() {
    rb_compute_tree_version "$rb_held/new"
    rb_write_path_record "tree $rb_version" - "$rb_held"
    rb_read_version "$rb_held/new"
    rb_rename "$rb_held/new" "$rb_leaf"
    rb_finish_path_change "$rb_version" .
}

# Sets rb_version to a value that changes if a path is added to a tree, or gets other content or attributes.
rb_compute_tree_version() { # directory
    rb_version=$(find "$1" -type d -printf '%P %m %U %G\n' -o -printf '%P %m %U %G %s %T@\n') || return 1
    rb_version=$(printf '%s' "$rb_version" | sort | sha256sum)
    rb_version=${rb_version%% *}
}

rb_undo_tree() { # version
    if rb_exists "$rb_held/new" || ! rb_exists "$rb_leaf"; then return 0; fi
    if [ -d "$rb_held" ] && ! rb_contains_mount "$rb_path" && rb_compute_tree_version "$rb_leaf" && [ "$rb_version" = "$1" ]; then
        rb_find_undone_entry
        if [ -n "${rb_retains_own_version:-}" ]; then rb_rename "$rb_leaf" "$rb_undone"; else rb_rename "$rb_leaf" "$rb_held/new"; fi
    else
        rb_undo_used_directory
    fi
    sync .
}

# The messages about missing paths are part of the fingerprint.
rb_print_fingerprint() ( # destination receipt paths|files
    local destination="$1" receipt="$2" part="$3" format
    cd -- "$destination"
    format='%N %f %u %g'
    if rb_has_selinux; then format="$format %C"; fi
    case $part in
        paths) xargs -0 stat -c "$format" ;;
        files) xargs -0 -r sha256sum ;;
    esac <"$receipt/$part" 2>&1 | sha256sum
)

rb_store_receipt() { # name
    local each
    printf '%s\n' "$rb_archive_sum" >"$rb_held/receipt/state"
    for each in paths files; do
        rb_print_fingerprint "$rb_tree_target" "$rb_held/receipt" "$each" >>"$rb_held/receipt/state"
    done
    mkdir -p -- "$rb_root/archives"
    rm -rf -- "$rb_root/archives/$1"
    mv -T -- "$rb_held/receipt" "$rb_root/archives/$1"
}

# Prints the SHA-256 of the archive in a receipt, if all its paths are still as the extraction left them.
rb_print_extracted_archive() { # destination receipt-name
    local destination="$1" receipt="$rb_root/archives/$2" sum paths_state files_state
    [ -d "$destination" ] && [ -f "$receipt/state" ] || return 0
    { read -r sum && read -r paths_state && read -r files_state; } <"$receipt/state" || return 0
    # The types are compared first, so that only regular files are read.
    [ "$(rb_print_fingerprint "$destination" "$receipt" paths)" = "$paths_state" ] || return 0
    [ "$(rb_print_fingerprint "$destination" "$receipt" files)" = "$files_state" ] || return 0
    printf '%s' "$sum"
}
