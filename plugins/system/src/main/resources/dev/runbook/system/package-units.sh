# shellcheck shell=sh disable=SC2154,SC2086,SC2046,SC2016,SC2034,SC2030,SC2031,SC2013 # variables are shared; unit names contain no spaces
# Restarts the services of upgraded packages, and stops those of packages that a rollback removes.
#
# The scripts of packages cannot reach systemd. The file "calls" of the record has the arguments that they have passed to
# systemctl, and "restarted" has a line "verb unit" for each request that the step has then carried out.
# Globals: system_earlier system_entry system_failures system_units

# shellcheck disable=SC2016 # fields of awk
system_list_upgraded() {
    awk '$2 != "-" && $3 != "-" { print $1 "=" $2 }'
}

# Prints the unit of the control plane that a restart of the given unit would interrupt.
system_print_interrupted_unit() ( # unit
    [ -n "$system_opt_critical_units" ] || return 0
    system_units=$1
    system_add_dependent_units
    if system_has_critical_unit; then printf '%s\n' "$system_item"; fi
)

system_describe_withheld_restart() { # unit critical-unit
    printf '%s' "$1 is not restarted after its upgrade, because the control plane needs $2, so the old version keeps running"
}

system_plan_restarts() {
    local unit item
    set -- $(printf '%s\n' "$system_transaction" | system_list_upgraded)
    [ $# != 0 ] || return 0
    for unit in $(system_list_units_of "$@" | grep '\.service$'); do
        item=$(system_print_interrupted_unit "$unit")
        if [ -n "$item" ]; then
            system_warn "$(system_describe_withheld_restart "$unit" "$item"). restart it with a \`service\` task, which takes one host at a time"
        else
            printf '%s\n' "restart $unit, if its package does so" "@restart $unit"
        fi
    done
    # Without a terminal, needrestart only lists the services, except on Ubuntu or if it is configured otherwise.
    [ ! -x /usr/sbin/needrestart ] || ! grep -rqsE "^ID=ubuntu|^[^#]*nrconf.restart. *= *.a" /etc/os-release /etc/needrestart ||
        system_warn "needrestart does not run, so other services keep the old libraries. restart those services with \`service\` tasks"
}

# Adds the restarts in the installed scripts that call systemctl by its absolute path, or that rpm runs with its own PATH.
system_record_scripted_restarts() {
    [ -n "${system_opt_restart_services-}" ] || return 0
    system_manager print_scripts $(system_list_upgraded <"$system_record/transaction" | cut -d = -f 1) | tr -d "\"'" |
        sed -nE 's/^[^#]*(systemctl|systemd-update-helper) ([^|;&<>]*restart[^|;&<>]*).*/\2/p' >>"$system_record/calls"
}

# Prints "verb unit" for each unit that the scripts have restarted or reloaded, or stopped and then started.
system_list_requested_restarts() {
    awk '/--(user|global|machine)|-user-units/ { next }
        { verb = "" }
        { for (field = 1; field <= NF; field++) {
            if ($field ~ /^-/) continue
            if (verb == "") { verb = $field; continue }
            unit = $field ($field ~ /\.(service|socket|timer|path|target|mount)$/ ? "" : ".service")
            if (verb == "stop") stopped[unit]
            else if (verb ~ /reload/) { if (!(unit in verbs)) order[++count] = unit; if (verbs[unit] == "") verbs[unit] = "try-reload-or-restart" }
            else if (verb ~ /restart/ || (verb == "start" && unit in stopped)) { if (!(unit in verbs)) order[++count] = unit; verbs[unit] = "try-restart" }
        } }
        END { for (field = 1; field <= count; field++) print verbs[order[field]], order[field] }' "$system_record/calls"
}

system_restart_upgraded_units() {
    local verb name unit item notes
    [ -d /run/systemd/system ] && [ -n "$(system_list_upgraded <"$system_record/transaction")" ] || return 0
    system_record_scripted_restarts
    : >"$system_record/withheld"
    system_list_requested_restarts | while read -r verb name; do
        # The name may be a pattern or an alias.
        for unit in $(system_list_running_units "$name" $(system_systemctl show --value --property=Id -- "$name" 2>/dev/null) |
            grep -xF -f "$system_record/running"); do
            item=$(system_print_interrupted_unit "$unit")
            if [ -z "$item" ]; then
                printf '%s\n' "$verb $unit"
            else
                printf '%s.\n' "$(system_describe_withheld_restart "$unit" "$item")" >>"$system_record/withheld"
            fi
        done
    done >"$system_record/restarted.part"
    # An earlier attempt may have left a unit stopped.
    [ ! -e "$system_record/restarted" ] || cat "$system_record/restarted" >>"$system_record/restarted.part"
    system_commit_file "$system_record/restarted"
    ! grep -q daemon-reexec "$system_record/calls" || system_systemctl daemon-reexec
    system_repeat_restarts "$system_record/restarted"
    # Otherwise a rolling update would go on to break the service on the other hosts.
    [ -z "$system_failures" ] || rb_fail "$system_failures"
    notes=$({
        awk '!seen[$2]++ { units = units (units == "" ? "" : ", ") $2 } END { if (units != "") print "The upgrade has restarted or reloaded " units "." }' "$system_record/restarted"
        sort -u "$system_record/withheld"
    } | paste -s -d ' ')
    [ -z "$notes" ] || rb_note "$notes"
}

# Continues after a failure, which system_failures describes. A unit that has failed since is
# started again, but a unit that somebody has stopped is not.
system_repeat_restarts() { # file...
    local unit verb
    system_failures=''
    for system_entry in $(cat -- "$@" 2>/dev/null | awk '!seen[$0]++ { print $1 "/" $2 }'); do
        unit=${system_entry#*/} verb=${system_entry%%/*}
        case $(system_systemctl show --value --property=ActiveState -- "$unit") in failed | activating) verb=restart ;; esac
        # These restarts are not the crash loop against which the start limit protects.
        system_systemctl reset-failed -- "$unit" 2>/dev/null || :
        system_systemctl "$verb" -- "$unit" >/dev/null 2>&1 ||
            system_failures="${system_failures:+$system_failures }The restart of $unit has failed. See \`systemctl status $unit\`."
    done
}

system_restart_again() { # kind record option...
    system_restart_again_earlier "$rb_run_id" '' "$@"
}

system_restart_again_earlier() { # run earlier-number kind record option...
    local run="$1" earlier_number="$2" record="$4"
    system_earlier=${earlier_number:-${record#system-}}
    system_earlier=$rb_root/runs/$run/system-${system_earlier%.*}
    shift 4
    system_read_options "$@"
    set +f
    set -- "$system_earlier".*/restarted
    set -f
    [ -s "$1" ] || rb_exit_already_done
    system_systemctl daemon-reload
    system_repeat_restarts "$@"
    [ -z "$system_failures" ] || rb_fail "$system_failures"
}

system_restart_again_check() { :; }

# Stops the units of the added packages, and the sockets, timers and paths that have started for them since the step began.
system_stop_new_units() {
    set -- $(system_list_units_of $(system_select added) | grep -vxF -f "$system_record/running")
    [ $# != 0 ] || return 0
    printf '%s\n' "$@" >>"$system_record/new-units"
    system_control_units stop $(system_list_running_units "$@" $(system_systemctl show --value --property=TriggeredBy,Requires,Wants -- "$@" |
        tr ' ' '\n' | grep -E '\.(socket|timer|path)$') | grep -vxF -f "$system_record/running")
}

# Stops units whose packages are gone. An older socket or timer may have started them again during the removal.
system_stop_remaining_units() { # unit...
    [ $# != 0 ] || return 0
    set -- $(system_list_running_units "$@")
    [ $# = 0 ] || system_systemctl stop -- "$@" >/dev/null 2>&1 || :
}

system_check_new_units() {
    local unit
    if [ -s "$system_record/new-units" ]; then
        system_stop_remaining_units $(cat "$system_record/new-units")
        for unit in $(system_list_running_units $(cat "$system_record/new-units")); do
            system_note "$unit still runs, although its package was removed. Stop it with \`systemctl stop $unit\`."
        done
    fi
    # The script of a package may also have started a daemon outside any unit.
    find /proc -mindepth 2 -maxdepth 2 -name exe -lname '* (deleted)' -printf '%h %l\n' 2>/dev/null |
        awk 'FILENAME == ARGV[1] { old[$0]; next } FILENAME == ARGV[2] { if (!($0 in old)) new[$0]; next }
            ($2 in new) && !seen[$2]++ { print "Process " substr($1, 7) " still runs " $2 ", although its package was removed." }' \
            "$system_record/old-files" "$system_record/new-files" - >>"$system_record/notes" || :
}
