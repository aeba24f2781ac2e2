# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Records and restores a state that is not a file, such as a mount. A kind of change with such a state has two more
# functions: system_KIND_read prints the state, and system_KIND_write returns to a state that was printed earlier.
# Globals: system_differences

system_has_setting() {
    command -v "system_${system_kind}_read" >/dev/null
}

system_record_setting() { # before|after
    system_has_setting || return 0
    "system_${system_kind}_read" >"$system_snapshot/setting-$1.part"
    system_commit_file "$system_snapshot/setting-$1"
}

# Ends the action if the host needs no change. Otherwise, begins a snapshot. The default scope has no files to save.
system_begin_change() { # [scope]
    system_differences=$("system_${system_kind}_plan")
    system_exit_if_unchanged "$system_differences"
    system_begin_snapshot "${1:-attributes 0 /dev/null}"
    system_record_setting before
}

# A function that fails may have done a part of its work, so the state is recorded in both cases.
system_change_setting() { # function argument...
    local code=0
    "$@" >&2 || code=$?
    system_record_setting after
    [ "$code" = 0 ] || rb_fail "the command that changes $(system_name_setting) exited with status $code"
}

# Runs a program within the time limit of the step, and returns its exit status.
system_call() { # program argument...
    cd / || return 1
    rb_try_with_timeout "$system_opt_timeout" "$@"
    return "$rb_code"
}

system_name_setting() {
    case $system_kind in
        hostname) echo "the host name" ;;
        selection) echo "the selection of $system_opt_name" ;;
        *) printf '%s\n' "the $system_kind $system_opt_name" ;;
    esac
}

system_restore_setting() {
    local snapshot number wanted current
    system_revert_snapshots
    for number in $(system_list_snapshots); do
        snapshot=$system_record/$number
        [ -e "$snapshot/setting-before" ] || continue
        wanted=$(cat "$snapshot/setting-before")
        current=$("system_${system_kind}_read")
        if [ "$current" = "$wanted" ]; then
            :
        elif [ -e "$snapshot/setting-after" ] && [ "$current" != "$(cat "$snapshot/setting-after")" ]; then
            system_note "The state of $(system_name_setting) was changed after the step, and the rollback left it that way."
        else
            # The next attempt must not take the partial work of this attempt for somebody else's change.
            rm -f -- "$snapshot/setting-after"
            "system_${system_kind}_write" "$wanted" >&2 ||
                rb_fail "cannot restore $(system_name_setting). Remove the cause, and then continue the rollback"
            current=$("system_${system_kind}_read")
            [ "$current" = "$wanted" ] ||
                system_note "The state of $(system_name_setting) is now \"$current\", and was \"$wanted\" before the step."
        fi
        rm -- "$snapshot/setting-before"
    done
}

system_check_setting() {
    local after name
    after=$system_record/$(system_list_snapshots | cut -d ' ' -f 1)/setting-after
    [ -e "$after" ] || return 0
    name=$(system_name_setting)
    [ "$("system_${system_kind}_read")" = "$(cat "$after")" ] || rb_report_revert changed "$name" "$name was changed"
    rb_report_revert covers "$name"
    # What a mount point shows now says nothing about the paths that the earlier actions have changed there.
    if [ "$system_kind" = mount ] && { [ ! -s "$after" ] || [ ! -s "$system_record/1/setting-before" ]; }; then
        system_mount_find_target
        rb_report_revert covers-tree "$system_target"
    fi
}

system_require_program() { # program package
    rb_has_command "$1" || rb_refuse "$1 is not installed. Install the package $2 in an earlier step"
}

system_hostname_read() {
    uname -n
}

system_hostname_write() { # name
    if rb_has_command hostname; then hostname -- "$1"; else printf '%s\n' "$1" >/proc/sys/kernel/hostname; fi
}

system_hostname_plan() {
    system_print_difference "running kernel" "$(system_hostname_read)" "$system_opt_name"
}

system_hostname_apply() {
    system_begin_change ''
    system_change_setting system_hostname_write "$system_opt_name"
}

system_hostname_undo() {
    system_restore_setting
}

# dpkg warns about an unknown package, and then prints nothing.
system_selection_read() {
    local text
    text=$(dpkg --get-selections -- "$system_opt_name" 2>/dev/null) || rb_refuse "dpkg cannot read its database"
    printf '%s\n' "$text" | awk '{ print $2 }'
}

system_selection_write() { # selection
    printf '%s %s\n' "$system_opt_name" "$1" | dpkg --set-selections
}

system_selection_plan() {
    local current
    rb_has_command dpkg || rb_refuse "this host does not use dpkg. Limit the step to other hosts with \`when\`"
    current=$(system_selection_read)
    case $current in
        '' | unknown) rb_refuse "dpkg does not know the package $system_opt_name. Install it in an earlier step" ;;
        *[!a-z]*) rb_refuse "$system_opt_name is installed for several architectures. Write the name as NAME:ARCHITECTURE" ;;
    esac
    system_print_difference selection "$current" "$system_opt_state"
}

system_selection_apply() {
    system_begin_change ''
    system_change_setting system_selection_write "$system_opt_state"
}

system_selection_undo() {
    system_restore_setting
}
