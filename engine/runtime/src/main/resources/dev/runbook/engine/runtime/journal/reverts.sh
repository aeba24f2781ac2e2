# shellcheck shell=sh disable=SC2154,SC2034,SC2086 # variables are shared with the engine; records are split into fields
# Takes back the changes that path-actions.sh has recorded in a finished run (RevertPathAction.java). The files of that run stay
# as they are. Each reverted change is an ordinary change of the new run, with a record of its own.
# Globals: rb_label rb_left_version rb_members rb_record rb_staging_prefix revert_mark revert_original revert_record
#   revert_retains revert_run

# Reads a record of a finished run, and sets revert_original. Returns 1 if the action changed nothing.
revert_read_record() {
    local run="$1" record="$2"
    revert_run=$rb_root/runs/$run
    [ -d "$revert_run" ] || rb_refuse "this host no longer has the files of run $run"
    revert_record=$revert_run/path-$record rb_record=$revert_run/path-$record
    rb_read_path_record || return 1
    # The end of the record of a write is not synced, so a power failure may have lost it.
    case $rb_progress:$rb_details in :created\ * | :replaced\ *)
        rb_left_version=${rb_details#* }
        rb_left_version=${rb_left_version%% *}
        ;;
    esac
    rb_find_holding
    revert_original=$rb_held/original$rb_slot
    # The new change needs descriptor 6 for its own holding directory.
    if [ "$rb_held" != "$rb_holding" ] && [ -d "$rb_held" ]; then
        exec 8<&6
        revert_original=/proc/self/fd/8/original$rb_slot
    fi
}

revert_enter_parent() {
    rb_enter_recorded_parent "$rb_path" && rb_is_on_recorded_mount || return 1
    rb_has_identity . "${rb_recorded_parent%:*}" || rb_is_restored_directory ||
        { [ "$(stat -c %u .)" = "${rb_recorded_parent##*:}" ] && rb_is_copy_by_revert .; }
}

# Succeeds if the finished run wrote a secret to rb_path. It has then deleted the versions between its steps.
revert_is_secret() {
    (set +f && grep -qsF -e " secret//$rb_path//" "$revert_run"/path-*)
}

# Succeeds if the original of an earlier change of rb_path was deleted, because the file ended up with the same content.
revert_is_only_copy() {
    local entry
    (set +f && grep -lsF -e "duplicate//$rb_path//" "$revert_run"/path-*.deleted) |
        while IFS= read -r entry; do find "$revert_record" -newer "${entry%.deleted}"; done | grep -q .
}

# Succeeds if the change added a path that is gone, as a file in /tmp is after a reboot. A path on a file system that is
# not mounted only seems to be gone.
revert_is_gone() { # kind
    case $1 in created | directories | tree) ! rb_exists "$rb_path" && rb_is_on_recorded_mount ;; *) return 1 ;; esac
}

# Prints the newest file of the finished run that matches a test of find.
revert_print_newest() { # test...
    find "$revert_run" -maxdepth 1 \( "$@" \) -printf '%T@ %p\n' | sort -n | tail -n 1 | cut -d ' ' -f 2-
}

revert_check_path() { # run record
    local run="$1" record="$2"
    rb_require_own_root
    revert_read_record "$run" "$record" || return 0
    if [ "$rb_details" = group ]; then
        rb_count_members "$revert_record"
        rb_report_revert note "paths to revert in $rb_path: $rb_members"
        while [ "$rb_members" -gt 0 ]; do
            (revert_read_record "$run" "$record-$rb_members" || exit 0; revert_check_change $rb_details)
            rb_members=$((rb_members - 1))
        done
        return 0
    fi
    revert_check_change $rb_details
    set -- $rb_details
    case $1 in
        attributes) rb_report_revert note "$rb_path gets mode $2 and owner $3:$4${9:+, and the SELinux label $9}" ;;
        created | directories | tree) rb_report_revert note "$rb_path is removed" ;;
        removed) rb_report_revert note "$rb_path is put back" ;;
    esac
    case $1 in created | replaced | removed) rb_report_revert_diff "$rb_path" "$revert_original" ;; esac
}

# Prints a line if the size or the time of a file has changed after the first recorded write, other than by a later one.
# Without a write, the start of the run counts.
revert_check_content() { # run path records
    local run="$1" path="$2" record left='' start
    for record in $3; do
        revert_read_record "$run" "$record" || continue
        case $rb_details in created\ * | replaced\ *) ;; *) continue ;; esac
        if [ -n "$left" ] && [ -f "$revert_original" ]; then revert_compare_content "$revert_original" "$left"; fi
        left=$rb_left_version path=$rb_path
    done
    [ -f "$path" ] || return 0
    if [ -n "$left" ]; then
        revert_compare_content "$path" "$left"
    else
        start=$(find "$rb_root/runs/$run" -maxdepth 1 -type f -printf '%T@ %p\n' | sort -n | head -n 1 | cut -d ' ' -f 2-)
        find -H "$path" -maxdepth 0 -newer "$start"
    fi
}

revert_compare_content() { # path version
    rb_read_version "$1"
    [ "${rb_version#*:*:*:}" = "${2#*:*:*:}" ] || echo changed
}

revert_check_change() { # kind details...
    local missing inode
    if revert_is_gone "$1"; then
        :
    elif ! revert_enter_parent; then
        # An earlier action of the revert may bring back a missing directory, for example with its package.
        missing=${rb_path%/*}
        ! rb_exists "$missing" || missing=
        rb_report_revert changed "$rb_path" "the directory of $rb_path was moved, removed, replaced or unmounted" "$missing"
    else
        rb_read_version "$rb_leaf"
        if [ "$rb_version" != "$rb_left_version" ] && ! revert_is_work_of_command "$1"; then
            # A later step of the run may have changed the attributes through another name of the same inode.
            inode=${8-}
            case $1 in created | replaced) [ ! -f "$rb_leaf" ] || inode=$(stat -c %i:%.9W -- "$rb_leaf") ;; esac
            rb_report_revert changed "$rb_path" "$rb_path was changed" "$inode"
        fi
        case $1 in directories | tree) revert_check_contents "$@" ;; esac
    fi
    case $1 in replaced | removed)
        rb_exists "$revert_original" || [ -e "$revert_record.deleted" ] || rb_refuse "the retained copy of $rb_path no longer exists"
        ;;
    esac
    case $1 in created | directories | tree) rb_report_revert removes "$rb_path" ;; esac
    if [ "$1" = attributes ]; then
        rb_report_revert covers "$rb_path"
        # The inode may have other names.
        rb_report_revert covers "$8"
    else
        rb_report_revert covers-tree "$rb_path"
    fi
}

# Succeeds if the entry last changed before the end of a later command of the same run.
revert_is_work_of_command() { # kind
    local end
    end=$(revert_print_newest -name 'program-*.status' -newer "$revert_record")
    [ "$1" != removed ] && [ -n "$end" ] && rb_exists "$rb_leaf" && [ -z "$(find "$rb_leaf" -maxdepth 0 -cnewer "$end")" ]
}

# Later steps of the run may have filled a new directory, so only what is newer than the run counts.
revert_check_contents() { # directories|tree [version]
    local kind="$1" end entry
    end=$(revert_print_newest -name 'path-*' -o -name 'system-*' -o -name 'program-*')
    if [ "$kind" = directories ]; then
        entry=$(find "$rb_leaf" ! -type d -newer "$end" -print -quit)
    elif rb_compute_tree_version "$rb_leaf" && [ "$rb_version" = "$2" ]; then
        return 0
    else
        entry=$(find "$rb_leaf" -depth -cnewer "$end" -print -quit)
    fi
    entry=${entry#./}
    [ -z "$entry" ] || rb_report_revert changed "$rb_path/" "${rb_parent%/}/$entry was added or changed"
}

revert_path() { # record run earlier-record retain|''
    local record="$1" run="$2" earlier_record="$3" retains="$4" member
    revert_retains=$retains
    rb_begin_path_change "$record"
    revert_read_record "$run" "$earlier_record" || rb_exit_already_done
    rb_record=$rb_run/path-$record
    if [ "$rb_details" = group ]; then
        rb_count_members "$revert_record"
        member=$rb_members
        rb_begin_group "$record" "$rb_path"
        while [ "$member" -gt 0 ]; do
            rb_change_member revert_path "$run" "$earlier_record-$member" "$retains"
            member=$((member - 1))
        done
        rb_finish_group
        return 0
    fi
    set -- $rb_details
    if revert_is_gone "$1"; then rb_exit_already_done; fi
    case $1 in replaced | removed)
        if ! rb_exists "$revert_original"; then
            [ -e "$revert_record.deleted" ] || rb_refuse "the retained copy of $rb_path no longer exists"
            rb_exit_already_done
        fi
        ;;
    esac
    revert_enter_parent || rb_refuse "the directory of $rb_path was moved, removed, replaced or unmounted"
    case $1 in
        attributes)
            shift
            if rb_exists "$rb_leaf"; then
                rb_with_pinned_entry revert_attributes "$@"
            else
                revert_is_secret || rb_refuse "$rb_path no longer exists"
                rb_exit_already_done
            fi
            ;;
        created)
            if revert_is_only_copy; then rb_exit_already_done; fi
            revert_retain_current_version
            revert_remove_entry
            ;;
        replaced)
            revert_retain_current_version
            revert_install_original
            ;;
        removed)
            ! rb_exists "$rb_leaf" || rb_refuse "$rb_path exists again"
            revert_install_original
            ;;
        *)
            if revert_has_only_own_entries "$@"; then
                [ "$1" != tree ] || revert_retain_own_version
                revert_remove_entry
            else
                rb_note "$rb_path stays, because it has contents that the reverted step did not create."
            fi
            ;;
    esac
}

# Keeps a version that a command of the run has left, or that somebody has written since the last check.
revert_retain_current_version() {
    if [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then rb_refuse "$rb_path has become a directory"; fi
    rb_read_version "$rb_leaf"
    [ "$rb_version" != absent ] || return 0
    if [ "$rb_version" = "$rb_left_version" ] || revert_is_secret; then revert_retain_own_version; else rb_retain_foreign_data link; fi
}

# The revert keeps every version as the original of its own change, but only until the revert expires.
revert_retain_own_version() {
    [ -n "$revert_retains" ] || return 0
    if rb_retain_version "$rb_leaf" "$rb_path"; then
        rb_note_retained_versions
    else
        # This file keeps the revert from expiring.
        : >"$rb_record.displaced-original"
        rb_note "The version of $rb_path that the reverted run wrote is retained in $rb_record.files/original"
    fi
}

revert_has_only_own_entries() { # directories|tree [version]
    [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ] || return 1
    if [ "$1" = tree ]; then
        rb_compute_tree_version "$rb_leaf" && [ "$rb_version" = "$2" ]
    else
        [ "$(find "$rb_leaf" -mindepth 1 -printf %y)" = "$(printf '%s' "${rb_extra#"$rb_path"}" | tr -dc / | tr / d)" ]
    fi
}

revert_remove_entry() {
    if rb_contains_mount "$rb_path"; then rb_refuse "cannot remove $rb_path, because a file system is mounted on $rb_item"; fi
    rb_retain_removed_entry
}

# Only a hard link can join a file with its other names again.
revert_install_original() {
    rb_require_removable_names
    rb_create_holding
    if [ -z "$(find "$revert_original" ! -type d -links +1 -print -quit)" ] || ! cp -al -T -- "$revert_original" "$rb_held/new" 2>/dev/null; then
        rm -rf -- "$rb_held/new"
        cp -a -T -- "$revert_original" "$rb_held/new"
    fi
    rb_restore_recorded_label "$rb_held/new" "$revert_record"
    find "$rb_held/new" -exec stat -c %i:%.9W -- {} + >>"$rb_run/copies"
    if [ -d "$rb_held/new" ] && [ ! -L "$rb_held/new" ]; then
        command sync -f "$rb_held"
        rb_install_staged_tree
    else
        rb_install_staged_path public
    fi
}

# Records the attributes as any change does, and then runs the undo of the earlier change on a copy of its record.
revert_attributes() { # mode uid gid touch|keep accessed modified identity [old-label new-label]
    local uid="$2" gid="$3" times="$4" old_label="${8-}"
    rb_read_attributes "$rb_pinned"
    if rb_is_copy_by_revert "$rb_pinned"; then set -- "$1" "$2" "$3" "$4" "$5" "$6" "$rb_old_identity" ${8:+"$8" "$9"}; fi
    rb_compare_attributes "$rb_pinned" '' "$uid" "$gid"
    rb_label=
    [ $# != 9 ] || rb_read_label "$rb_pinned"
    rb_record_attributes "$times" ${rb_label:+"$rb_label $old_label"}
    (
        rb_record=$rb_record.earlier rb_staging_prefix=''
        rm -f -- "$rb_record.attributes"
        [ ! -e "$revert_record.attributes" ] || cp -a -T -- "$revert_record.attributes" "$rb_record.attributes"
        rb_find_holding
        rb_undo_pinned_attributes "$@"
        rb_delete_record
    )
    rb_read_version "$rb_leaf"
    rb_finish_path_change "$rb_version"
}

# Sets revert_mark (see MarkRevertedAction.java). A cleanup on the controller keeps the files that are named journal*.
revert_find_mark() { # run-or-directory
    case $1 in /*) revert_mark=$1/journal.reverted ;; *) revert_mark=$rb_root/runs/$1/journal.reverted ;; esac
}

revert_mark() { # run-or-directory revert (empty to remove the mark)
    revert_find_mark "$1"
    [ -d "${revert_mark%/*}" ] || rb_exit_already_done
    if [ -n "$2" ]; then
        printf '%s\n' "$2" >"$revert_mark"
        sync -- "$revert_mark"
    else
        rm -f -- "$revert_mark"
    fi
    sync -- "${revert_mark%/*}"
}

revert_check_mark() {
    local run_or_directory="$1" revert="$2" by
    revert_find_mark "$run_or_directory"
    [ -n "$revert" ] && [ -e "$revert_mark" ] || return 0
    by=$(cat -- "$revert_mark")
    # A host adds only finished runs to a series.
    if [ -d "$rb_root/runs/$by" ] && [ ! -e "$rb_root/runs/$by/series" ]; then
        rb_report_revert changed unfinished "run $by began to revert run ${run_or_directory##*/} and has not finished"
    else
        rb_report_revert changed reverted "run $by has reverted run ${run_or_directory##*/}"
    fi
}
