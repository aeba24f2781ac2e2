# Stages an EncryptionConfiguration.

# Writes a file into a directory of the run. The file appears only when it is complete, so a repeated call keeps it.
rb_stage_secret_file() { # path content mode owner
    rb_require_run_path "$1"
    rb_require_private_parent "$1"
    shift
    set -- "$rb_leaf" "$@"
    if rb_exists "$1"; then rb_exit_already_done; fi
    rm -f -- "$1.part"
    printf '%s' "$2" >"$1.part"
    chown "$4" "$1.part"
    chmod "$3" "$1.part"
    sync "$1.part"
    rb_rename "$1.part" "$1"
    sync .
}
