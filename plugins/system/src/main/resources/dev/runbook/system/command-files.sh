# shellcheck shell=sh disable=SC2154,SC2034 # variables are shared with the engine and the other files of this script
# Saves and restores the files under `changes` of a command. A command may replace a symbolic link or write through it,
# so a record has the entry "target", and for a link also the entry "link". An entry is a directory with these files:
#   path      a link to the path, which is physical unless its directory was missing
#   parent    the attributes of that directory
#   original  a copy of the file or link, if there was one
#   identity  the identity and the owner of the original
#   left      the version that the command left
# Globals: rb_version system_entry system_path system_record

system_save_command_file() {
    local path="$1" record="$2"
    system_record=$rb_run/$record
    [ ! -d "$system_record" ] || return 0
    rm -rf -- "$system_record.part"
    mkdir -- "$system_record.part"
    if rb_enter_parent "$path" && [ -L "$rb_leaf" ]; then system_save_command_entry "$system_record.part/link"; fi
    if rb_enter_target "$path"; then
        [ ! -e "$rb_leaf" ] || [ -f "$rb_leaf" ] || rb_refuse "$path is not a regular file. Under \`changes\`, list the files of a directory"
        system_save_command_entry "$system_record.part/target"
    else
        mkdir -- "$system_record.part/target"
        ln -s -T -- "$rb_path$rb_unwalked" "$system_record.part/target/path"
        sync "$system_record.part/target"
    fi
    : >"$system_record.part/saved"
    sync "$system_record.part"
    mv -T -- "$system_record.part" "$system_record"
    sync "$rb_run"
}

system_save_command_entry() { # entry
    mkdir -- "$1"
    ln -s -T -- "$rb_path" "$1/path"
    stat -c 'd %a %u %g %i' . >"$1/parent"
    if rb_exists "$rb_leaf"; then
        cp -a -T -- "$rb_leaf" "$1/original"
        if [ ! -L "$1/original" ]; then
            [ -f "$1/original" ] || rb_fail "another process has just replaced $rb_path"
            system_print_file_identity "$rb_leaf" >"$1/identity"
            sync "$1/original" "$1/identity"
        fi
        rb_require_installable_copy "$1/original"
    fi
    sync "$1/parent" "$1"
}

system_print_file_identity() { # path
    rb_read_identity "$1" && echo "$rb_identity $(rb_stat_entry %u "$1")"
}

# Returns 1 if the directory of the entry is missing.
system_enter_command_entry() { # entry
    system_path=$(readlink -- "$1/path")
    if [ -f "$1/parent" ]; then system_enter_parent "$system_path" "$(cat "$1/parent")"; else rb_enter_parent "$system_path"; fi
}

# Records what the command has left, before later steps change the file. A failed command has no later steps, so its
# undo can still do this. A change after the command's exit status was stored is somebody else's.
system_record_command_file() {
    local record="$1" end
    end=$({
        find "$rb_run/$record/saved" -printf '%T@ 0 %p\n'
        find "$rb_run" -maxdepth 1 -name 'program-*.status' -printf '%T@ %f %p\n'
    } | awk '{ gsub(/[^0-9]/, "", $2) } $2 % 1e13 < 1e12' | sort -n | tail -n 1 | cut -d ' ' -f 3-)
    for system_entry in "$rb_run/$record/link" "$rb_run/$record/target"; do
        if [ ! -d "$system_entry" ] || [ -s "$system_entry/left" ]; then continue; fi
        rb_version=absent
        if system_enter_command_entry "$system_entry"; then
            rb_read_version "$rb_leaf"
            [ "$rb_version" = absent ] || [ -z "$(find "$rb_leaf" -maxdepth 0 -cnewer "$end")" ] || rb_version=unknown
            # Few programs sync what they write. The file itself may be one that cannot be synced, as in /proc.
            [ ! -r . ] || command sync -f .
        fi
        echo "$rb_version" >"$system_entry/left"
        sync "$system_entry/left"
        if rb_exists "$system_entry/original" && ! system_matches_copy "$system_entry/original"; then rb_record_original "$system_path"; fi
    done
}

# Only the records of the current step lack the version.
system_record_command_files() {
    local item
    set +f
    for item in "$rb_run"/system-command-file-*[0-9]; do
        [ ! -d "$item" ] || [ -s "$item/target/left" ] || system_record_command_file "${item##*/}"
    done
}

system_restore_command_file() { # record
    system_record=$rb_run/$1
    [ -d "$system_record" ] || rb_exit_already_done
    system_record_command_file "$1"
    for system_entry in "$system_record/link" "$system_record/target"; do
        [ ! -d "$system_entry" ] || system_restore_command_entry "$system_entry"
    done
    [ ! -s "$system_record/notes" ] || rb_note "$(paste -s -d ' ' "$system_record/notes")"
    mv -T -- "$system_record" "$system_record.part"
    rm -r -- "$system_record.part"
}

system_restore_command_entry() {
    local entry="$1"
    if ! system_enter_command_entry "$entry"; then
        ! rb_exists "$entry/original" || rb_fail "cannot restore $system_path, because its directory no longer exists. Create the directory"
        return 0
    fi
    rb_read_version "$rb_leaf"
    if system_is_directory "$rb_leaf"; then
        system_move_away
    elif system_matches_copy "$entry/original"; then
        :
    elif [ "$rb_version" = "$(cat "$entry/left")" ]; then
        system_retain_command_version "$entry"
    else
        if [ -f "$rb_leaf" ] && [ ! -L "$rb_leaf" ]; then
            system_retain_copy
        elif rb_exists "$rb_leaf"; then
            system_move_away
        elif rb_exists "$entry/original"; then
            system_note "$rb_path was removed after the step, and has been restored."
        fi
    fi
    if ! rb_exists "$entry/original"; then
        rm -f -- "$rb_leaf"
        sync .
    elif [ ! -f "$entry/identity" ] || [ ! -f "$rb_leaf" ] || ! rb_with_pinned_entry system_write_in_place "$entry"; then
        rb_install_copy "$entry/original"
    fi
}

# The file may be the only copy of what the command has produced. If the original is written in place, it would also
# overwrite a hard link.
system_retain_command_version() { # entry
    local version
    rb_is_file_or_link "$rb_leaf" || return 0
    if [ -f "$1/identity" ] && [ ! -L "$rb_leaf" ]; then
        system_copy_file "$system_record/edited"
        version=$system_record/edited
    else
        version=$rb_leaf
    fi
    if rb_retain_version "$version" "$rb_path"; then rb_note_retained_versions; else system_move_away; fi
}

# Writing in place also restores the file's other hard links, and works for a mounted file. Whoever got access from the
# command may still have the file open, and could then read or change the original content.
system_write_in_place() { # entry
    local entry="$1" old_mode old_gid mode gid
    # shellcheck disable=SC2046 # split into fields on purpose
    set -- $(stat -c '%a %g' -- "$entry/original") $(rb_stat_entry '%a %g' "$rb_pinned")
    old_mode=$1 old_gid=$2 mode=$3 gid=$4
    [ $((0$mode & ~0$old_mode & 066)) = 0 ] && { [ "$old_gid" = "$gid" ] || [ $((0$mode & 060)) = 0 ]; } || return 1
    [ "$(system_print_file_identity "$rb_pinned")" = "$(cat "$entry/identity")" ] &&
        cp --preserve=all --no-preserve=links ${rb_no_label:+"$rb_no_label"} -T -- "$entry/original" "$rb_pinned" 2>/dev/null &&
        rb_copy_label "$entry/original" "$rb_pinned" && rb_repair_relabeled_copy "$rb_pinned" && sync "$rb_pinned"
}
