# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Loads and unloads kernel modules. `modprobe -r` is not the undo of `modprobe`, because it also removes dependencies
# that were loaded before. The state therefore covers each dependency.

# Prints the names under /sys/module. After a kernel upgrade, modprobe may no longer know a module that is loaded.
system_module_resolve() {
    { modprobe --resolve-alias "$system_opt_name" 2>/dev/null || echo "$system_opt_name"; } | tr - _
}

# Prints nothing for an unknown module.
system_module_show_dependencies() {
    modprobe --ignore-install --show-depends "$system_opt_name" 2>/dev/null || :
}

# Prints "name parameter=value..." for each of the loaded modules, with the dependencies first.
system_module_read() {
    local name
    {
        system_module_show_dependencies | sed -n 's,^insmod [^ ]*/\([^ /]*\)\.ko.*,\1,p' | tr - _
        system_module_resolve
    } | awk '!seen[$0]++' | while read -r name; do
        [ -e "/sys/module/$name/initstate" ] || continue
        {
            echo "$name"
            # Some parameters cannot be read, or print a text such as "(null)" that they would not accept.
            grep -rsx -m 1 '[[:alnum:]_,.:/-]\{1,\}' "/sys/module/$name/parameters" | sed 's,^[^:]*/\([^:]*\):,\1=,' | sort
        } | paste -s -d ' '
    done
}

system_module_write() { # state
    local name text
    for name in $(system_module_read | cut -d ' ' -f 1 | tac); do
        printf '%s\n' "$1" | cut -d ' ' -f 1 | grep -qxF -e "$name" || system_call rmmod "$name" ||
            system_note "The module $name stays loaded, because it is in use or cannot be unloaded."
    done
    printf '%s\n' "$1" | while read -r name text; do
        # shellcheck disable=SC2086 # split into parameters on purpose
        [ -z "$name" ] || [ -e "/sys/module/$name/initstate" ] ||
            system_call modprobe --ignore-install "$name" $text || exit 1
    done
}

system_module_is_built_in() {
    system_module_show_dependencies | tr - _ | grep -qxF "builtin $(system_module_resolve | head -n 1)"
}

system_module_print_presence() {
    if [ -e "/sys/module/$(system_module_resolve | head -n 1)/initstate" ] || system_module_is_built_in; then
        echo present
    else
        echo absent
    fi
}

system_module_print_pattern() { # directory
    local directory="$1" name
    name=$(echo "$system_opt_name" | sed 's/[-_]/[-_]/g')
    if [ "$directory" = modprobe.d ]; then echo "^options[[:blank:]]+${name}[[:blank:]]"; else echo "^ *$name *([#;].*)?\$"; fi
}

# Debian links modules-load.d/modules.conf to /etc/modules. A missing directory has no matches.
system_module_search() { # directory grep-option
    find -L "/etc/$1" -maxdepth 1 -type f -name '*.conf' -exec grep -E "$2" "$(system_module_print_pattern "$1")" {} + 2>/dev/null || :
}

# shellcheck disable=SC2046,SC2086 # split into parameters on purpose
system_module_compare_files() {
    local directory="$1" state text
    case $system_opt_persistent/$directory in
        disabled/*) ;;
        */modprobe.d)
            text=
            [ "$system_opt_persistent" = absent ] || text=$system_opt_params
            system_print_difference "parameters at boot" \
                "$(system_print_sorted_list $(system_module_search "$directory" -h | awk '{ sub(/[ \t][#;].*/, ""); $1 = $2 = ""; print }'))" \
                "$(system_print_sorted_list $text)"
            ;;
        *)
            if [ -n "$(system_module_search "$directory" -l)" ]; then state=present; else state=absent; fi
            system_print_difference "at boot" "$state" "$system_opt_persistent"
            ;;
    esac
}

system_module_plan() {
    local current
    system_require_program modprobe kmod
    current=$(system_module_print_presence)
    case $current/$system_opt_state in
        absent/present)
            [ -n "$(system_module_show_dependencies)" ] ||
                rb_refuse "the kernel $(uname -r) has no module $system_opt_name. Correct the name, or install the module"
            ;;
        present/absent) ! system_module_is_built_in || rb_refuse "$system_opt_name is built into the kernel. Remove the step" ;;
    esac
    system_print_difference "running kernel" "$current" "$system_opt_state"
    system_module_compare_files modules-load.d
    system_module_compare_files modprobe.d
}

# shellcheck disable=SC2086 # split into parameters on purpose
system_module_apply() {
    local scope='' item
    if [ "$system_opt_persistent" != disabled ]; then
        scope=$(for item in modules-load.d modprobe.d; do
            printf '%s\n' "/etc/$item" "/etc/$item/$system_opt_name.conf"
            system_module_search "$item" -l
        done | xargs -d '\n' readlink -m | tee "$system_record/own" | sed 's/^/content 0 /')
    fi
    system_begin_change "$scope"
    case $(system_module_print_presence)/$system_opt_state in
        absent/present) system_change_setting system_call modprobe "$system_opt_name" $system_opt_params ;;
        present/absent) system_change_setting system_call modprobe -r "$system_opt_name" ;;
        *) system_record_setting after ;;
    esac
    [ "$(system_module_print_presence)" = "$system_opt_state" ] ||
        rb_fail "modprobe had no effect on $system_opt_name. Look for an \`install\` or \`remove\` line in /etc/modprobe.d"
    system_module_save modules-load.d "$system_opt_name"
    system_module_save modprobe.d "$(for item in $system_opt_params; do echo "options $system_opt_name $item"; done)"
}

system_module_save() {
    local directory="$1" lines="$2" file
    [ -n "$(system_module_compare_files "$directory")" ] || return 0
    system_module_search "$directory" -l | while IFS= read -r file; do
        system_edit_file "$file" sed -E "/$(system_module_print_pattern "$directory")/s/^/#/"
    done
    [ "$system_opt_persistent" = present ] && [ -n "$lines" ] || return 0
    [ -d "/etc/$directory" ] || (rb_require_parent "/etc/$directory" && rb_make_directory "$rb_leaf" -m 755)
    system_edit_file "/etc/$directory/$system_opt_name.conf" env TEXT="$lines" awk '{ print } END { print ENVIRON["TEXT"] }'
}

system_module_undo() {
    system_restore_setting
}
