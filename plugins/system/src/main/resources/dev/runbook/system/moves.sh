# shellcheck shell=sh disable=SC2154,SC2034,SC2030,SC2031 # variables are shared, and subshells protect them
# Moves data out of the way of an undo, and brings the data back when a revert is itself undone. A run never expires
# once rb_retain_path has moved something for it.
#
# While a revert runs, system_revert_record is its record. That record has these files, with tabs between the fields:
# - moves: the path, its new location and the identity of its parent, for everything that must come back
# - moving: the move that has begun, with the engine's record in place of the location
# - source: the record that the revert undoes
# Globals: rb_extra rb_record system_directory system_location system_moved system_parent system_path

system_move_away() {
    system_retain_entry
    [ -z "$system_location" ] || system_note "$rb_path is now in $system_location."
}

# Moves rb_leaf away in one piece. Sets system_location, which is empty if there was nothing to keep.
system_retain_entry() {
    system_location=
    rb_exists "$rb_leaf" || return 0
    if rmdir -- "$rb_leaf" 2>/dev/null; then return 0; fi
    if system_must_come_back; then system_begin_move; fi
    system_location=$(rb_retain_path "$rb_path")
    system_end_move
}

# The snapshot of a revert restores the class "content" by itself. A path that the revert did not find is its own side effect.
system_must_come_back() {
    [ -n "${system_revert_record-}" ] &&
        WANTED=$rb_path awk -F '\t' '$1 == ENVIRON["WANTED"] { is_data = $2 != "content"; exit } END { exit !is_data }' \
            "$system_revert_record/1/before"
}

# Announces the next call of rb_retain_path, so that an interruption cannot separate rb_path from its data.
system_begin_move() (
    [ -n "${system_revert_record-}" ] || return 0
    rb_record=$rb_run/path-0
    rb_choose_displaced_record
    printf '%s\t%s\t%s\n' "$rb_path" "$rb_record" "$(stat -c %i:%.9W .)" >"$system_revert_record/moving.part"
    system_commit_file "$system_revert_record/moving"
)

system_end_move() {
    if [ -n "${system_revert_record-}" ]; then system_record_move "$system_revert_record"; else system_update_source; fi
}

# Adds the announced move to the list, if the move has happened.
system_record_move() (
    local record="$1" moved
    [ -f "$record/moving" ] || return 0
    IFS=$system_tab read -r system_path rb_record system_parent <"$record/moving"
    rb_read_holding_record
    # On a file system without private directories, the record names the location (see rb_displace_path).
    if ! rb_read_path_record || [ "$rb_extra" = - ]; then rb_extra=$rb_holding/original; fi
    for moved in "$rb_record.files/original" "$rb_extra"; do
        rb_exists "$moved" || continue
        printf '%s\t%s\t%s\n' "$system_path" "$moved" "$system_parent" >>"$record/moves"
        sync "$record/moves"
        break
    done
    rm -- "$record/moving"
)

# A rollback has moved data away that the failed revert had brought back. The next revert must find the new location.
system_update_source() {
    local moves moved_path moved moved_parent
    grep -qsxF -e "$rb_path" "$system_record/earlier/returned" || return 0
    moves=$(cat "$system_record/source" || :)/moves
    [ -f "$moves" ] || return 0
    while IFS=$system_tab read -r moved_path moved moved_parent; do
        [ "$moved_path" != "$rb_path" ] || rb_exists "$moved" || moved=$system_location
        printf '%s\t%s\t%s\n' "$moved_path" "$moved" "$moved_parent"
    done <"$moves" >"$moves.part"
    system_commit_file "$moves"
}

system_check_moved_paths() {
    local moved
    [ -f "$system_record/moves" ] || return 0
    while IFS=$system_tab read -r system_path moved _; do
        rb_exists "$moved" ||
            rb_report_revert changed "$moved" "the data of $system_path was removed from $moved"
        if rb_exists "$system_path" && [ -z "$(find "$system_path" -maxdepth 0 -type d -empty)" ]; then
            rb_report_revert changed "$system_path" "$system_path was created again"
        fi
        rb_report_revert note "$system_path is put back from $moved"
        rb_report_revert covers-tree "$system_path"
    done <"$system_record/moves"
}

# Returns what a revert has moved away, such as a home directory. The file "returned" lists the paths that were begun.
system_return_moved_paths() {
    [ -f "$system_record/moves" ] || return 0
    tac -- "$system_record/moves" | while IFS=$system_tab read -r system_path system_moved system_parent; do
        if rb_exists "$system_moved"; then
            system_return_moved_path
        elif ! grep -qsxF -e "$system_path" "$system_record/returned"; then
            system_note "$system_path was not put back, because $system_moved no longer exists."
        fi
    done
}

system_return_moved_path() {
    { rb_enter_parent "$system_moved" && ! rb_is_shared_directory .; } || rb_fail_because_replaced "${system_moved%/*}"
    system_moved=$rb_path
    rb_keep_parent_open
    { rb_enter_recorded_parent "$system_path" && system_can_receive_data; } ||
        rb_fail "cannot put $system_path back from $system_moved, because ${system_path%/*} has been removed or replaced." \
            "Restore that directory, or move the data by hand"
    [ "$system_kind" != package ] || system_add_package_files
    system_retain_entry
    [ -z "$system_location" ] || system_note "A newly created $rb_path was in the way, and is now in $system_location."
    printf '%s\n' "$system_path" >>"$system_record/returned"
    if [ "$(stat -c %d .)" = "$(stat -c %d "$rb_other_parent")" ] && rb_is_same_mount . "$rb_other_parent"; then
        rb_repair_relabeled_copy "$rb_other"
        mv -T -- "$rb_other" "$rb_leaf"
        sync .
    else
        # An interrupted mv would leave a part of the data under one of the two names.
        rb_install_copy "$rb_other"
        find "$rb_leaf" -ignore_readdir_race -exec stat -c %i:%.9W -- {} + >>"$rb_run/copies"
        command sync -f .
        mv -T -- "$rb_other" "$rb_other.copied"
        rm -rf --one-file-system -- "$rb_other.copied"
    fi
    system_note "$system_path has been put back."
}

# Succeeds unless another user can have put the working directory in its place to obtain the data in rb_other.
system_can_receive_data() {
    local owner
    if ! rb_is_replaceable "$PWD" || rb_has_identity . "$system_parent" || rb_is_copy_by_revert .; then return 0; fi
    owner=$(stat -c %u .) || :
    [ "$owner" != 0 ] && [ "$owner" = "$(stat -c %u -- "$rb_other")" ]
}

# The package manager removed its own files before the directory was moved, and has now installed them at system_path.
# Copies them to the moved directory. What the scripts of the package have created, such as an empty database, is left out.
system_add_package_files() (
    local name
    system_is_directory "$rb_leaf" && system_is_directory "$rb_other" || return 0
    # The package may name the directory through a link, such as /opt.
    NAME=/${system_path##*/}/ awk 'start = index($0, ENVIRON["NAME"]) {
            end = start + length(ENVIRON["NAME"])
            print substr($0, 1, end - 1) "\t" substr($0, end)
        }' "$system_record/own" | while IFS=$system_tab read -r system_directory name; do
        # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
        if [ ! "$system_directory" -ef "$system_path" ] || rb_exists "$system_moved/$name"; then continue; fi
        # An RPM need not list the directories of its files.
        while [ "$name" != "${name%/*}" ] && ! rb_exists "$system_moved/${name%/*}"; do
            name=${name%/*}
        done
        if ! rb_enter_recorded_parent "$system_path/$name" || ! rb_exists "$rb_leaf"; then continue; fi
        rb_keep_parent_open
        rb_enter_recorded_parent "$system_moved/$name" || rb_fail_because_replaced "$rb_parent"
        rb_install_copy "$rb_other"
    done
)
