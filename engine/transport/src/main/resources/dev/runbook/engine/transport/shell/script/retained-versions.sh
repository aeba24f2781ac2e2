# Retains the files that an undo removes or overwrites once a command has run. Such a file may be the only copy of the
# command's output, or the only backup of data that the command has destroyed.
#
# The version of PATH that the undo of step N finds is stored as retained/step-N/PATH in the run's directory. Only files
# and links are stored there, so every directory on the way is private. A run with that directory never expires.
# Globals: rb_retained

# Retains a file or link, as a hard link if possible. Returns 1 if the run's directory has no room for it.
rb_retain_version() ( # file physical-path
    rb_is_file_or_link "$1" || return 1
    rb_choose_version_path "$2"
    [ -d "${rb_retained%/*}" ] || mkdir -p -- "${rb_retained%/*}" 2>/dev/null || return 1
    ln -P -T -- "$1" "$rb_retained" 2>/dev/null || rb_copy_version "$1" || return 1
    sync "${rb_retained%/*}"
)

rb_is_file_or_link() { # path
    [ -L "$1" ] || [ -f "$1" ]
}

# Sets rb_retained to an unused name. A step that is undone again, as after a retry, gets the directory step-N.2.
rb_choose_version_path() { # physical-path
    local count=1 step_directory
    step_directory=$rb_run/retained/step-$((rb_number % 1000000000000 / 100000 + 1))
    rb_retained=$step_directory$1
    until rb_is_unused_version_path "$rb_retained"; do
        count=$((count + 1))
        rb_retained=$step_directory.$count$1
    done
}

# The path must not lead through a link that was retained earlier.
rb_is_unused_version_path() { # path
    local path="$1"
    ! rb_exists "$path" || return 1
    while [ "$path" != "$rb_run/retained" ]; do
        ! rb_is_file_or_link "$path" || return 1
        path=${path%/*}
    done
}

# Copies a file to rb_retained. Another user may replace the file with a directory at any moment.
rb_copy_version() { # file
    local copy
    copy=$rb_run/retained.part
    if rm -rf --one-file-system -- "$copy" && rb_fits_in_run_directory "$1" && cp -a -T -- "$1" "$copy" &&
        { [ -L "$copy" ] || { [ -f "$copy" ] && sync "$copy"; }; } && rb_rename "$copy" "$rb_retained"; then
        return 0
    fi 2>/dev/null
    rm -rf --one-file-system -- "$copy"
    return 1
}

# The text is the same for all files, so that a report can print it once.
rb_note_retained_versions() {
    rb_send_message note "The files that were removed or overwritten are retained in $rb_run/retained"
}
