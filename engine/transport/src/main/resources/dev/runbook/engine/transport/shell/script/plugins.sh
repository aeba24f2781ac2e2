# Loads the shell scripts of plugins, and provides functions that only plugins use.
# Globals: rb_load_error rb_pinned rb_record

# Defines the functions of a script. A syntax error ends the shell that evaluates it, so a subshell tries the script first.
rb_load_script() { # number text
    rb_load_error=$({ (eval "$2" && printf loaded); } 2>&1 3<&- 4>&- 9>&-)
    if [ "$rb_load_error" = loaded ]; then
        eval "$2"
        rb_load_error=
    else
        rb_load_error="cannot be loaded: ${rb_load_error:-the script must contain only function definitions}"
    fi
    eval "rb_script_error_$1=\$rb_load_error"
}

# If a script has not provided a function, defines a replacement that reports the reason.
rb_require_function() { # number script-name function
    eval "rb_load_error=\$rb_script_error_$1"
    if [ -z "$rb_load_error" ] && [ "$(command -v "$3")" = "$3" ]; then return 0; fi
    rb_load_error="the plugin script $2 ${rb_load_error:-does not define the function $3}"
    eval "rb_function_error_$3=\$rb_load_error"
    command eval "$3() { rb_report_missing_function \"\$rb_function_error_$3\"; }"
}

# Refuses the action or query. During a wait, reports a permanent failure of the probe instead.
rb_report_missing_function() { # message
    [ -n "${rb_wait_start:-}" ] || rb_refuse "$1"
    printf '%s' "$1"
    return 2
}

# Moves a path that an undo action must remove, but that may hold the only copy of data. Prints the new location.
rb_retain_path() { # path
    (
        rb_record=$rb_run/path-0
        rb_enter_parent "$1" || rb_fail "cannot enter the parent directory of $1"
        if rb_contains_mount "$rb_path"; then rb_fail "cannot remove $rb_path, because a file system is mounted on $rb_item"; fi
        rb_displace_path move >&2 4>/dev/null
        printf '%s\n' "$rb_displaced"
    )
}

# Gives a file that the run has created, and has now written again, the time in its record. Otherwise, the undo would take
# the file for somebody else's version (see rb_undo_installation).
rb_restore_recorded_time() ( # path
    local physical_path version
    set +f
    rb_enter_parent "$1" || exit 0
    physical_path=$rb_path
    for rb_record in "$rb_run"/path-*[0-9]; do
        if rb_read_path_record && [ "$rb_path" = "$physical_path" ] && [ "${rb_details%% *}" = created ]; then
            version=${rb_details#* }
            version=${version%% *}
            touch -h -d "@${version##*:}" -- "$rb_leaf"
        fi
    done
)

# Declares that an undo action leaves the only copy of data in a working directory of the run. The run then stays until a
# cleanup names it (see rb_holds_moved_data). An empty file needs no free block.
rb_declare_retained_data() {
    : >"$rb_run/path-0.displaced-in-place"
    sync "$rb_run"
}

# Replaces the entry that rb_enter_parent has reached with a copy of a private file or link, in one rename.
rb_install_copy() { # source
    (rb_replace_with_copy "$1") || rb_fail "cannot replace $rb_path"
}

# Fails if the file system would keep an undo action from putting a copy back with rb_install_copy.
rb_require_installable_copy() ( # source
    local error=''
    rb_record=$rb_run/path-0.copy
    (rb_undo_recorded_change)
    # Where no directory can be created, as in /proc, a program cannot replace the file either.
    if rb_try_to_create_holding 2>/dev/null; then
        [ -z "$rb_exposed_access" ] || rb_fail_without_private_directory "$rb_exposed_access"
        if [ -L "$1" ] || error=$(cp -a --attributes-only -T -- "$1" "$rb_held/new" 2>&1); then error=; fi
    fi
    (rb_undo_recorded_change)
    [ -z "$error" ] ||
        rb_fail "a rollback could not restore the owner and mode of $rb_path on that file system: ${error##*: }." \
            "Run the step as the owner of the file"
)

rb_replace_with_copy() { # source
    rb_record=$rb_run/path-0.copy
    (rb_undo_recorded_change) && rb_create_holding && cp -a -T -- "$1" "$rb_held/new" &&
        rb_copy_label "$1" "$rb_held/new" && rb_repair_relabeled_copy "$rb_held/new" &&
        { [ -L "$1" ] || [ ! -f "$1" ] || sync "$rb_held/new"; } &&
        rb_replace_path_with "$rb_held/new" rb_rename && sync . && rb_delete_record
}

# Declares that the run has the earlier content of a file, so that runs that leave the file alone do not push out the run.
rb_record_original() { # physical-path
    printf '%s\000' modified "$1" >>"$rb_run/originals"
}

rb_note() { # message
    rb_send_message note "$*"
}

# Prints one finding of the check of a revert. See RevertAction.java.
rb_report_revert() { # type key [text [text]]
    printf '%s\000' "$1" "$2" "${3-}" "${4-}"
}

# Reports how a file will change, unless a version is private, binary or large. A missing file is an empty text.
rb_report_revert_diff() ( # physical-path retained-copy
    local path="$1" copy="$2" item
    rb_pinned=/dev/null
    if rb_enter_recorded_parent "$path" && rb_exists "$rb_leaf"; then rb_open_entry && rb_is_public_text "$rb_pinned" || return 0; fi
    if rb_exists "$copy"; then [ ! -L "$copy" ] && rb_is_public_text "$copy" || return 0; else copy=/dev/null; fi
    printf '%s\000' diff "$path"
    for item in "$rb_pinned" "$copy"; do
        head -c 65536 -- "$item" | tr -d '\000'
        printf '\000'
    done
)

rb_is_public_text() { # file
    [ -n "$(find -H "$1" -maxdepth 0 -type f -perm -004 -size -65537c)" ] && { [ ! -s "$1" ] || grep -qI '' -- "$1"; }
}

# Succeeds if a revert has put a path back as a copy, which has another identity than the records name.
rb_is_copy_by_revert() { # path
    rb_read_identity "$1" && (set +f && grep -qsxF -e "$rb_identity" "$rb_root"/runs/*/copies)
}
