# Manages systemd units.
# Globals: rb_baseline rb_baseline_state rb_conflicts rb_dependents rb_interrupted rb_name rb_recorded_condition rb_reject_change
#   rb_socket_service rb_started_units rb_state rb_step rb_unit rb_unit_active_since rb_unit_can_reload rb_unit_condition
#   rb_unit_files_changed rb_unit_id rb_unit_invocation rb_unit_kind rb_unit_load_state rb_unit_record rb_unit_restarts
#   rb_unit_result rb_unit_status rb_unit_substate rb_unit_watch_time rb_with_diagnostics

# Waits for systemd, because sshd may respond before systemd does after a boot.
rb_await_systemd() {
    local tries=100
    until systemctl show --property=Version >/dev/null 2>&1 || [ "$tries" = 0 ]; do
        tries=$((tries - 1))
        rb_report_progress "waiting for systemd to respond"
        sleep 0.2
    done
}

rb_has_systemd() {
    [ -d /run/systemd/system ] && rb_has_command systemctl
}

# Sets rb_state to the state of the unit, or to an empty string if systemd does not respond. A unit that does not exist
# is reported as inactive.
rb_read_unit_state() { # unit
    rb_state=$(systemctl show --property=ActiveState -- "$1" 2>/dev/null) || {
        rb_state=
        return 1
    }
    rb_state=${rb_state#*=}
}

rb_await_unit_state() { # unit
    local tries=100
    until rb_read_unit_state "$1" || [ "$tries" = 0 ]; do
        tries=$((tries - 1))
        rb_report_progress "waiting for systemd to respond"
        sleep 0.2
    done
}

# systemd refuses to start a unit that has just failed several times, even if its configuration has been restored.
# The caller must have set rb_state.
rb_reset_start_limit() { # unit
    case $rb_state in failed | activating) systemctl reset-failed -- "$1" || : ;; esac
}

rb_start_unit() { # unit seconds
    rb_await_unit_state "$1"
    case $rb_state in active | activating | reloading) rb_exit_already_done ;; esac
    rb_reset_start_limit "$1"
    rb_run_with_timeout "$2" systemctl start --no-block -- "$1"
}

rb_stop_unit() { # unit seconds
    rb_await_unit_state "$1"
    case $rb_state in inactive | failed) rb_exit_already_done ;; esac
    rb_run_with_timeout "$2" systemctl stop -- "$1"
    # Reset the failed state if the process exited with an error because it was stopped. Later checks look for units
    # that failed on their own.
    rb_read_unit_state "$1" || :
    [ "$rb_state" != failed ] || systemctl reset-failed -- "$1" || :
}

rb_restart_unit() { # unit seconds
    rb_await_unit_state "$1"
    rb_reset_start_limit "$1"
    rb_run_with_timeout "$2" systemctl restart -- "$1"
}

rb_reload_units() { # seconds
    rb_await_systemd
    rb_run_with_timeout "$1" systemctl daemon-reload
}

# The functions below implement the `service` step. They decide from what systemd reports, and undo from a record.

# How long a unit must keep running after a start, in hundredths of a second. systemd reports the start of a unit with
# Type=simple as successful before it has even executed the binary.
rb_unit_watch_time=300

# Sets rb_state and the rb_unit_ variables to the properties of a unit. rb_unit_kind is "job" for a unit that runs a
# command and is inactive afterwards.
rb_inspect_unit() {
    local unit="$1" output item
    output=$(systemctl show --property=LoadState,ActiveState,SubState,Type,RemainAfterExit,CanReload,NeedDaemonReload \
        --property=InvocationID,NRestarts,ActiveEnterTimestampMonotonic,Result,ExecMainStatus -- "$unit") ||
        rb_fail "systemd did not report the state of $unit"
    rb_unit_kind='' rb_unit_restarts=0 rb_unit_result=success rb_unit_status=0 rb_unit_invocation=''
    for item in $output; do
        case $item in
            LoadState=*) rb_unit_load_state=${item#*=} ;;
            ActiveState=*) rb_state=${item#*=} ;;
            SubState=*) rb_unit_substate=${item#*=} ;;
            CanReload=*) rb_unit_can_reload=${item#*=} ;;
            NeedDaemonReload=*) rb_unit_files_changed=${item#*=} ;;
            InvocationID=*) rb_unit_invocation=${item#*=} ;;
            NRestarts=*) rb_unit_restarts=${item#*=} ;;
            ActiveEnterTimestampMonotonic=*) rb_unit_active_since=$((${item#*=} / 1000000)) ;;
            Result=*) rb_unit_result=${item#*=} ;;
            ExecMainStatus=*) rb_unit_status=${item#*=} ;;
        esac
    done
    case $output in *Type=oneshot*) case $output in *RemainAfterExit=no*) rb_unit_kind=job ;; esac ;; esac
}

# Sets rb_unit_condition for the inspected unit. A unit is "unstable" while it starts, and for 10 s after systemd has
# restarted it, because a unit in a crash loop is active part of the time.
rb_classify_unit() {
    rb_read_uptime
    case $rb_state/$rb_unit_kind in
        failed/*) rb_unit_condition=failed ;;
        inactive/*) rb_unit_condition=stopped ;;
        */job) rb_unit_condition=busy ;;
        activating/* | deactivating/*) rb_unit_condition=unstable ;;
        *)
            rb_unit_condition=running
            [ "$rb_unit_restarts" = 0 ] || [ $((rb_uptime - rb_unit_active_since)) -ge 10 ] || rb_unit_condition=unstable
            ;;
    esac
}

# Prints the unit names in properties of the units. systemctl quotes a name that contains a backslash.
rb_print_related_units() { # properties unit...
    local item="$1" output
    shift
    [ $# -gt 0 ] || return 0
    output=$(systemctl show --property="$item" -- "$@") || return 1
    printf '%s\n' "$output" | sed 's/^[A-Za-z]*=//; /^$/d; s/"//g; s/\\\\/\\/g'
}

rb_print_units_in_state() { # any|running|stopped unit...
    local wanted="$1" item
    shift
    [ $# -gt 0 ] || return 0
    # is-active prints one state for each unit, and fails if none is active.
    for item in $(systemctl is-active -- "$@" || :); do
        case $item in inactive | failed | unknown) item=stopped ;; *) item=running ;; esac
        case $wanted in any | "$item") printf '%s\n' "$1" ;; esac
        shift
    done
    [ $# = 0 ]
}

# Prints the given units, and the units in the given state that the dependencies lead to. Must run in a subshell.
# shellcheck disable=SC2086 # unit names contain neither spaces nor wildcards
rb_follow_dependencies() { # properties any|stopped unit...
    local dependencies="$1" followed_state="$2" seen units unit
    shift 2
    seen=" $* "
    while [ $# -gt 0 ]; do
        printf '%s\n' "$@"
        units=$(rb_print_related_units "$dependencies" "$@") || return 1
        set --
        for unit in $units; do
            case $seen in *" $unit "*) continue ;; esac
            seen="$seen$unit "
            set -- "$@" "$unit"
        done
        units=$(rb_print_units_in_state "$followed_state" "$@") || return 1
        set -- $units
    done
}

# Prints those of the given units and of their dependents that are running.
# shellcheck disable=SC2086 # unit names contain neither spaces nor wildcards
rb_print_running_dependents() { # unit...
    local units
    units=$(rb_follow_dependencies RequiredBy,RequisiteOf,BoundBy,ConsistsOf,PropagatesStopTo any "$@") &&
        rb_print_units_in_state running $units
}

# Finds the units that systemd changes together with a unit, as UnitFactCollector does for the plan.
# - rb_dependents: the running units that a stop or a restart interrupts, including the unit itself
# - rb_started_units: the unit, and the stopped units that a start also starts
# - rb_conflicts: the running units that a start stops
# shellcheck disable=SC2086 # unit names contain neither spaces nor wildcards
rb_find_related_units() { # unit
    rb_unit_id=$(rb_print_related_units Id "$1") &&
        rb_dependents=$(rb_print_running_dependents "$rb_unit_id") &&
        rb_started_units=$(rb_follow_dependencies Requires,Wants,BindsTo,Upholds stopped "$rb_unit_id") &&
        rb_conflicts=$(rb_print_related_units Conflicts,ConflictedBy $rb_started_units) &&
        rb_conflicts=$(rb_print_units_in_state running $rb_conflicts) &&
        rb_conflicts=$(rb_print_running_dependents $rb_conflicts) && return 0
    rb_fail "systemd did not report the dependencies of $1"
}

# Sets rb_step to the index of the current action's step. See ActionSequenceNumbers.
rb_find_step() {
    rb_step=$((rb_number % 1000000000000 / 100000))
}

# Sets rb_unit_record to the path of a unit's record in the current step.
rb_locate_unit_record() { # unit
    rb_find_step
    rb_unit_record=$rb_run/unit-$rb_step-$1
}

# Lists the units that run before an action that may start or stop any of them. Only a later stage may tell which
# units matter. The first line is the number of the action, so that an action that is sent again keeps its list.
rb_record_running_units() {
    local file item output
    [ -n "$rb_run" ] && rb_has_systemd || return 0
    (
        rb_find_step
        file=$rb_run/running-units-$rb_step
        if read -r item <"$file" && [ "$item" = "$rb_number" ]; then exit 0; fi
        rm -f -- "$file"
        output=$(systemctl list-units --plain --no-legend --full) && [ -n "$output" ] || exit 0
        printf '%s\n' "$rb_number" "$output" |
            sed -nE -e 1p -e '/^[^ ]+ +[^ ]+ +(inactive|failed) /d' \
                -e 's/^([^ ]+) +[^ ]+ +(de)?activating .*/changing \1/p; t' \
                -e 's/^([^ ]+) .*/running \1/p' >"$file.part" &&
            sync "$file.part" && mv -T -- "$file.part" "$file"
    ) 2>/dev/null || :
}

rb_after_listing_units() { # function argument...
    rb_record_running_units
    "$@"
}

rb_record_unit_state() {
    local unit="$1" triggered_units units
    rb_has_systemd || rb_refuse "this host does not run systemd"
    rb_await_systemd
    rb_inspect_unit "$unit"
    rb_find_related_units "$unit"
    rb_locate_unit_record "$unit"
    # A repeated action must keep the record from before its first attempt.
    [ ! -e "$rb_unit_record" ] || return 0
    rb_record_running_units
    rb_classify_unit
    # A timer, socket or path unit starts its service later, and stopping the unit does not stop that service. What a
    # unit triggers that is already running is not the work of this run.
    # shellcheck disable=SC2086 # unit names contain neither spaces nor wildcards
    triggered_units=$(units=$(rb_print_units_in_state stopped $rb_started_units) &&
        units=$(rb_print_related_units Triggers $units) &&
        rb_print_units_in_state stopped $units) ||
        rb_fail "systemd did not report the units that $unit triggers"
    {
        printf '%s\n' "$rb_unit_condition"
        for rb_unit in $rb_dependents $rb_conflicts; do
            [ "$rb_unit" = "$rb_unit_id" ] || printf '%s\n' "running $rb_unit"
        done
        for rb_unit in $rb_started_units $triggered_units; do
            # Stopping a slice or a target would also stop units that have nothing to do with this run.
            case $rb_unit in "$rb_unit_id" | *.slice | *.target | *.device) ;; *) printf '%s\n' "stopped $rb_unit" ;; esac
        done
    } >"$rb_unit_record.part"
    sync "$rb_unit_record.part"
    mv -T -- "$rb_unit_record.part" "$rb_unit_record"
    sync "$rb_run"
}

rb_set_unit_state() { # unit started|stopped|restarted|reloaded seconds units-that-must-keep-running
    local unit="$1" state="$2" seconds="$3" protected_units="$4"
    rb_record_unit_state "$unit"
    rb_check_unit_impact rb_refuse "$unit" "$state" "$protected_units"
    if [ "$state" = stopped ]; then
        case $rb_state in inactive | failed)
            [ "$rb_unit_load_state" != not-found ] || rb_refuse "systemd has no unit $unit"
            rb_exit_already_done
            ;;
        esac
        [ "$rb_unit_kind" = job ] || rb_require_startable_unit "$unit"
        printf '%s\n' "$rb_dependents" >>"$rb_run/stopped-with-$unit"
        rb_deactivate_unit "$unit" "$seconds"
        return
    fi
    if [ "$state/$rb_state" = started/active ]; then
        rb_classify_unit
        [ "$rb_unit_condition" = running ] || rb_watch_unit "$unit"
        rb_exit_already_done
    fi
    # After a reload of the unit files, a refusal would wrongly tell the rollback that nothing has changed.
    rb_reject_change=rb_refuse
    if [ "$rb_unit_files_changed" = yes ] || rb_is_unit_file_replaced "$rb_unit_id"; then
        : >"$rb_run/units-reloaded"
        rb_reload_units 30
        rb_reject_change=rb_fail
        rb_inspect_unit "$unit"
        rb_find_related_units "$unit"
        rb_check_unit_impact rb_fail "$unit" "$state" "$protected_units"
    fi
    case $rb_unit_load_state in
        loaded) ;;
        not-found) "$rb_reject_change" "systemd has no unit $unit" ;;
        masked) "$rb_reject_change" "$unit is masked" ;;
        *) "$rb_reject_change" "the unit file of $unit is invalid; \`systemd-analyze verify\` shows the errors in a unit file" ;;
    esac
    [ "$state/$rb_state/$rb_unit_can_reload" != reloaded/active/no ] ||
        "$rb_reject_change" "$unit does not support reloading; use \`state: restarted\`"
    if [ "$state" = restarted ] && rb_find_service_that_holds_socket "$rb_unit_id"; then
        # shellcheck disable=SC2086 # unit names contain neither spaces nor wildcards
        printf '%s\n' $rb_dependents | grep -qxF -e "$rb_socket_service" ||
            "$rb_reject_change" "systemd cannot restart $unit while $rb_socket_service is running. Stop that service in an earlier step"
    fi
    [ -z "$rb_conflicts" ] || printf '%s\n' "$rb_conflicts" >>"$rb_run/stopped-for-$unit"
    rb_activate_unit "$unit" "${state%ed}" "$seconds"
}

# Succeeds if systemd may have loaded another file than the one that now defines a unit. NeedDaemonReload compares only
# the modification times of the loaded file and its drop-ins (systemd 257). It misses a new file in /etc that overrides
# the unit of a package, a link with a new target, and a replacement that has an older modification time.
rb_is_unit_file_replaced() { # unit-id
    local unit_id="$1" loaded_file unit_path directory file
    loaded_file=$(systemctl show --property=FragmentPath -- "$unit_id") || return 1
    unit_path=$(systemctl show --property=UnitPath) || return 1
    # The file of an instance takes precedence over its template in every directory.
    case $unit_id in *@*) set -- "$1" "${1%%@*}@.${1##*.}" ;; esac
    for rb_name; do
        for directory in ${unit_path#*=}; do
            file=$directory/$rb_name
            [ -e "$file" ] || continue
            # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
            [ "$file" -ef "${loaded_file#*=}" ] || return 0
            # A link to /dev/null masks the unit.
            if [ -L "$file" ] && [ -f "$file" ]; then return 0; fi
            rb_has_changed_during_run "$file"
            return
        done
    done
    return 1
}

rb_has_changed_during_run() { # path...
    [ -n "$(find "$@" -maxdepth 0 -cnewer "$rb_run/directory" 2>/dev/null)" ]
}

# Refuses to stop a running unit that a rollback could not start again. If this run has masked or removed the unit, the
# rollback restores the unit's files first.
rb_require_startable_unit() {
    local unit="$1" output item
    output=$(systemctl show --property=CanStart,Transient -- "$unit") || rb_fail "systemd did not report the state of $unit"
    case $rb_unit_load_state/$output in
        *Transient=yes*) item='is transient' ;;
        *CanStart=yes*) return 0 ;;
        loaded/*) item='refuses a manual start' ;;
        *)
            if rb_has_changed_during_run /etc/systemd/system /run/systemd/system /usr/local/lib/systemd/system \
                /usr/lib/systemd/system /lib/systemd/system; then return 0; fi
            item='is masked or has no valid unit file'
            ;;
    esac
    rb_refuse "$unit $item, so a rollback could not start it again. To stop it for good, use a \`command\` step with \`irreversible: true\`"
}

# Sets rb_socket_service and succeeds if a unit is a socket whose service is running. systemd then refuses to start it.
rb_find_service_that_holds_socket() { # unit-id
    case $1 in *.socket) ;; *) return 1 ;; esac
    [ "$(systemctl show --property=Accept -- "$1")" = Accept=no ] &&
        rb_socket_service=$(rb_print_related_units Triggers "$1") &&
        systemctl is-active --quiet -- "$rb_socket_service"
}

# Ends the action if it would interrupt a unit that the plan relies on. rb_find_related_units must have run.
# shellcheck disable=SC2086 # unit names contain neither spaces nor wildcards
rb_check_unit_impact() { # rb_refuse|rb_fail unit desired-state units-that-must-keep-running
    local units item
    case $3 in
        stopped) rb_interrupted=$rb_dependents ;;
        restarted) rb_interrupted="$rb_dependents $rb_conflicts" ;;
        *) rb_interrupted=$rb_conflicts ;;
    esac
    units=$(rb_print_related_units Id $4) || rb_fail "systemd did not report the names of $4"
    for rb_unit in $units; do
        for item in $rb_interrupted; do
            [ "$item" != "$rb_unit" ] ||
                "$1" "this change to $2 would interrupt $rb_unit, which the plan could not foresee. Install the unit" \
                    "files in a separate run, and then plan this step again, so that the plan can keep the cluster available"
        done
    done
}

# Starts, restarts or reloads the inspected unit, and fails unless the unit keeps running.
rb_activate_unit() { # unit start|restart|reload seconds
    local unit="$1" verb="$2" seconds="$3"
    case $rb_state/$verb in
        inactive/* | failed/*) verb=start ;;
        */reload) verb=reload-or-restart ;;
    esac
    # Reset the start limit, which also counts successful starts. This fails for a unit that is not loaded.
    systemctl reset-failed -- "$unit" 2>/dev/null || :
    rb_try_with_timeout "$seconds" systemctl "$verb" -- "$unit"
    if [ "$rb_code" = 1 ]; then
        rb_inspect_unit "$unit"
        rb_fail_unit "$unit" "failed to ${verb%%-*}"
    fi
    rb_check_exit_status "$rb_code" "$seconds" "systemctl $verb $unit"
    rb_watch_unit "$unit"
}

rb_watch_unit() {
    local unit="$1" first_invocation deadline
    rb_inspect_unit "$unit"
    first_invocation=$rb_unit_invocation
    rb_read_centiseconds
    deadline=$((rb_centiseconds + rb_unit_watch_time))
    while :; do
        case $rb_state/$rb_unit_kind/$rb_unit_substate in
            inactive/job/*) return 0 ;;
            inactive/*)
                rb_is_for_other_machines "$unit" ||
                    rb_fail_unit "$unit" "is not running after its start, because its process exited or one of its start conditions is not met"
                rb_note "systemd did not start $unit, because its conditions exclude this kind of machine"
                return
                ;;
            active/*/running | reloading/* | refreshing/*) ;;
            # The unit has no process that could fail, like a timer or a oneshot unit with RemainAfterExit=yes.
            active/*) return 0 ;;
            *) rb_fail_unit "$unit" "did not keep running" ;;
        esac
        [ "$rb_unit_invocation" = "$first_invocation" ] || rb_fail_unit "$unit" "exited, and systemd restarted it"
        [ "$rb_centiseconds" -lt "$deadline" ] || return 0
        if rb_must_stop; then rb_fail "$rb_stop_reason while checking that $unit keeps running"; fi
        sleep 0.3
        rb_read_centiseconds
        rb_inspect_unit "$unit"
    done
}

# Succeeds if a unit declares that it does not apply to the host, as a time server does in a container. An empty
# assignment removes all earlier conditions (systemd.unit(5)).
rb_is_for_other_machines() { # unit
    local item
    for item in $(systemctl cat -- "$1" 2>/dev/null | awk '/^Condition[A-Za-z]*= *$/ { found = "" }
        /^Condition(Capability|Virtualization)=!?[A-Za-z_-]+ *$/ { found = found " " $0 } END { print found }'); do
        if systemd-analyze condition "$item" 2>&1 | grep -q '^Conditions failed'; then return 0; fi
    done
    return 1
}

rb_fail_unit() {
    local unit="$1" problem="$2" found
    case $rb_unit_result/$rb_unit_status in
        success/*) found= ;;
        exit-code/[1-9]*) found=": its process exited with status $rb_unit_status" ;;
        *) found=": systemd reports the result \"$rb_unit_result\"" ;;
    esac
    rb_with_diagnostics=yes
    rb_fail "$unit $problem$found$(rb_print_unit_log "$unit"). For details, run \`journalctl -u $unit\` on the host"
}

rb_deactivate_unit() { # unit seconds
    rb_run_with_timeout "$2" systemctl stop -- "$1"
    # A process may exit with an error because it was stopped. This fails for a unit that is not loaded any more.
    systemctl reset-failed -- "$1" 2>/dev/null || :
}

rb_restore_unit_state() { # unit none|start|restart|reload seconds required|optional [first-undone-step] [keep]
    local unit="$1" necessity="$4"
    rb_locate_unit_record "$unit"
    # Renaming the record lets a retry of the step record the state anew, and needs no free disk space.
    [ ! -e "$rb_unit_record" ] || mv -T -- "$rb_unit_record" "$rb_unit_record.undone"
    rb_unit_record=$rb_unit_record.undone
    [ -e "$rb_unit_record" ] || rb_exit_already_done
    if [ "$necessity" = required ]; then
        rb_apply_unit_record "$@"
    else
        (rb_apply_unit_record "$@") || rb_print_mark tolerated
    fi
}

rb_apply_unit_record() { # unit none|start|restart|reload seconds required|optional [first-undone-step] [keep]
    local unit="$1" activation="$2" seconds="$3" necessity="$4" item
    read -r rb_recorded_condition <"$rb_unit_record"
    rb_await_systemd
    rb_inspect_unit "$unit"
    rb_baseline=
    [ -z "$5" ] || rb_apply_baseline "$unit" "$5" "$6"
    case $rb_recorded_condition/$activation in
        stopped/* | failed/*)
            case $rb_recorded_condition/$rb_state in */inactive | failed/failed) ;; *) rb_deactivate_unit "$unit" "$seconds" ;; esac
            rb_restore_related_units stopped running stop "$seconds"
            rb_reload_restored_units
            rb_restart_returned_services "$rb_run/stopped-for-$unit" "$seconds"
            ;;
        busy/* | */none) return 0 ;;
        unstable/*)
            # The unit may never stay running, so the rollback does not wait for it.
            rb_reload_restored_units
            systemctl reset-failed -- "$unit" 2>/dev/null || :
            case $activation in start) item=start ;; *) item=restart ;; esac
            rb_run_with_timeout "$seconds" systemctl "$item" --no-block -- "$unit"
            ;;
        *)
            rb_reload_restored_units
            if [ "$rb_state" != active ] && rb_find_service_that_holds_socket "$unit"; then
                # The record lets a repeated undo start the service again.
                printf '%s\n' "running $rb_socket_service" >>"$rb_unit_record"
                rb_deactivate_unit "$rb_socket_service" "$seconds"
            fi
            [ "$activation" != start ] || rb_restart_returned_services "$rb_run/stopped-with-$unit" "$seconds"
            [ "$activation/$rb_state" = start/active ] || rb_activate_unit "$unit" "$activation" "$seconds"
            if [ "$necessity" = required ]; then
                rm -f -- "$rb_run/stopped-with-$unit"
                # A start or restart also starts the dependencies that were stopped on their own.
                rb_restore_related_units stopped running 'stop --job-mode=ignore-dependencies' "$seconds"
            fi
            ;;
    esac
    rb_restore_related_units running stopped start "$seconds"
}

# Corrects rb_recorded_condition with the first list of running units since a step, because a command or a package may
# have started or stopped the unit before its own record was made. Sets rb_baseline to that list.
rb_apply_baseline() { # unit first-undone-step [keep]
    local unit="$1" item="$2" keep="$3"
    if [ "$keep/$rb_state/$rb_unit_load_state" = keep/active/loaded ]; then
        # The work of `always` stays, including the units that started with this unit.
        rb_recorded_condition=running rb_unit_record=/dev/null
        return 0
    fi
    until [ -f "$rb_run/running-units-$item" ]; do
        [ "$item" -lt "$rb_step" ] || return 0
        item=$((item + 1))
    done
    rb_baseline=$rb_run/running-units-$item
    rb_unit_id=$(rb_print_related_units Id "$unit") || rb_fail "systemd did not report the name of $unit"
    rb_read_baseline "$rb_unit_id"
    case $rb_recorded_condition/$rb_baseline_state in
        stopped/running | failed/running) rb_recorded_condition=running ;;
        running/stopped | unstable/stopped) rb_recorded_condition=stopped ;;
    esac
}

# Sets rb_baseline_state to running, changing or stopped.
rb_read_baseline() { # unit-id
    rb_baseline_state=$(grep -xF -e "running $1" -e "changing $1" -- "$rb_baseline") || rb_baseline_state=stopped
    rb_baseline_state=${rb_baseline_state%% *}
}

# Restarts the services that the run has stopped and that are running again, because a timer, a dependency or an
# earlier undo action may have started them with files that have been restored since.
# shellcheck disable=SC2086 # unit names contain neither spaces nor wildcards
rb_restart_returned_services() {
    local file_with_units="$1" seconds="$2" units
    [ -f "$file_with_units" ] || return 0
    units=$(sed -n '/\.service$/p' "$file_with_units" | sort -u)
    units=$(rb_print_units_in_state running $units) || rb_fail "systemd did not report the state of its units"
    [ -n "$units" ] || return 0
    systemctl reset-failed -- $units 2>/dev/null || :
    rb_run_with_timeout "$seconds" systemctl try-restart -- $units
}

# systemd notices only unit files that have become newer, and a restored file has its old modification time.
rb_reload_restored_units() {
    if [ "$rb_unit_files_changed" = yes ] || [ -e "$rb_run/units-reloaded" ]; then rb_reload_units 30; fi
}

# shellcheck disable=SC2086 # unit names contain neither spaces nor wildcards
rb_restore_related_units() {
    local recorded_state="$1" current_state="$2" systemctl_command="$3" seconds="$4" units unit
    units=$(sed -n "s/^$recorded_state //p" "$rb_unit_record")
    [ -z "$rb_baseline" ] || units=$(for unit in $units; do
        rb_read_baseline "$unit"
        [ "$rb_baseline_state" != "$recorded_state" ] || printf '%s\n' "$unit"
    done)
    units=$(rb_print_units_in_state "$current_state" $units) || rb_fail "systemd did not report the state of its units"
    [ -n "$units" ] || return 0
    systemctl reset-failed -- $units 2>/dev/null || :
    rb_run_with_timeout "$seconds" systemctl $systemctl_command -- $units
}
