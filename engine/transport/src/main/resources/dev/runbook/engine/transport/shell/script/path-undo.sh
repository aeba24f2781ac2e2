# Undoes a path change from its record, and retains the data that other programs have put at the path since the change.
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_displaced rb_holding rb_keeps_used_directory rb_path rb_record rb_retains_own_version rb_skip_file rb_staging_prefix
#   rb_text rb_undone

# Reads: nothing
# Sets: nothing
rb_restore_path() { # record [keep] [retain]
    case " $* " in *' keep '*) rb_keeps_used_directory=yes ;; esac
    case " $* " in *' retain '*) rb_retains_own_version=yes ;; esac
    rb_record=$rb_run/path-$1
    rb_has_change_files || rb_exit_already_done
    rb_undo_recorded_change
}

# Undoes the change in rb_record, however far it got, and deletes its files. May itself be interrupted and repeated.
# Reads: rb_keeps_used_directory, rb_record, rb_retains_own_version
# Sets: rb_path
rb_undo_recorded_change() {
    rb_has_change_files || return 0
    rb_find_skip_file
    if [ -e "$rb_skip_file" ] && ! (rb_check_undo) 4>/dev/null; then
        rb_skip_recorded_change
        return 0
    fi
    rb_discard_incomplete_holding
    rb_staging_prefix=
    rb_find_holding
    if rb_read_path_record; then
        # shellcheck disable=SC2086 # split into fields on purpose
        set -- $rb_details
        if [ "$1" = group ]; then
            rb_undo_group
        elif rb_enter_changed_directory "$1"; then
            case $1 in
                attributes)
                    shift
                    rb_undo_attributes "$@"
                    ;;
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
    rb_find_undone_entry
    if rb_exists "$rb_undone"; then rb_keep_undone_entry; else rb_delete_record; fi
}

# Sets rb_undone to the name in the holding directory for a version that must be retained on its own file system.
# Reads: rb_held, rb_record
# Sets: rb_undone
rb_find_undone_entry() {
    rb_undone=$rb_held/undone-${rb_record##*/path-}
}

# Retains the version that the step wrote. The holding directory exists already, so a link in it needs no free space.
rb_retain_own_version() {
    [ -n "${rb_retains_own_version:-}" ] || return 0
    if rb_retain_version "$rb_leaf" "$rb_path"; then
        rb_note_retained_versions
        return 0
    fi
    rb_find_undone_entry
    if rb_exists "$rb_undone" || ln -P -T -- "$rb_leaf" "$rb_undone" 2>/dev/null; then
        sync "$rb_held"
    else
        rb_retain_foreign_data link
    fi
}

rb_keep_undone_entry() {
    # The record goes first, because it would be misread without the holding directory.
    rm -f -- "$rb_record"
    rb_keep_holding
    rb_send_message note "The version of ${rb_path:-a path} that this run wrote is retained in $rb_holding/${rb_undone##*/}"
}

# Enters the directory of the change in rb_record. Returns 1 if nothing is left to undo there, and fails if the
# directory is not the one that the step changed.
rb_enter_changed_directory() {
    local kind="$1" entered=0
    rb_enter_recorded_parent "$rb_path" || entered=$?
    [ "$entered" = 2 ] || rb_is_on_recorded_mount ||
        rb_fail "cannot restore $rb_path, because a file system has been mounted or unmounted above it since the" \
            "change, and the path now leads to the mount on $rb_mount_point. Return the mounts to their earlier state"
    case $entered:$kind in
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

# Reads: rb_record
# Sets: nothing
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
# Reads: rb_leaf, rb_left_version, rb_parent, rb_recorded_parent
# Sets: nothing
rb_is_restored_directory() {
    [ "$(stat -c %u .)" = "${rb_recorded_parent##*:}" ] && rb_read_version "$rb_leaf" &&
        [ "$rb_version" = "$rb_left_version" ] && ! rb_is_replaceable "$rb_parent"
}

# Gives up a change at the operator's request. The original is retained like the data of another program.
rb_skip_recorded_change() {
    rb_read_path_record || rb_path="The path of $rb_record"
    rb_keep_holding
    rb_text="$rb_path was left as it is, as requested."
    if rb_exists "$rb_holding/original$rb_slot"; then rb_text="$rb_text Its original is in $rb_holding/original$rb_slot"; fi
    rb_send_message note "$rb_text"
}

# Deletes the record, and keeps its holding directory until a cleanup names the run.
rb_keep_holding() {
    rb_read_holding_record
    if [ -n "$rb_slot" ]; then
        # The other members need the shared directory where it is. This file prevents its deletion.
        : >"$rb_holding_record.displaced-original"
    else
        rb_displace_holding
    fi
    rm -f -- "$rb_record" "$rb_record.attributes" "$rb_record.label" "$rb_record.member"
}

rb_displace_holding() {
    local record="$rb_record" item
    rb_choose_displaced_record
    for item in .files .holding; do [ ! -e "$record$item" ] || mv -T -- "$record$item" "$rb_record$item"; done
    rb_holding=$rb_record.files
    if rb_read_whole_file "$rb_record.holding"; then
        case $rb_text in "$record.files//"*) rm -- "$rb_record.holding" ;; *) rb_holding=${rb_text%%//*} ;; esac
    fi
    # A retried action records its new change under the original name, where a rollback looks for it.
    rb_record=$record
}

rb_was_installed() {
    ! rb_exists "$rb_held/new$rb_slot" || { [ -L "$rb_leaf" ] && rb_is_same_inode "$rb_leaf" "$rb_held/new$rb_slot"; }
}

rb_require_holding() {
    [ -d "$rb_held" ] || rb_stop_undo "cannot restore $rb_path, because its retained copy in $rb_holding no longer exists. Put it back"
}

rb_undo_installation() { # created|replaced version
    local change="$1" version="$2"
    if [ "$change" = replaced ]; then
        rb_require_holding
        rb_exists "$rb_held/original$rb_slot" || return 0
    fi
    if rb_exists "$rb_leaf"; then
        if [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
            rb_retain_foreign_data move
        else
            rb_read_version "$rb_leaf"
            if [ "$version" = "$rb_version" ]; then
                rb_retain_own_version
            else
                # The operator may have moved the original back from its second name.
                { [ "$change" = replaced ] && rb_is_same_inode "$rb_leaf" "$rb_held/original$rb_slot"; } || rb_retain_foreign_data link
            fi
        fi
    elif [ "$change" = replaced ]; then
        rb_send_message note "$rb_path was moved or removed after this run had written it. The rollback has put the original back."
    else
        rb_send_message note "$rb_path was moved or removed after this run had written it, so the rollback has not deleted it."
    fi
    if [ "$change" = created ]; then
        rb_exists "$rb_leaf" || return 0
        rm -f -- "$rb_leaf"
    elif ! rb_exists "$rb_leaf" || ! rb_is_same_inode "$rb_leaf" "$rb_held/original$rb_slot"; then
        rb_restore_recorded_label "$rb_held/original$rb_slot" "$rb_record"
        rb_replace_path_with "$rb_held/original$rb_slot" mv -f -T --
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
    rb_unarchive_holding
    rb_restore_recorded_label "$rb_held/original" "$rb_record"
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
# Reads: rb_keeps_used_directory, rb_leaf, rb_parent, rb_path, rb_record
# Sets: nothing
rb_undo_used_directory() {
    if [ -n "${rb_keeps_used_directory:-}" ] && [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
        rb_send_message note "the new directory $rb_path was left in place, because it has content that no step recorded"
    else
        rb_retain_foreign_data move
    fi
}

rb_remove_empty_directories() { # deepest ancestor-that-stays
    local directory="$1" ancestor="$2"
    while [ "$directory" != "$ancestor" ]; do
        if rb_enter_recorded_parent "$directory" && [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
            rmdir --ignore-fail-on-non-empty -- "$rb_leaf"
        fi
        directory=${directory%/*}
    done
}

# Retains what another program has written at rb_path since the change, because that may be the only copy of its data.
# Reads: rb_leaf, rb_parent, rb_path, rb_record
# Sets: nothing
rb_retain_foreign_data() { # move|link
    if rb_contains_mount "$rb_path"; then rb_fail "cannot restore $rb_path, because a file system is mounted on $rb_item"; fi
    # The subshell protects the variables of the change that is being undone.
    (rb_displace_path "$1")
}

# Reads: rb_record
# Sets: rb_record
rb_choose_displaced_record() {
    local count=1
    while rb_exists "$rb_record.displaced-$count.holding" || rb_exists "$rb_record.displaced-$count.files"; do
        count=$((count + 1))
    done
    rb_record=$rb_record.displaced-$count
}

# Sets rb_displaced to the new location.
# Reads: rb_leaf, rb_parent, rb_path, rb_record
# Sets: rb_displaced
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
