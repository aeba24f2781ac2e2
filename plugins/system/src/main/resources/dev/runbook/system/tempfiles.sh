# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Creates a private file or directory. An existing path is never adopted, because another user may have prepared it.

system_tempfile_plan() {
    rb_require_parent "$system_opt_name"
    ! rb_exists "$rb_leaf" || { system_has_begun && rb_is_private "$rb_leaf"; } ||
        rb_refuse "$rb_path already exists. Use another name"
    echo "only the owner has access"
}

system_tempfile_apply() {
    local path
    rb_require_parent "$system_opt_name"
    path=$rb_path
    printf '%s\n' "$path" >"$system_record/own"
    system_begin_change "content 0 $path"
    rb_enter_recorded_parent "$path" || rb_fail_because_replaced "$path"
    # An interrupted attempt may have created the path.
    if [ -e "$system_record/2" ] && rb_exists "$rb_leaf" && rb_is_private "$rb_leaf"; then return 0; fi
    if [ "$system_opt_state" = directory ]; then
        rb_make_directory "$rb_leaf" -m 700
    else
        (umask 077 && dd if=/dev/null of="$rb_leaf" conv=excl status=none)
        rb_label_staged_path "$rb_leaf"
    fi
}

system_tempfile_undo() {
    system_revert_snapshots
}
