# Undoes a change of attributes. Later changes by others stay, but a temporary owner keeps no access, and a modified
# executable does not get its privileges back.
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_plain_mode rb_program rb_text rb_wanted_gid rb_wanted_mode rb_wanted_uid rb_was_given_away rb_was_written

# Names the attributes in rb_version.
# Reads: rb_path, rb_version
# Sets: nothing
rb_note_later_attributes() { # consequence
    local later_mode later_uid later_gid
    IFS=: read -r later_mode later_uid later_gid _ <<END
$rb_version
END
    rb_send_message note "$rb_path was given mode $later_mode and owner $later_uid:$later_gid after this run had changed it. $1"
}

# Reads: rb_extra, rb_held, rb_holding, rb_leaf, rb_left_version, rb_parent, rb_path, rb_progress, rb_record
# Sets: rb_held, rb_holding, rb_staging_prefix
rb_undo_attributes() { # mode uid gid touch|keep accessed modified identity [old-label new-label]
    if rb_exists "$rb_leaf"; then
        rb_with_pinned_entry rb_undo_pinned_attributes "$@"
    else
        rb_send_message note "$rb_path was moved or removed after this run had changed it, so its owner and mode were not restored."
    fi
}

# Reads: rb_extra, rb_held, rb_holding, rb_leaf, rb_left_version, rb_parent, rb_path, rb_pinned, rb_progress, rb_record
# Sets: rb_held, rb_holding, rb_staging_prefix
rb_undo_pinned_attributes() { # mode uid gid touch|keep accessed modified identity [old-label new-label]
    local uid="$2" gid="$3" times="$4" accessed="$5" modified="$6" identity="$7"
    rb_read_version "$rb_pinned"
    if ! rb_is_entry_or_its_copy "$identity" && ! rb_is_restored_entry "$uid"; then
        rb_send_message note "$rb_path was replaced after this run had changed it, so its owner and mode were left as they are."
        return 0
    fi
    rb_read_attributes "$rb_pinned"
    rb_wanted_mode=$1 rb_wanted_uid=$uid rb_wanted_gid=$gid rb_was_given_away='' rb_was_written=
    if [ "$rb_progress" = 'done' ]; then
        rb_respect_later_changes "$@"
    elif [ "$rb_old_uid" != "$uid" ] && ! rb_is_trusted_user "$rb_old_uid"; then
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
    [ $# != 9 ] || rb_undo_label "$8" "$9"
    if [ -n "$rb_was_given_away" ] && ! rb_is_link "$rb_pinned"; then rb_restore_acl; fi
    if [ "${#rb_extra}" = 64 ]; then rb_restore_privileges "$uid" "$gid"; fi
    [ -z "$rb_was_given_away" ] || rb_note_work_of_temporary_owner
    if [ "$times" = touch ] && [ -z "$rb_was_written" ] && [ "$rb_old_accessed $rb_old_modified" != "$accessed $modified" ]; then
        touch -c -a -d "@$accessed" -- "$rb_pinned"
        touch -c -m -d "@$modified" -- "$rb_pinned"
    fi
    rb_sync_attributes
}

# Succeeds if the pinned entry has the given identity, or is a copy with which this rollback has replaced that program.
rb_is_entry_or_its_copy() {
    local identity="$1" item
    if rb_has_identity "$rb_pinned" "$identity"; then return 0; fi
    [ -f "$rb_run/copied-programs" ] || return 1
    while read -r item rb_text; do
        [ "$item" != "${identity%%:*}" ] || identity=$rb_text
    done <"$rb_run/copied-programs"
    rb_matches_identity "$identity"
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
rb_respect_later_changes() {
    local mode="$1" uid="$2" gid="$3" left_mode left_uid left_gid left_content
    IFS=: read -r left_mode left_uid left_gid left_content <<END
$rb_left_version
END
    [ -z "$left_content" ] || [ "$left_content" = "$rb_old_size:$rb_old_modified" ] || rb_was_written=yes
    [ "$left_uid" = "$uid" ] || rb_is_trusted_user "$left_uid" || rb_was_given_away=yes
    case $rb_old_uid in "$uid" | "$left_uid") ;; *) rb_wanted_uid=$rb_old_uid ;; esac
    case $rb_old_gid in "$gid" | "$left_gid") ;; *) rb_wanted_gid=$rb_old_gid ;; esac
    # An interrupted undo may have changed the owner, which clears the setuid and setgid bits.
    case $((0$rb_old_mode | 06000)) in $((0$mode | 06000)) | $((0$left_mode | 06000))) ;; *) rb_wanted_mode=$rb_old_mode ;; esac
    [ "$rb_wanted_mode $rb_wanted_uid $rb_wanted_gid" != "$mode $uid $gid" ] || return 0
    if [ -n "$rb_was_given_away" ] && [ "$rb_wanted_uid" = "$uid" ]; then
        rb_wanted_mode=$mode rb_wanted_gid=$gid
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
rb_restore_privileges() {
    local uid="$1" gid="$2" is_privileged='' error
    if [ "$((0$rb_wanted_mode))" != "$((0$rb_plain_mode))" ] ||
        { [ -x "$rb_pinned" ] && [ -n "$(getcap "$rb_record.attributes" 2>/dev/null)" ]; }; then is_privileged=yes; fi
    rb_program=$rb_pinned
    # Whoever could write to the file may still have it open, and could change it after the comparison.
    if [ -n "$is_privileged" ] && [ "$rb_old_links" = 1 ] && { [ -n "$rb_was_given_away" ] || [ $((0$rb_old_mode & 022)) != 0 ]; }; then
        rb_stage_copy_of_program
    fi
    rb_compute_sha256 "$rb_program"
    [ "$rb_sum" = "$rb_extra" ] || rb_was_written=yes
    if [ "$rb_sum $rb_wanted_uid $rb_wanted_gid" != "$rb_extra $uid $gid" ]; then
        [ -z "$is_privileged" ] ||
            rb_send_message note "$rb_path was changed by others during this run, so its setuid bit, setgid bit or capabilities were not restored."
        return 0
    fi
    # The label is an extended attribute too, and must stay as it is now.
    [ ! -f "$rb_record.attributes" ] || rb_copy_label "$rb_pinned" "$rb_record.attributes"
    # What the kernel rejected, as on a read-only file system, needs no undo, and the undo would be rejected too.
    if [ "$rb_program" = "$rb_pinned" ] && [ -f "$rb_record.attributes" ] && { [ -w "$rb_pinned" ] || [ "$rb_progress" = 'done' ]; } &&
        ! error=$(rb_copy_attributes to "$rb_record.attributes" xattr 2>&1); then
        # cp opens the file for writing, which fails while a program runs from the file. A copy can take its place.
        [ "$rb_old_links" = 1 ] || rb_fail "cannot restore the capabilities of $rb_path: $error"
        rb_stage_copy_of_program
    fi
    [ "$((0$rb_wanted_mode))" = "$((0$rb_plain_mode))" ] || chmod -- "00$rb_wanted_mode" "$rb_program"
    [ "$rb_program" != "$rb_pinned" ] || return 0
    [ ! -f "$rb_record.attributes" ] || cp --attributes-only --preserve=xattr -T -- "$rb_record.attributes" "$rb_program"
    sync "$rb_program"
    # A full disk must not stop the undo. Without this line, the undo of an earlier step only leaves a note.
    rb_read_identity "$rb_program"
    { printf '%s %s\n' "$(rb_stat_entry %i "$rb_pinned")" "$rb_identity" >>"$rb_run/copied-programs"; } 2>/dev/null || :
    rb_rename "$rb_program" "$rb_leaf"
    sync .
    rb_open_entry || rb_fail_because_replaced "$rb_path"
}

rb_stage_copy_of_program() {
    rb_delete_holding
    rb_create_holding
    rb_program=$rb_held/new
    cp -L --preserve=all ${rb_no_label:+"$rb_no_label"} -T -- "$rb_pinned" "$rb_program"
    rb_copy_label "$rb_pinned" "$rb_program"
}
