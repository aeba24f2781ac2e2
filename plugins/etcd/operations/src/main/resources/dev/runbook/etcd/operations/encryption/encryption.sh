# Stages an EncryptionConfiguration.

# Writes a file into a directory of the run. The file appears only when it is complete, so a repeated call keeps it.
rb_stage_secret_file() { # path content mode owner
    local path="$1" content="$2" mode="$3" owner="$4" file
    rb_require_run_path "$path"
    rb_require_private_parent "$path"
    file=$rb_leaf
    if rb_exists "$file"; then rb_exit_already_done; fi
    rm -f -- "$file.part"
    printf '%s' "$content" >"$file.part"
    chown "$owner" "$file.part"
    chmod "$mode" "$file.part"
    sync "$file.part"
    rb_rename "$file.part" "$file"
    sync .
}
