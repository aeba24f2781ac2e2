# Decides which consecutive writes can share their processes and syncs, and journals them together. path-staging.sh
# performs the writes. See docs/maintainers/hosts.md.
#
# A group never reports an error. It completes a prefix of its writes and discards the others. Those then run alone, so
# a failure has its usual message, belongs to the right action, and stops the later actions.
#
# For the action at index I, WriteGroup.java defines the functions rb_write_I, which calls rb_select_write, and
# rb_content_I, which sets rb_write_content. The paths have no line breaks or backslashes, so a list has one path on each
# line.
# Globals: rb_account rb_change rb_directory rb_entries rb_existing_paths rb_group_accounts rb_group_distance rb_group_end
#   rb_group_inodes rb_group_members rb_group_mount rb_group_parents rb_group_plan rb_group_results rb_group_sums rb_install_count
#   rb_leaf rb_new_mode rb_newline rb_next_group rb_next_write rb_number rb_old_gid rb_old_mode rb_old_uid rb_parent rb_path
#   rb_pinned rb_positioned_run rb_record rb_result rb_seen_versions rb_shared_record rb_slot rb_text rb_write_group
#   rb_write_index rb_write_kind rb_write_mode rb_write_name rb_write_number rb_write_owner rb_write_record rb_write_size
#   rb_write_source rb_write_sum

rb_newline='
'

rb_select_write() { # number kind record path mode owner group name-in-directory public|secret size sha256
    rb_write_number=$1 rb_write_kind=$2 rb_write_record=$3 rb_path=$4 rb_write_mode=$5 rb_write_owner=$6 rb_write_group=$7
    rb_write_name=$8 rb_write_source=$9 rb_write_size=${10} rb_write_sum=${11} rb_leaf=$4 rb_pinned=$4
    rb_record=$rb_run/path-$3 rb_slot=/${4##*/} rb_parent=${4%/*}
    rb_parent=${rb_parent:-/}
}

# Runs the writes with the given indexes, and reports one result for each, as rb_run_action does.
rb_run_writes() {
    local first="$1" last="$2"
    rb_next_write=$first rb_next_group=$first rb_group_distance=1
    [ "$rb_no_copy" != unknown ] || rb_detect_no_copy
    while [ -z "$rb_stopped" ] && [ "$rb_next_write" -le "$last" ]; do
        if [ "$rb_next_write" -ge "$rb_next_group" ] && [ "$rb_next_write" -lt "$last" ]; then
            rb_run_write_group "$last"
            continue
        fi
        "rb_write_$rb_next_write"
        "rb_content_$rb_next_write"
        rb_run_action "$rb_next_write" "$rb_write_number" "$rb_write_kind" mutating rb_with_account_ids rb_write_file \
            "$rb_write_record" "$rb_path" "$rb_write_mode" "$rb_write_owner" "$rb_write_group" "$rb_write_name" \
            "$rb_write_source" "$rb_write_content" "$rb_write_size" "$rb_write_sum"
        rb_next_write=$((rb_next_write + 1))
    done
}

# Tries a group that starts at rb_next_write. Advances that index, and sets rb_next_group to the index of the next try.
rb_run_write_group() { # last
    local last="$1" status
    rb_number=-
    rb_text=$(
        set -eu
        exec 2>/dev/null 4>/dev/null
        rb_commit_write_group "$last"
    )
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $rb_text
    if [ $# = 0 ]; then
        # Without the growing distance, a long series of unsuitable writes would be examined again for each of them.
        rb_next_group=$((rb_next_write + rb_group_distance)) rb_group_distance=$((rb_group_distance * 2))
        return 0
    fi
    rb_next_group=$1 rb_group_distance=1 rb_positioned_run=
    shift
    (
        set -eu
        rb_settle_write_group "$@"
    ) >&2
    status=$?
    if [ "$status" != 0 ] || ! rb_find_journal_end; then
        # The next action reports a lost lock. Otherwise, only the end of the connection can tell the controller that
        # several outcomes are unknown.
        rb_holds_lock "$rb_run_id" "$rb_epoch" || return 0
        printf '%s\n' "cannot record or discard the writes of a group of files" >&2
        exit 1
    fi
    rb_report_group_results "$@"
}

# Prints what rb_print_end_marks would print for each result. Each write can become an SSH packet, so the marks are collected.
rb_report_group_results() { # done|already...
    local marks='' error_marks=''
    for rb_result; do
        [ "$rb_result" != already ] || marks="$marks$rb_newline$rb_nonce already$rb_newline"
        marks="$marks$rb_newline$rb_nonce end $rb_next_write 0$rb_newline"
        error_marks="$error_marks$rb_newline$rb_nonce end $rb_next_write$rb_newline"
        rb_next_write=$((rb_next_write + 1))
    done
    printf '%s' "$error_marks" >&2
    printf '%s' "$marks" >&4 || :
}

# Undoes the members without a result, and journals the results. "refused" means that an action has changed nothing.
rb_settle_write_group() { # done|already...
    local entries
    rb_require_current_session
    rb_write_index=$rb_next_group
    while [ "$rb_write_index" -gt $((rb_next_write + $#)) ]; do
        rb_write_index=$((rb_write_index - 1))
        "rb_write_$rb_write_index"
        (rb_undo_recorded_change)
    done
    rb_write_index=$rb_next_write entries=
    "rb_write_$rb_write_index"
    rb_release_shared_holding "$rb_record.shared" -
    while [ "$rb_write_index" -lt "$rb_next_group" ]; do
        "rb_write_$rb_write_index"
        entries="$entries${1:-refused} $rb_write_number$rb_newline" rb_write_index=$((rb_write_index + 1))
        [ $# = 0 ] || shift
    done
    rb_find_journal_end
    rb_call_with_lines "$entries" rb_append_entries
}

# Prints the index after the last member before it writes anything, and the results once they are durable.
rb_commit_write_group() {
    local last="$1" results result
    if rb_is_cancelled; then return 0; fi
    rb_require_current_session
    rb_terminate_leftover "$rb_run"
    rb_find_group_candidates "$last"
    [ "$rb_group_end" -gt $((rb_next_write + 1)) ] || return 0
    rb_examine_group_candidates
    [ "$rb_group_end" -gt $((rb_next_write + 1)) ] || return 0
    printf '%s\n' "$rb_group_end"
    rb_call_with_lines "$rb_entries" rb_append_entries
    # After a kill, a resume must not take the renamed files for the edits of somebody else (edits.sh).
    printf '%s\n' '- begun' 1<>"$rb_run/verdict"
    rb_install_count=0
    if [ -n "$rb_group_plan" ]; then
        rb_create_shared_holding
        rb_stage_files "$rb_group_plan"
        rb_record_members "$rb_group_plan"
        # Another program may have changed or restricted a file during the syncs.
        [ "$(rb_print_versions "$rb_existing_paths")" = "$rb_seen_versions" ] || return 0
        rb_install_members "$rb_group_plan"
    fi
    results=
    for result in $rb_group_results; do
        [ "$result" = already ] || rb_install_count=$((rb_install_count - 1))
        [ "$rb_install_count" -ge 0 ] || break
        results="$results $result"
    done
    printf '%s\n' "$results"
}

# Calls a command with the lines of a list as further arguments, unless the list is empty.
rb_call_with_lines() { # list command...
    local saved_separators
    [ -n "$1" ] || return 0
    saved_separators=$IFS IFS=$rb_newline
    set -f
    # shellcheck disable=SC2086 # split into lines on purpose
    set -- "$@" $1
    IFS=$saved_separators
    shift
    "$@"
}

rb_print_versions() { # list
    rb_call_with_lines "$1" stat -c %a:%u:%g:%s:%.9Y --
}

# Sets rb_group_end to the first write that cannot join because of its path. Members have different base names, so that
# one directory can hold them all, and so that no member is an alias of another.
rb_find_group_candidates() {
    local last="$1" group_names=/
    rb_group_end=$rb_next_write rb_group_parents=$rb_newline rb_group_mount='' rb_existing_paths=
    while [ "$rb_group_end" -le "$last" ]; do
        "rb_write_$rb_group_end"
        case $group_names in *"$rb_slot/"*) break ;; esac
        if rb_has_change_files || ! rb_check_group_parent || [ -L "$rb_path" ]; then break; fi
        if [ -e "$rb_path" ]; then
            if [ ! -f "$rb_path" ] || [ ! -r "$rb_path" ]; then break; fi
            rb_existing_paths=$rb_existing_paths$rb_path$rb_newline
        fi
        group_names=$group_names${rb_slot#/}/ rb_group_end=$((rb_group_end + 1))
        # These files decide which IDs the owners of later writes have.
        case $rb_slot in /passwd | /group | /nsswitch.conf) break ;; esac
    done
}

# Succeeds if rb_parent is on the mount of the group, and no other user can change a name in it or on the way to it. Full
# paths are then as safe as the descriptors of entries.sh. Adds "PARENT//START-OF-RECORD" to rb_group_parents.
rb_check_group_parent() {
    case $rb_group_parents in *"$rb_newline$rb_parent//"*) return 0 ;; esac
    rb_enter_physical_directory "$rb_parent" || return 1
    rb_directory=$rb_parent
    set -- "$rb_parent"
    while [ "$rb_directory" != / ]; do
        rb_find_parent "$rb_directory"
        set -- "$rb_directory" "$@"
    done
    # The order is from the top down, so each directory is examined after its name is known to be stable.
    rb_text=$(exec stat -c '%u %f %d %i:%.9W:%u' -- "$@") || return 1
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $rb_text
    while :; do
        rb_is_trusted_user "$1" && [ $((0x$2 & 0170000)) = $((0040000)) ] || return 1
        [ $# != 4 ] || break
        # A sticky directory protects the next directory, whose owner is trusted.
        [ $((0x$2 & 022)) = 0 ] || [ $((0x$2 & 01000)) != 0 ] || return 1
        shift 4
    done
    [ $((0x$2 & 022)) = 0 ] && rb_find_mount "$rb_parent" || return 1
    [ "${rb_group_mount:=$rb_mount:$3}" = "$rb_mount:$3" ] || return 1
    rb_find_mount_point replaced
    rb_group_parents="$rb_group_parents$rb_parent//${#rb_mount_point} $4$rb_newline"
}

# Sets rb_group_plan to the members that change a file (path-staging.sh). Sets rb_group_results and rb_entries to the
# expected results and the journal entries of all writes. Lowers rb_group_end to the first write that cannot join because
# of its file.
rb_examine_group_candidates() {
    local group_states
    rb_seen_versions=$(rb_print_versions "$rb_existing_paths")
    group_states=$(rb_call_with_lines "$rb_existing_paths" stat -c '%a %u %g %s %h %i' --)
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $group_states
    rb_hash_group_candidates "$@"
    rb_write_index=$rb_next_write rb_group_plan='' rb_group_members='' rb_entries='' rb_group_inodes=/ rb_group_accounts=
    rb_group_results=
    while [ "$rb_write_index" -lt "$rb_group_end" ]; do
        "rb_write_$rb_write_index"
        rb_find_cached_account passwd "$rb_write_owner" || break
        rb_write_owner=$rb_account
        rb_find_cached_account group "$rb_write_group" || break
        rb_write_group=$rb_account
        if rb_is_existing_candidate; then
            rb_admit_existing_file "$1" "$2" "$3" "$5" "$6" || break
            shift 6
        else
            rb_plan_new_file private
        fi
        case $rb_change in
            created) rb_group_members="$rb_group_members$rb_write_record ${rb_parent%/}/$rb_newline" ;;
            replaced) rb_group_members=$rb_group_members$rb_write_record$rb_newline ;;
        esac
        if [ "$rb_change" = already ]; then
            rb_group_results="$rb_group_results already"
        else
            rb_group_results="$rb_group_results done"
            rb_group_plan="$rb_group_plan $rb_write_index,$rb_change,$rb_new_owner,$rb_new_mode"
        fi
        rb_entries="${rb_entries}started $rb_write_number $rb_write_kind$rb_newline"
        rb_write_index=$((rb_write_index + 1))
    done
    rb_group_end=$rb_write_index
}

rb_is_existing_candidate() {
    case $rb_newline$rb_existing_paths in *"$rb_newline$rb_path$rb_newline"*) ;; *) return 1 ;; esac
}

# Sets rb_group_sums to the output of sha256sum for the files that already have the requested size.
rb_hash_group_candidates() { # (mode uid gid size links inode)...
    local list='' write_index
    write_index=$rb_next_write
    while [ $# != 0 ]; do
        "rb_write_$write_index"
        write_index=$((write_index + 1))
        rb_is_existing_candidate || continue
        [ "$4" != "$rb_write_size" ] || list=$list$rb_path$rb_newline
        shift 6
    done
    rb_group_sums=$rb_newline$(rb_call_with_lines "$list" sha256sum --)$rb_newline
}

# Sets rb_account to an ID, or to nothing if none is requested. Fails for an unknown name.
rb_find_cached_account() { # passwd|group name|id
    rb_account=$2
    case $2 in *[!0-9]*) ;; *) return 0 ;; esac
    case $rb_group_accounts in
        *"/$1:$2:"*)
            rb_account=${rb_group_accounts#*"/$1:$2:"}
            rb_account=${rb_account%%/*}
            ;;
        *)
            rb_account=$(rb_print_account_id "$1" "$2") && [ -n "$rb_account" ] || return 1
            rb_group_accounts=$rb_group_accounts/$1:$2:$rb_account
            ;;
    esac
}

# Sets rb_change, rb_new_owner and rb_new_mode. Fails for a file that needs the further checks of rb_write_file.
rb_admit_existing_file() { # mode uid gid links inode
    local mode="$1" links="$4" inode="$5"
    # Different names can mean one file if the file system ignores case.
    case $rb_group_inodes in *"/$inode/"*) return 1 ;; esac
    rb_group_inodes=$rb_group_inodes$inode/ rb_old_mode=$mode rb_old_uid=$2 rb_old_gid=$3
    [ "$links" = 1 ] && [ $((0$mode & 06000)) = 0 ] || return 1
    ! rb_takes_file_from_other_user || return 1
    rb_plan_replacement
    rb_new_mode=${rb_new_mode:+$rb_mode}
    case $rb_group_sums in *"$rb_newline$rb_write_sum  $rb_path$rb_newline"*)
        rb_change=already
        [ -z "$rb_new_owner$rb_new_mode" ]
        ;;
    esac
}

rb_create_shared_holding() {
    "rb_write_$rb_next_write"
    rb_shared_record=$rb_record.shared rb_record=$rb_record.shared
    rb_create_holding
    printf '%s' "$rb_group_members" >"$rb_shared_record"
    mkdir -- "$rb_held/new" "$rb_held/original"
}

# Does for all members what rb_write_path_record does for one. The text of the records is synced once, in the log. Their
# own files are created afterwards, and need only durable names (path-records.sh).
rb_write_group_records() { # path-to-sync...
    local list
    # shellcheck disable=SC2086 # split into fields on purpose
    list=$(rb_print_log_lines $rb_staged_versions)
    # The first line break ends a line that an interrupted attempt has left incomplete.
    printf '\n%s\n' "$list" >>"$rb_run/path-log"
    sync "$rb_run/path-log" "$rb_shared_record" "$rb_shared_record.holding" "$rb_held/new" "$rb_held/original" "$rb_held/.." "$@"
    rb_call_with_lines "$list" rb_write_member_records
}

rb_print_log_lines() { # version...
    local checked_parent='' name planned
    name=${rb_shared_record##*/}
    for planned in $rb_group_plan; do
        rb_select_member "$planned"
        if [ "$rb_parent" != "$checked_parent" ]; then
            rb_text=${rb_group_parents#*"$rb_newline$rb_parent//"}
            rb_text=${rb_text%%"$rb_newline"*} checked_parent=$rb_parent
        fi
        rb_describe_installation "$1"
        printf '%s\n' "$rb_write_record $name$rb_slot//$rb_text $rb_details//$rb_path//-//"
        shift
    done
}

# Fails if the batch is cancelled, or if another program has taken the name of the selected member.
rb_may_continue_group() {
    rb_require_current_session
    if rb_is_cancelled || [ -L "$rb_path" ]; then return 1; fi
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if [ "$rb_change" = created ]; then [ ! -e "$rb_path" ]; else [ "$rb_path" -ef "$rb_held/original$rb_slot" ]; fi
}
