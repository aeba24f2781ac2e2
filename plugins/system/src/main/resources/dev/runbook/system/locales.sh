# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Generates locales with Debian's locale-gen. That program also drops the locales that /etc/locale.gen does not list, so
# the undo restores the archive instead of generating it again.

# `locale -a` prints en_US.UTF-8 as en_US.utf8.
system_locale_normalize() {
    tr '[:upper:]' '[:lower:]' | tr -d -
}

# Prints the line for /etc/locale.gen.
system_locale_find_entry() { # name
    cat /usr/share/i18n/SUPPORTED /usr/local/share/i18n/SUPPORTED /etc/locale.gen 2>/dev/null |
        awk -v name="$1" '{ sub(/^#/, "") } NF == 2 && $1 == name && !found++ { print $1, $2 }'
}

system_locale_plan() {
    local name current
    [ -f /etc/locale.gen ] || rb_refuse "/etc/locale.gen does not exist. Install the package locales in an earlier step"
    for name in $system_opt_name; do
        current=absent
        if locale -a | system_locale_normalize | grep -qxF "$(echo "$name" | system_locale_normalize)"; then
            current=present
        fi
        [ "$current" = present ] || [ -n "$(system_locale_find_entry "$name")" ] ||
            rb_refuse "this host has no definition of the locale $name. Use a name from /usr/share/i18n/SUPPORTED"
        system_print_difference "$name" "$current" "$system_opt_state"
    done
}

system_locale_filter() { # name
    awk -v name="$1" -v entry="$(system_locale_find_entry "$1")" -v state="$system_opt_state" '
        { line = $0; sub(/^#/, "") }
        NF == 2 && $1 == name { print (state == "present" ? "" : "# ") $1, $2; found = 1; next }
        { print line }
        END { if (!found && state == "present" && entry != "") print entry }'
}

system_locale_apply() {
    local locale differences
    readlink -m /etc/locale.gen /usr/lib/locale/locale-archive >"$system_record/own"
    system_begin_change "$(sed 's/^/content 0 /' "$system_record/own")"
    for locale in $system_opt_name; do system_edit_file /etc/locale.gen system_locale_filter "$locale"; done
    system_run locale-gen
    differences=$(system_locale_plan)
    [ -z "$differences" ] ||
        rb_fail "locale-gen did not change ${differences%%:*}. Check whether a package such as locales-all provides the locales"
}

system_locale_undo() {
    system_revert_snapshots
}
