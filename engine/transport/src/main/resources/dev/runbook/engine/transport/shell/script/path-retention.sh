# Handles retained originals once no rollback needs them: moves them to the run's directory, deletes those with secrets,
# and deletes the holding directories of a run that is cleaned up.
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_copy rb_holding_record rb_left rb_name rb_record rb_staging_prefix

# Archives holding directories together, or else one by one. Adds those that remain in place to rb_left.
rb_archive_what_fits() { # record...
    if [ $# -gt 1 ] && rb_archive_holdings "$@"; then return 0; fi
    for rb_record; do
        rb_find_holding
        [ "$rb_holding" = "$rb_record.files" ] || rb_archive_holdings "$rb_record" || rb_left="$rb_left, $rb_holding"
    done
}

# Frees the space of the paths that the run has removed from other file systems, and then runs a command without an undo.
# Until then, a rollback must be able to restore those paths with a rename, which needs no free space.
# Reads: nothing
# Sets: nothing
rb_after_freeing_space() { # function argument...
    if [ -n "$rb_run" ] && [ -e "$rb_run/removed-elsewhere" ] && ! rb_is_undo; then (rb_archive_removed_paths) 4>/dev/null || :; fi
    "$@"
}

# An original that does not fit or cannot be moved is safe where it is, and the end of the run reports it.
rb_archive_removed_paths() {
    local each
    rb_read_whole_file "$rb_run/removed-elsewhere" || return 0
    for each in $rb_text; do
        rb_record=$rb_run/$each
        rb_read_path_record || continue
        if [ "$rb_details:$rb_progress" != removed:done ] || ! rb_is_on_recorded_mount; then continue; fi
        rb_read_holding_record
        [ "$rb_holding" = "$rb_record.files" ] || (rb_archive_holdings "$rb_record") 2>/dev/null || :
    done
    rm -f -- "$rb_run/removed-elsewhere"
}

# If a move to or from the run's directory was interrupted, only the copy in that directory is certain to be complete.
# Reads: rb_record
# Sets: rb_holding
rb_discard_incomplete_holding() {
    [ -d "$rb_record.files" ] || return 0
    rb_read_holding_record
    [ "$rb_holding" = "$rb_record.files" ] || rb_archive_holdings "$rb_record" || rb_fail "cannot delete $rb_holding"
}

# Copies an original that has moved to the run's directory back to its own file system, so that one rename restores it.
# Reads: rb_held, rb_holding, rb_parent, rb_path, rb_record
# Sets: rb_held, rb_holding, rb_staging_prefix
rb_unarchive_holding() {
    [ ! -e "$rb_record.holding" ] || return 0
    rb_create_holding
    if ! cp -a -T -- "$rb_record.files/original" "$rb_held/original" || ! command sync -f "$rb_held/."; then
        rb_discard_incomplete_holding
        rb_fail "cannot restore $rb_path from $rb_record.files/original. Free space in $rb_parent, and repeat the rollback"
    fi
    sync "$rb_record.holding"
    rm -rf --one-file-system -- "$rb_run/paths.part"
    rb_rename "$rb_record.files" "$rb_run/paths.part"
    sync "$rb_run"
    rm -rf --one-file-system -- "$rb_run/paths.part"
}

# Moves holding directories from other file systems to the run's directory.
# Reads: nothing
# Sets: rb_holding, rb_record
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

# Fails if the paths are larger than 1 GiB or a quarter of the free space, because a service may share the disk with the
# run's directory.
# Reads: nothing
# Sets: nothing
rb_fits_in_run_directory() { # path...
    local bytes free
    bytes=$(du -csx -B1 -- "$@") && free=$(stat -f -c '%a * %S' -- "$rb_run") || return 1
    bytes=${bytes%?total}
    bytes=${bytes##*[!0-9]}
    # shellcheck disable=SC2004 # the variable holds an expression
    [ "$bytes" -le 1073741824 ] && [ "$bytes" -le $(($free / 4)) ]
}

# Copies holding directories by way of the directory rb_copy.
rb_copy_holdings() { # record...
    local item
    for rb_record; do
        shift
        rb_find_holding
        if rb_exists "$rb_held/original" && [ ! -d "$rb_record.files" ]; then set -- "$@" "$rb_holding"; fi
    done
    if [ $# != 0 ]; then
        rb_fits_in_run_directory "$@" || return 1
        mkdir -- "$rb_copy" && cp -a -t "$rb_copy" -- "$@" && rb_sync_copies "$@" || return 1
    fi
    # The name of a holding directory ends with the name of its record.
    for item; do
        # Another user may have replaced the holding directory since it was checked.
        # shellcheck disable=SC3067 # -O is in dash, bash and busybox
        [ ! -L "$rb_copy/${item##*/}" ] && [ -O "$rb_copy/${item##*/}" ] || return 1
        rb_rename "$rb_copy/${item##*/}" "$rb_run/path-${item##*.path-}.files" || return 1
    done
    sync "$rb_run"
}

# Syncs the copies in rb_copy. Only a tree is worth syncing the whole file system for.
rb_sync_copies() { # holding-directory...
    local item
    for item; do
        shift
        item=$rb_copy/${item##*/}
        if [ -L "$item/original" ]; then
            set -- "$@" "$item"
        elif [ -f "$item/original" ] && [ -r "$item/original" ]; then
            set -- "$@" "$item/original" "$item"
        elif [ "$item" != "${item%.shared}" ]; then
            # shellcheck disable=SC2033,SC2086 # find calls the binary, with one option or none
            find "$item" -exec sync $rb_datasync {} + || return 1
            set -- "$@" "$rb_copy"
        else
            command sync -f "$rb_copy"
            return
        fi
    done
    sync "$@"
}

# Deletes the retained copy of a file with secrets if the change in rb_record replaced or removed that file.
rb_delete_retained_secrets() { # secret-path...
    local name item upward below
    for item; do
        case $item/ in "$rb_path"/*) ;; *) continue ;; esac
        rb_find_holding
        cd -P -- "$rb_holding" 2>/dev/null || return 0
        # A full disk must not keep the secret. Without this file, a revert refuses.
        printf intermediate >"$rb_record.deleted" || :
        (
            name=original$rb_slot${item#"$rb_path"}
            rb_enter_recorded_parent "$PWD/$name" && [ -f "$rb_leaf" ] || exit 0
            # Another user may have given the name of the holding directory to another one. Compare upwards, because the
            # way down may lead through a retained link.
            upward=. below=$name
            while [ "$below" != "${below#*/}" ]; do below=${below#*/} upward=$upward/..; done
            # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
            [ "$upward" -ef "$rb_held" ] || rb_fail_because_replaced "$rb_holding"
            rm -f -- "$rb_leaf"
        )
        cd /
    done
}

# Deletes the retained file if rb_path has ended up with the same content, because that content is secret.
rb_delete_duplicate_original() {
    local copy first
    rb_find_holding
    copy=$rb_held/original$rb_slot
    if [ -L "$copy" ] || [ ! -f "$copy" ] || [ ! -f "$rb_path" ]; then return 0; fi
    rb_compute_sha256 "$rb_path"
    first=$rb_sum
    rb_compute_sha256 "$copy"
    [ "$rb_sum" = "$first" ] || return 0
    printf '%s' "duplicate//$rb_path//" >"$rb_record.deleted" || :
    rm -f -- "$copy"
}

# Succeeds if the change in rb_record is a member of the group that rb_read_holding_record has found last.
rb_shares_last_holding() {
    [ -e "$rb_record.member" ] && IFS=/ read -r rb_name _ <"$rb_record.member" && [ "$rb_run/$rb_name" = "$rb_holding_record" ]
}

# Tidies up after changes that will not be undone. The records are in the order of the changes.
# Reads: nothing
# Sets: nothing
rb_archive_retained_paths() { # record...
    local elsewhere secret_members unsynced_records each to_move
    rb_expand_groups "$@"
    find "$rb_run" -maxdepth 1 -name 'upload-*' -type f -delete
    rb_left=
    set --
    elsewhere='' rb_holding_record='' secret_members=0 unsynced_records=
    # grep exits with status 1 if it counts no line.
    [ ! -e "$rb_run/path-log" ] || secret_members=$(exec grep -acF ' secret//' "$rb_run/path-log") || [ $? = 1 ]
    for each in $rb_numbers; do
        rb_record=$rb_run/path-$each
        # Without secrets, the first member of a group has done all the work.
        if [ $# = 0 ] && [ "$secret_members" = 0 ] && rb_shares_last_holding; then continue; fi
        rb_read_path_record || continue
        # A revert needs the version at the end of a record, unless the details have it too.
        case ${rb_details%% *} in created | replaced) ;; *) unsynced_records=$unsynced_records$rb_record$rb_newline ;; esac
        rb_read_holding_record
        # The members of a group share one holding directory and one mount.
        to_move=${rb_holding_record##*/path-}
        case "$elsewhere " in *" $to_move "*) to_move= ;; esac
        [ "$rb_holding" != "$rb_holding_record.files" ] || to_move=
        if [ -n "$to_move" ] && ! rb_is_on_recorded_mount; then
            case $rb_left in *", $rb_holding") ;; *) rb_left="$rb_left, $rb_holding" ;; esac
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
        [ -z "$to_move" ] || elsewhere="$elsewhere $to_move"
    done
    # shellcheck disable=SC2033,SC2086 # xargs calls the binary, with one option or none
    [ -z "$unsynced_records" ] || printf '%s' "$unsynced_records" | tr '\n' '\000' | xargs -0 sync $rb_datasync
    set --
    for each in $elsewhere; do
        set -- "$@" "$rb_run/path-$each"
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
# Reads: nothing
# Sets: nothing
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
