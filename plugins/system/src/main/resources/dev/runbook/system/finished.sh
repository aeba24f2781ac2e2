# shellcheck shell=sh disable=SC2154,SC2034,SC2046,SC2030,SC2031 # variables are shared, and subshells protect them
# Takes back the changes of a finished run (RevertRecordedChange.java). The undo runs on a copy of the earlier record,
# inside a snapshot of its own. The result is an ordinary record, which a rollback or another revert can undo.
# Globals: rb_version system_earlier system_entry system_kind system_local system_name system_new system_old system_package
#   system_path system_pending system_record system_revert_record system_scratch system_snapshot system_transaction

system_undo_earlier() { # run earlier-number kind record option...
    local run="$1" earlier_number="$2" record="$4" notes
    system_earlier=$rb_root/runs/$run/${record%-*}-$earlier_number system_kind=$3 system_record=$rb_run/$record
    [ -d "$rb_root/runs/$run" ] || rb_refuse "this host no longer has the files of run $run"
    shift 4
    system_read_options "$@"
    [ ! -e "$system_record/done" ] || return 0
    [ -e "$system_earlier/1/before" ] || rb_exit_already_done
    system_begin_attempt
    if ! system_has_begun; then
        rm -rf -- "$system_record/earlier"
        cp -a -T -- "$system_earlier" "$system_record/earlier"
        rm -rf -- "$system_record/earlier/earlier"
        # Whoever waits for a program of this record must also wait for a program of the undo.
        ln -f -- "$system_record/lock" "$system_record/earlier/lock"
        cp -- "$system_earlier/own" "$system_record/own"
        printf '%s\n' "$system_earlier" >"$system_record/source"
        [ "$system_kind" != package ] || system_prepare_opposite_transaction
    fi
    system_begin_snapshot "$(cat "$system_earlier/1/scope")"
    [ "$system_kind" != sysctl ] || system_sysctl_record "$system_snapshot/kernel-before"
    system_record_setting before
    (
        system_revert_record=$system_record system_record=$system_record/earlier system_snapshot=''
        : >>"$system_record/notes"
        system_close_last_snapshot
        system_retain_step_versions
        "system_${system_kind}_undo"
        system_find_remaining_paths
    )
    [ "$system_kind" != sysctl ] || system_sysctl_record "$system_snapshot/kernel-after"
    system_record_setting after
    system_end_snapshot
    : >"$system_record/done"
    notes=$(awk '!seen[$0]++' "$system_record/earlier/notes" | paste -s -d ' ')
    [ -z "$notes" ] || rb_note "$notes"
    system_note_remaining_paths "$system_record/earlier"
}

system_read_opposite_transaction() { # record
    system_choose_manager
    system_transaction=$(awk 'NF { print $1, $3, $2 }' "$1/transaction")
}

system_refuse_without_installed_version() { # package=version
    rb_refuse "a rollback of the revert needs ${1%=*} ${1#*=}, which is neither in a repository nor in the cache of $system_opt_use"
}

system_prepare_opposite_transaction() {
    system_read_opposite_transaction "$system_earlier"
    system_find_units_to_stop
    rm -rf -- "$system_record/packages"
    mkdir -- "$system_record/packages"
    for system_package in $(system_select replaced); do
        system_manager obtain "$system_package" "$system_record/packages" || system_refuse_without_installed_version "$system_package"
    done
    system_pending='' system_local=''
    system_manager record_states
    cp -- "$system_earlier/old-files" "$system_record/new-files"
    cp -- "$system_earlier/new-files" "$system_record/old-files"
    [ ! -e "$system_earlier/restarted" ] || cp -- "$system_earlier/restarted" "$system_record"
    system_record_transaction
}

system_undo_check() { # run kind record option...
    local run="$1" record="$3" snapshot number file name id other_name class owner
    system_kind=$2 system_record=$rb_root/runs/$run/$record
    shift 3
    system_read_options "$@"
    system_has_begun || return 0
    if [ "$system_kind" = package ]; then
        system_check_versions
        system_check_dependencies
        system_list_files_that_use_step | while IFS=$system_tab read -r system_path _; do
            rb_report_revert changed "$system_path" "$system_path still has settings of the packages, and was changed"
        done
    fi
    system_check_moved_paths
    system_check_setting
    for number in $(system_list_snapshots); do
        snapshot=$system_record/$number
        system_list_taken_ids "$snapshot" | while read -r file name id other_name _; do
            # system_check_accounts reports an entry with the same name.
            [ "$other_name" = "$name" ] || rb_report_revert changed "$file:$other_name" \
                "the ID $id of $name in $file was given to $other_name"
        done
        while IFS=$system_tab read -r system_path class owner system_old system_new _; do
            case $system_path in /etc/passwd | /etc/shadow | /etc/group | /etc/gshadow | /etc/sub[ug]id)
                system_check_accounts "$snapshot"
                continue
                ;;
            esac
            case $class/$owner/$system_old/$system_new in
                content/own/*/-) ! rb_exists "$system_path" ;;
                content/own/*/[fl]\ *) rb_enter_recorded_parent "$system_path" && system_matches_copy "$snapshot/new$system_path" ;;
                names/*/-/*) rb_report_revert note "$system_path is moved to the directory of the revert, unless it is empty" ;;
            esac || rb_report_revert changed "$system_path" "$system_path was changed"
            [ "$system_kind" != sysctl ] || rb_report_revert_diff "$system_path" "$snapshot/old$system_path"
            rb_report_revert covers "$system_path"
        done <"$snapshot/changes"
    done
}

system_check_versions() {
    local versions left current item
    system_read_opposite_transaction "$system_record"
    versions=$(system_manager list_versions)
    printf '%s\n' "$system_transaction" | while read -r system_name left _; do
        current=$(printf '%s\n' "$versions" | awk -v name="$system_name" '$1 == name { print $2 }')
        # dnf does not list a package that can be installed in several versions.
        [ "${current:--}" = "$left" ] || [ "$system_opt_use/$current" = dnf/ ] ||
            rb_report_revert changed "package $system_name" "the package $system_name was changed to ${current:-not installed}"
        [ "$current" != "$left" ] || system_manager is_obtainable "$system_name=$left" ||
            system_refuse_without_installed_version "$system_name=$left"
        rb_report_revert covers "package $system_name"
    done
    system_describe_transaction | while read -r item; do rb_report_revert note "$item"; done
}

# The revert takes back the later package steps of the run first, so the simulation includes them.
system_check_dependencies() (
    local item
    set --
    for item in $(find "${system_record%/*}" -maxdepth 1 -name 'system-*' ! -name '*.undone*' -printf '%f\n' | sort -rV); do
        item=${system_record%/*}/$item
        if [ -e "$item/transaction" ] && [ -e "$item/1/before" ] && [ ! -e "$item/irreversible" ]; then
            set -- "$@" "$item"
        fi
        [ "$item" != "$system_record" ] || break
    done
    system_scratch=$(mktemp -d)
    trap 'rm -rf -- "$system_scratch"' EXIT
    system_simulate_undo "$system_scratch" "$@"
    while IFS= read -r item; do
        rb_report_revert changed "dependency $item" "the revert would break a package ($item), because packages were changed"
        rb_report_revert covers "dependency $item"
    done <"$system_scratch/broken"
)

# The undo merges the account files, so only the entries of the step must be unchanged.
system_check_accounts() { # snapshot
    local state name
    if [ ! -f "$1/old$system_path" ] || [ ! -f "$1/new$system_path" ]; then return 0; fi
    awk -F : 'FILENAME == ARGV[1] { old[$1] = $0; names[$1]; next } FILENAME == ARGV[2] { new[$1] = $0; names[$1]; next } { now[$1] = $0 }
        END { for (name in names) if (old[name] != new[name]) print now[name] == new[name] ? "same" : "changed", name }' \
        "$1/old$system_path" "$1/new$system_path" "$system_path" | while read -r state name; do
        [ "$state" = same ] ||
            rb_report_revert changed "$system_path:$name" "the entry of $name in $system_path was changed"
        rb_report_revert covers "$system_path:$name"
    done
}

system_restore_command_file_earlier() {
    local run="$1" earlier_number="$2" record="$3"
    system_earlier=$rb_root/runs/$run/${record%-*}-$earlier_number
    [ -d "$system_earlier" ] || rb_refuse "this host no longer has the files of run $run"
    [ ! -s "$rb_run/$record/target/left" ] || return 0
    system_entry=$system_earlier/target
    [ ! -d "$system_earlier/link" ] || system_entry=$system_earlier/link
    system_save_command_file "$(readlink -- "$system_entry/path")" "$record"
    rb_mark_changed
    rm -rf -- "$rb_run/earlier"
    cp -a -T -- "$system_earlier" "$rb_run/earlier"
    (system_restore_command_file earlier)
    # The saved files count as the work of this action up to now.
    touch -- "$rb_run/$record/saved"
    system_record_command_file "$record"
}

system_restore_command_file_check() { # run record
    for system_entry in "$rb_root/runs/$1/$2/link" "$rb_root/runs/$1/$2/target"; do
        [ -d "$system_entry" ] || continue
        rb_version=absent
        if system_enter_command_entry "$system_entry"; then rb_read_version "$rb_leaf"; fi
        [ "$rb_version" = "$(cat "$system_entry/left")" ] || rb_report_revert changed "$system_path" "$system_path was changed"
        rb_report_revert_diff "$system_path" "$system_entry/original"
        rb_report_revert covers "$system_path"
    done
}
