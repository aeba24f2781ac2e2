# shellcheck shell=sh disable=SC2154,SC2086,SC2046 # variables are shared; package and unit names contain no spaces
# Installs and removes packages. apt.sh and dnf.sh implement the operations that system_manager calls.
#
# A transaction has one line "package old-version new-version" for each package, with "-" for "not installed".
# Globals: system_item system_opt_use system_package system_path system_pending system_record system_transaction system_units

system_manager() { # operation argument...
    local operation="$1"
    shift
    "system_${system_opt_use}_$operation" "$@"
}

# Exports the variables of a task, such as a proxy. Each line of the option is one assignment.
system_export_environment() {
    local item IFS='
'
    for item in ${system_opt_environment-}; do export "${item?}"; done
}

system_choose_manager() {
    local item
    if [ "$system_opt_use" = auto ]; then
        if [ -s /var/lib/dpkg/status ]; then system_opt_use=apt; else system_opt_use=dnf; fi
        command -v "$system_opt_use" >/dev/null || rb_refuse "this host has neither apt nor dnf. Use a \`command\` step"
    fi
    command -v "$system_opt_use" >/dev/null || rb_refuse "this host has no $system_opt_use. Correct or remove \`use\`"
    item=${system_opt_global_command-}${system_opt_autoremove-}${system_opt_only_upgrade-}${system_opt_fail_on_autoremove-}
    [ "$system_opt_use" = apt ] || [ -z "$item${system_opt_default_release-}" ] ||
        rb_refuse "this step has an option that works only with apt. Use a \`command\` step"
    case $system_opt_use/$system_opt_name in
        dnf/*'>='*) rb_refuse "NAME>=VERSION works only with apt. Write NAME=VERSION, or use \`state: latest\`" ;;
    esac
    system_export_environment
    # With SYSTEMD_OFFLINE, the scripts of a package can enable units, but cannot start, stop or restart them. Unlike
    # policy-rc.d, a variable also covers direct calls of systemctl, and cannot be left behind by a crash.
    export SYSTEMD_OFFLINE=1 NEEDRESTART_SUSPEND=1 DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFOLD=1 APT_LISTCHANGES_FRONTEND=none
}

system_systemctl() { # argument...
    [ ! -d /run/systemd/system ] || SYSTEMD_OFFLINE=0 timeout "$system_opt_timeout" systemctl "$@" 3<&- 4>&- 9>&-
}

# Sets system_pending to the requested packages that may need a change, and system_transaction to the changes.
system_resolve_packages() { # refresh|cached
    local lists="$1" state
    system_pending='' system_transaction=''
    for system_item in $system_opt_name; do
        if system_manager is_installed "$system_item"; then state=present; else state=absent; fi
        [ "$state" = "$system_opt_state" ] || system_pending="$system_pending ${system_item%%>=*}"
    done
    [ -n "$system_pending${system_opt_global_command-}" ] || return 0
    if [ "$lists" = cached ]; then
        system_transaction=$(system_manager resolve)
    else
        system_manager refresh
        # The new lists may have a package whose name seemed virtual, such as apt-transport-https, which apt also provides.
        system_resolve_packages cached
    fi
}

system_select_packages() { # awk-condition
    printf '%s\n' "$system_transaction" | awk "NF && ($1)"
}

# shellcheck disable=SC2016 # fields of awk
system_select() { # replaced|removed|added|unpacked
    case $1 in
        replaced) system_select_packages '$2 != "-"' | cut -d ' ' -f 1,2 ;;
        removed) system_select_packages '$3 == "-"' | cut -d ' ' -f 1,2 ;;
        added) system_select_packages '$2 == "-"' | cut -d ' ' -f 1,3 ;;
        unpacked) system_select_packages '$3 != "-"' | cut -d ' ' -f 1,3 ;;
    esac | tr ' ' =
}

system_describe_transaction() {
    system_select_packages 1 | awk '$2 == "-" { print "add", $1, $3; next } $3 == "-" { print "remove", $1, $2; next }
        { print "replace", $1, $2, "with", $3 }'
}

system_refuse_without_old_version() { # package=version
    rb_refuse "a rollback needs ${1%=*} ${1#*=}, which is neither in a repository nor in the cache of $system_opt_use." \
        "Make that version available, or set \`irreversible: true\`"
}

system_list_running_units() { # pattern...
    system_systemctl list-units --plain --no-legend --state=active,activating,reloading -- "$@" | cut -d ' ' -f 1
}

# Prints the running units that are defined in the given installed packages.
system_list_units_of() { # package=version...
    [ $# != 0 ] || return 0
    set -- $(system_manager list_files "$@" |
        sed -nE 's/@\./@*./; s,^/etc/init\.d/([^/]+)$,\1.service,p; s,^.*/systemd/system/([^/]+\.(service|socket|timer|path))$,\1,p')
    [ $# = 0 ] || system_list_running_units "$@"
}

# Sets system_units to the running units that stop when the transaction removes their packages.
system_find_units_to_stop() {
    system_units=$(system_list_units_of $(system_select removed))
    system_add_dependent_units
    if system_has_critical_unit; then
        rb_refuse "removing the packages would stop $system_item. Stop it in an earlier step, so that the plan can check availability"
    fi
}

# Adds the running units that stop or restart together with those in system_units.
system_add_dependent_units() {
    local known=''
    while [ "$system_units" != "$known" ]; do
        known=$system_units
        system_units=$(system_list_running_units $known \
            $(system_systemctl show --value --property=RequiredBy,RequisiteOf,BoundBy,ConsistsOf,PropagatesStopTo -- $known))
    done
}

# Succeeds if the control plane needs one of system_units, and sets system_item to that unit.
system_has_critical_unit() {
    [ -n "$system_units" ] || return 1
    for system_item in $(system_systemctl show --value --property=Names -- $system_units); do
        case " $system_opt_critical_units " in *" $system_item "*) return 0 ;; esac
    done
    return 1
}

system_lists_plan() {
    system_choose_manager
    if system_manager has_old_lists; then echo 'update the package lists'; fi
}

system_update_lists() { # kind record option...
    system_record=$rb_run/$2
    shift 2
    system_read_options "$@"
    system_choose_manager
    mkdir -p -- "$system_record"
    system_await_program
    system_manager has_old_lists || rb_exit_already_done
    system_manager update_lists
}

# Succeeds if the lookup needs new lists. For a task, only the plan does, because another action updates the lists.
system_needs_new_lists() {
    [ -n "${system_opt_update_cache-}" ] || { [ -z "$system_record" ] && [ -n "${system_opt_max_list_age-}" ] && system_manager has_old_lists; }
}

system_package_plan() {
    local item
    system_choose_manager
    system_resolve_packages refresh
    [ "${system_opt_task-}/$system_opt_use" != yes/apt ] || system_apt_warn_of_marks
    [ -n "$system_transaction" ] || return 0
    system_manager check
    if [ -z "${system_opt_irreversible-}" ]; then
        for system_package in $(system_select replaced); do
            system_manager is_obtainable "$system_package" || system_refuse_without_old_version "$system_package"
        done
    fi
    system_find_units_to_stop
    system_describe_transaction
    for item in $system_units; do printf '%s\n' "stop $item"; done
    [ -z "${system_opt_restart_services-}" ] || system_plan_restarts
}

# Prints the scope for what the scripts of packages change, and the package managers do not restore.
system_print_package_scope() {
    local path
    printf 'content 100 %s\n' /etc /var/lib/ucf /var/cache/debconf /var/lib/alternatives /var/lib/dpkg/alternatives \
        /var/lib/dpkg/statoverride /var/lib/systemd/deb-systemd-helper-enabled /var/lib/systemd/deb-systemd-helper-masked \
        /var/lib/systemd/deb-systemd-user-helper-enabled
    printf 'alternatives 1 %s\n' /usr/bin /usr/sbin
    printf 'names 1 %s\n' /var /var/lib /var/log /var/cache /var/spool /srv /opt /home
    # A package overwrites a file that was installed by hand, and its removal takes empty directories with it.
    grep -vxF -f "$system_record/old-files" "$system_record/new-files" | sort -u | while IFS= read -r path; do
        if [ -d "$path" ]; then
            printf '%s\n' "names 0 $path"
        elif [ -e "$path" ] || [ -L "$path" ]; then
            printf '%s\n' "content 0 $path"
        fi
    done
    system_print_data_scope $(system_select_packages 1 | sed 's/[ .:].*//; p; s/-.*//' | sort -u)
}

# Obtains everything that the change and its undo need. A failure leaves the host as it was.
system_prepare_transaction() {
    local item
    system_exit_if_unchanged "$system_transaction"
    system_find_units_to_stop
    if [ -n "${system_opt_planned-}" ] && item=$(system_describe_transaction | grep -vxF -m 1 -e "$system_opt_planned"); then
        rb_refuse "$system_opt_use would now $item, which is not in the plan. Plan again"
    fi
    rm -rf -- "$system_record/packages"
    mkdir -- "$system_record/packages"
    if [ -z "${system_opt_irreversible-}" ]; then
        for system_package in $(system_select replaced); do
            system_manager obtain "$system_package" "$system_record/packages" || system_refuse_without_old_version "$system_package"
        done
    fi
    system_manager prepare >"$system_record/new-files"
    system_manager check
    system_manager list_files $(system_select replaced) >"$system_record/old-files"
    sort -u "$system_record/old-files" "$system_record/new-files" >"$system_record/own"
    system_record_transaction
}

system_record_transaction() {
    printf '%s\n' "$system_transaction" >"$system_record/transaction"
    printf '%s\n' "$system_units" >"$system_record/stopped"
    system_list_running_units >"$system_record/running"
    if [ -n "${system_opt_irreversible-}" ]; then
        : >"$system_record/irreversible"
    else
        system_manager list_unmet "$system_record" >"$system_record/unmet"
    fi
}

# The package managers follow links, also in a directory that a package has given to its user.
system_require_trusted_links() {
    local path
    sed -n 's,^\(/.*/\)[^/]*$,\1name,p' "$system_record/own" | sort -u | while IFS= read -r path; do
        rb_enter_parent "$path" || :
    done
}

system_package_apply() {
    local item
    rb_record_running_units
    system_choose_manager
    if system_has_begun; then
        system_require_trusted_links
        system_begin_snapshot "$(cat "$system_record/1/scope")"
        system_manager repair
        system_resolve_packages cached
        if item=$(system_select_packages 1 | grep -vxF -m 1 -f "$system_record/transaction"); then
            rb_fail "the change of ${item%% *} differs from the first attempt. Roll the run back, and plan again"
        fi
    else
        system_resolve_packages refresh
        system_prepare_transaction
        system_require_trusted_links
        system_begin_snapshot "$(system_print_package_scope)"
    fi
    system_control_units stop $(cat "$system_record/stopped")
    system_record_scripted_restarts
    [ -z "$system_pending${system_opt_global_command-}" ] || system_manager commit
    system_manager keep_holds
    system_systemctl daemon-reload
    # A socket of another package may have started a unit again before its package was gone.
    [ ! -s "$system_record/stopped" ] || system_stop_remaining_units $(cat "$system_record/stopped")
    [ -z "${system_opt_restart_services-}" ] || system_restart_upgraded_units
    [ -z "${system_opt_start_services-}" ] || system_start_new_units
    system_resolve_packages cached
    [ -z "$system_transaction" ] || rb_fail "$system_opt_use succeeded, but did not $(system_describe_transaction | head -n 1)"
}

# Starts what the scripts of Debian's packages would have started. Like them, obeys policy-rc.d and ignores a failure.
system_start_new_units() {
    local item
    [ "$system_opt_use" = apt ] && [ -d /run/systemd/system ] || return 0
    for item in $(system_manager list_files $(awk '$2 == "-" { print $1 }' "$system_record/transaction") |
        sed -nE 's,^.*/systemd/system/([^/@]+\.(service|socket|timer|path))$,\1,p'); do
        [ "$(system_systemctl is-enabled -- "$item" 2>/dev/null)" = enabled ] || continue
        [ ! -x /usr/sbin/policy-rc.d ] || /usr/sbin/policy-rc.d "$item" start >/dev/null 2>&1 || continue
        system_systemctl start -- "$item" >/dev/null 2>&1 || :
    done
}

system_control_units() { # start|stop unit...
    [ $# -gt 1 ] || return 0
    system_systemctl -- "$@" || rb_fail "cannot $*"
}

system_require_recorded_versions() {
    local item
    item=$(system_manager list_versions | awk '
        FILENAME == ARGV[1] { old[$1] = $2; new[$1] = $3; next }
        ($1 in old) && $2 "" != old[$1] "" && $2 "" != new[$1] "" && !found++ { print $1, $2 }' "$system_record/transaction" -)
    [ -z "$item" ] ||
        rb_fail "somebody has installed $item since the step, and the rollback would replace that version." \
            "Remove the package or install the version of the step, and then continue the rollback"
}

# Lets the package manager check a copy of its database in which the given records are undone. Writes the dependencies
# and conflicts that the undo would violate to the file "broken", except those that were violated before the step too.
system_simulate_undo() { # scratch-directory record...
    system_manager list_unmet "$@" >"$1/unmet-after"
    : >"$1/broken"
    [ -s "$1/unmet-after" ] || return 0
    system_manager list_unmet "$1" >"$1/unmet-anyway"
    [ ! -f "$system_record/unmet" ] || cat "$system_record/unmet" >>"$1/unmet-anyway"
    awk 'FILENAME == ARGV[1] { seen[$0]++; next } !seen[$0]++' "$1/unmet-anyway" "$1/unmet-after" >"$1/broken"
}

# The undo passes through inconsistent states, so it has to override the package manager's own checks.
system_require_intact_dependencies() {
    system_simulate_undo "$system_record" "$system_record"
    [ ! -s "$system_record/broken" ] ||
        rb_fail "restoring the earlier packages would break a package ($(sed '$!s/$/;/' "$system_record/broken" | paste -s -d ' '))," \
            "because packages were changed after the step. Take that change back, and then continue the rollback"
}

# A file that loads a removed package can lock everybody out, so the packages stay as long as such a file does.
system_require_unused_packages() {
    local item
    system_list_files_that_use_step >"$system_record/used"
    IFS=$system_tab read -r system_path item <"$system_record/used" || return 0
    rb_fail "the packages stay, because $system_path still has their settings, and somebody has changed that file since" \
        "the step. Remove those settings by comparing the file with its original, $item, and then continue the rollback"
}

# Succeeds if rb_path is in a directory that the step has created, and that the undo will move away.
system_is_in_new_directory() {
    WANTED=$rb_path awk -F '\t' '$2 == "names" && $4 == "-" && index(ENVIRON["WANTED"], $1 "/") == 1 { found = 1 }
        END { exit !found }' "$system_record/1/changes"
}

# The package manager silently replaces or purges an edited file, and replaces a new file at a path that only the old
# version has.
system_retain_edited_package_files() {
    {
        system_manager verify $(system_select unpacked) | sed -n 's,^..5[^ ]*  *\([^/] \)\{0\,1\}/,/,p'
        grep -vxF -f "$system_record/new-files" "$system_record/old-files" || :
    } | while IFS= read -r system_path; do
        # The snapshot covers /etc.
        case $system_path in /etc/* | [!/]*) continue ;; esac
        [ -f "$system_path" ] || continue
        rb_enter_parent "$system_path" || continue
        if [ ! -L "$rb_leaf" ] && system_is_in_new_directory; then
            # The file is a part of the data, such as a database that came with the package.
            system_begin_move
            system_retain_copy
            system_end_move
        elif [ -n "$(find "$rb_leaf" -maxdepth 0 -type f -cnewer "$system_record/1/ended")" ]; then
            system_retain_copy
        fi
    done
}

system_package_undo() {
    local item
    system_choose_manager
    system_transaction=$(cat "$system_record/transaction")
    if [ ! -e "$system_record/reverted" ]; then
        system_manager await_lock
        system_require_recorded_versions
        system_require_intact_dependencies
        system_require_unused_packages
        system_require_trusted_links
        system_restore_removed_accounts
        system_stop_new_units
        system_retain_edited_package_files
        # The scripts that run during the undo have side effects too.
        system_begin_snapshot "$(cat "$system_record/1/scope")"
        set --
        for item in $(find "$system_record/packages" -type f -printf '%f\n' | sort); do set -- "$@" "$system_record/packages/$item"; done
        system_manager revert "$@"
        system_end_snapshot
        : >"$system_record/reverted"
    fi
    system_revert_snapshots
    system_systemctl daemon-reload
    system_check_new_units
    system_control_units start $(cat "$system_record/stopped")
    system_repeat_restarts "$system_record/restarted"
    [ -z "$system_failures" ] || system_note "$system_failures"
    rm -rf -- "$system_record/packages"
}
