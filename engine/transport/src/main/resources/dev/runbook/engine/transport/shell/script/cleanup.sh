# Measures the artifacts that a finished run retained on this node, checks whether they are in use, and removes them.
# Globals: rb_bytes rb_code rb_config_files rb_line rb_name rb_record rb_target_run rb_used_by

# Sets rb_used_by to the file, link or process that still needs the directory. Returns 1 if the directory is unused. A
# stopped member still needs its data. The directory name contains the run ID, so any occurrence of the name refers to
# this directory, regardless of the path, link or mount that leads to it.
rb_is_in_use() { # directory (rb_target_run holds the run ID)
    rb_name=${1##*/}
    case $rb_name in .*) rb_name=/$rb_name ;; esac
    rb_is_in_configuration || rb_is_link_target || rb_has_process
}

# Searches configuration files for the directory name. A service's configuration can be anywhere, so the search also
# covers the files that its units and containers refer to, and the files that those files refer to. The plugins supply
# rb_config_paths and rb_service_names (see ConfigurationConventions).
rb_is_in_configuration() {
    # shellcheck disable=SC2086 # the patterns must be expanded
    rb_config_files=$(find -L /etc /run/systemd /usr/local/lib/systemd /usr/lib/systemd ${rb_config_paths-} \
        /var/lib/docker/containers/*/hostconfig.json \
        /var/lib/containers/storage/*-containers/*/userdata/config.json -type f -size -2048 2>/dev/null) || :
    rb_is_in_config_files && return 0
    [ -n "${rb_service_names-}" ] || return 1
    rb_config_files=$(rb_grep_config_files -lsIiF -e "$rb_service_names") || :
    for _ in 1 2 3; do
        rb_config_files=$(rb_grep_config_files -hosIE '/[[:alnum:]_.@%+/-]+' | sort -u | rb_list_config_files) || :
        rb_is_in_config_files && return 0
    done
    return 1
}

# Searches the files in rb_config_files for the directory name. The run's own retained artifacts are ignored, because
# they also contain the name and are removed together with the directory.
rb_is_in_config_files() {
    rb_used_by=$(rb_grep_config_files -lsF -e "$rb_name" | grep -vF "runbook-$rb_target_run/" | head -n 1) || :
    [ -n "$rb_used_by" ]
}

rb_grep_config_files() { # option...
    printf '%s\n' "$rb_config_files" | tr '\n' '\000' | xargs -0 -r grep "$@" -- /dev/null
}

# Reads one path per line. Prints each path that is a file. For each directory, prints the files that have the extension
# of a configuration file.
rb_list_config_files() {
    local path file
    while IFS= read -r path; do
        for file in "$path" "$path"/*.yaml "$path"/*.yml "$path"/*.json "$path"/*.conf "$path"/*.env; do
            [ ! -f "$file" ] || printf '%s\n' "$file"
        done
    done
}

# Searches for symbolic links to the directory, because a data directory may be a link to the actual location of the
# data.
rb_is_link_target() {
    rb_used_by=$(find / -maxdepth 5 \( -path /proc -o -path /sys -o -path /run -o -path '/var/lib/containerd' -o -path /var/lib/docker \
        -o -path '/var/lib/*/pods' -o -name "*runbook-$rb_target_run" \) -prune -o -type l -lname "*$rb_name*" -print 2>/dev/null |
        head -n 1) || :
    [ -n "$rb_used_by" ]
}

# Searches all containers and the host for a process that has something in the directory open or mounted, or that has
# the directory name in its arguments or environment.
rb_has_process() {
    local pid item
    rb_used_by=$({
        # Ignore the errors caused by processes that exit during the search.
        find /proc/[0-9]*/fd /proc/[0-9]*/cwd -lname "*$rb_name*" || :
        # shellcheck disable=SC2062 # the patterns are file names
        printf '%s\n' "$rb_name" | grep -lsF -f - /proc/[0-9]*/mountinfo /proc/[0-9]*/cmdline /proc/[0-9]*/environ
    } 2>/dev/null | while IFS=/ read -r _ _ pid _; do
        { read -r item <"/proc/$pid/comm"; } 2>/dev/null || continue
        # Skip processes that belong to another search for the same directory.
        case $item in find | grep | xargs) continue ;; esac
        printf 'process %s' "$pid"
        break
    done) || :
    [ -n "$rb_used_by" ]
}

# Succeeds only for a directory whose name contains the run ID, and that no other user has put in the place of the one
# that the run created.
rb_is_retained_by() {
    local run="$1" directory="$2" created
    case ${directory##*/} in
        "runbook-$run" | ".runbook-$run" | *".runbook-$run") ;;
        *) rb_refuse "$directory does not belong to run $run" ;;
    esac
    rb_enter_parent "$directory" && [ -d "$rb_leaf" ] && [ ! -L "$rb_leaf" ] || return 1
    [ -f "$rb_root/runs/$run/directories" ] && rb_is_replaceable "$rb_path" || return 0
    while read -r created _; do
        if rb_has_identity "$rb_leaf" "$created"; then return 0; fi
    done <"$rb_root/runs/$run/directories"
    return 1
}

# Sets rb_used_by to a marker that says that the directory holds the only copy of replaced data (see OnlyCopyMarker).
# The search includes subdirectories, because a directory of one run can end up inside a directory of another run.
rb_holds_only_copy() { # directory named-run (whose markers are ignored; "-" for none)
    rb_used_by=
    case $1 in *"runbook-$2") ;; *) [ ! -d "$1/ONLY-COPY" ] || rb_used_by=$1/ONLY-COPY ;; esac
    [ -n "$rb_used_by" ] ||
        rb_used_by=$(find "$1" -xdev -type d -name ONLY-COPY ! -path "*runbook-$2/ONLY-COPY" 2>/dev/null | head -n 1)
    [ -n "$rb_used_by" ]
}

# Prints the paths below a directory that the plugins do not know as files of their services, without the contents of
# such paths. See ConfigurationConventions.
rb_list_foreign_paths() { # directory [pattern-of-the-paths-to-examine]
    local directory="$1" listed line
    find "$directory" -mindepth 1 -xdev 2>/dev/null | grep -aE -e "${2-/}" | grep -avE -e "$rb_data_files" | {
        listed=//
        while IFS= read -r line; do
            case $line in "$listed"/*) continue ;; esac
            listed=$line
            printf '%s\n' "$line"
        done
    }
}

# Sets rb_used_by to a file that somebody has stored among the data of a service, and that has moved with that data.
rb_holds_foreign_file() { # directory
    [ -n "${rb_data_directories-}" ] || return 1
    rb_used_by=$(rb_list_foreign_paths "$1" "$rb_data_directories" | head -n 1)
    [ -n "$rb_used_by" ] || return 1
    rb_used_by="$rb_used_by, which somebody else has stored there. Move or delete it, and repeat the cleanup"
}

# Sets rb_used_by to the reason why a directory of a run must stay. Returns 1 if the directory can be removed.
rb_must_keep() { # directory (rb_target_run holds the run ID)
    rb_holds_only_copy "$1" "$rb_target_run" || rb_holds_foreign_file "$1" || rb_is_in_use "$1"
}

rb_measure_directory() { # directory (sets rb_bytes)
    rb_bytes=$(du -sx -B1 -- "$1" 2>/dev/null | cut -f 1)
    rb_bytes=${rb_bytes:-0}
}

rb_list_retained() { # run directory...
    local item
    rb_require_own_root
    rb_target_run=$1
    shift
    for item in "$@"; do
        rb_is_retained_by "$rb_target_run" "$item" || continue
        rb_measure_directory "$item"
        rb_must_keep "$item" || :
        printf '%s\t%s\t%s\n' "$rb_bytes" "$item" "$rb_used_by"
    done
    if [ -d "$rb_root/runs/$rb_target_run" ]; then
        rb_measure_directory "$rb_root/runs/$rb_target_run"
        rb_holds_only_copy "$rb_root/runs/$rb_target_run" "$rb_target_run" || :
        printf '%s\t%s\t%s\n' "$rb_bytes" "$rb_root/runs/$rb_target_run" "$rb_used_by"
        (rb_list_holdings "$rb_target_run")
    fi
}

# Lists the directories that rb_remove_holdings deletes.
rb_list_holdings() { # run
    set +f
    for rb_record in "$rb_root/runs/$1"/path-*.holding; do
        [ -f "$rb_record" ] || continue
        rb_record=${rb_record%.holding}
        rb_read_holding_record
        case $rb_holding in */".runbook-$1".*) ;; *) continue ;; esac
        [ -d "$rb_holding" ] || continue
        rb_measure_directory "$rb_holding"
        rb_holds_only_copy "$rb_holding" "$1" || :
        # A tab or a line break in the path would break the format of the list.
        printf '%s\t%s\t%s\n' "$rb_bytes" "$(printf %s "$rb_holding" | tr '\t\n' '??')" "$rb_used_by"
    done
}

rb_remove_named_run() { # run directory...
    rb_remove_retained "$@"
    rb_list_retained "$@"
}

rb_remove_unnamed_run() { # run directory...
    rb_remove_unless_marked "$@"
    rb_list_retained "$@"
}

# What a rollback or a revert has moved away (see rb_retain_foreign_data and rb_retain_version) is an only copy too.
rb_holds_moved_data() { # run
    local run="$1"
    set +f
    set -- "$rb_root/runs/$run"/path-*.displaced-*
    [ -d "$rb_root/runs/$run/retained" ] || rb_exists "$1"
}

rb_remove_unless_marked() { # run directory...
    local target_run="$1" item
    shift
    if rb_holds_moved_data "$target_run"; then return 0; fi
    for item in "$@"; do
        if rb_is_retained_by "$target_run" "$item" && rb_holds_only_copy "$item" -; then return 0; fi
    done
    rb_remove_retained "$target_run" "$@"
}

# Removes the directories of a run, except for those that are in use or hold the only copy of another run's data.
rb_remove_retained() { # run directory...
    local removed_all item
    rb_require_own_root
    rb_target_run=$1
    shift
    if [ -e "$rb_lock/owner" ]; then
        rb_read_holder
        [ "$rb_holder" != "$rb_target_run" ] || rb_refuse "run $rb_target_run still holds the lock on this host"
    fi
    removed_all=yes
    for item in "$@"; do
        rb_is_retained_by "$rb_target_run" "$item" || continue
        if rb_must_keep "$item"; then
            removed_all=
            continue
        fi
        rm -rf --one-file-system -- "$rb_leaf"
        sync .
    done
    # Remove the node's record of the run last, so that an interrupted cleanup can be repeated.
    if [ -n "$removed_all" ] && [ -d "$rb_root/runs/$rb_target_run" ] &&
        ! rb_holds_only_copy "$rb_root/runs/$rb_target_run" "$rb_target_run" &&
        rb_remove_holdings "$rb_root/runs/$rb_target_run"; then
        rb_keep_fence "$rb_target_run"
        rm -rf --one-file-system -- "$rb_root/runs/$rb_target_run"
        sync "$rb_root/runs"
    fi
}

# Leaves a marker for a run that a later process has continued. The first controller may still see the run as
# unfinished, and the journal that is about to be removed is what keeps that controller from executing the run again.
rb_keep_fence() { # run
    [ -f "$rb_root/runs/$1/released/owner" ] || return 0
    rb_read_holder "$rb_root/runs/$1/released/owner"
    [ "$rb_holder_epoch" != 1 ] || return 0
    # An empty file needs no free block.
    : >"$rb_root/runs/$1.ended"
    sync "$rb_root/runs"
}

# Prints pairs of fields (RetentionRecords.java): a kind of change and its path, or another run and its entry. The file
# "series" in a run's directory exists only if the run has finished. Its first line is the entry, and the other lines
# name the run's directories.
rb_print_retention_records() { # run series
    local run="$1" item
    rb_require_own_root
    rb_print_changed_paths "$rb_root/runs/$run"/path-*[0-9]
    if rb_holds_moved_data "$run"; then printf '%s\000' moved-data -; fi
    for item in "$rb_root"/runs/*/series; do
        { read -r rb_line <"$item"; } 2>/dev/null || continue
        item=${item%/series}
        case $rb_line in "$2 "*) [ "${item##*/}" = "$run" ] || printf '%s\000' "${item##*/}" "$rb_line" ;; esac
    done
    # See rb_record_original.
    [ ! -f "$rb_root/runs/$run/originals" ] || cat -- "$rb_root/runs/$run/originals"
}

# Removes the expired runs and then adds a finished run. The removal comes first, because it may free the space that the
# new record needs.
rb_add_to_series() { # run entry expired-runs directory...
    local run="$1" series_file series_entry expired_runs failed_runs expired_run
    rb_require_own_root
    [ -d "$rb_root/runs/$run" ] || return 0
    series_file=$rb_root/runs/$run/series
    series_entry=$2
    expired_runs=$3
    shift 3
    failed_runs=
    for expired_run in $expired_runs; do
        # A run that cannot be removed must not keep the other runs from being removed. `set -e` would have no effect
        # in a subshell that is part of a condition.
        set +e
        (
            set -e
            rb_remove_expired_run "$expired_run"
        )
        rb_code=$?
        set -e
        [ "$rb_code" = 0 ] || failed_runs="$failed_runs $expired_run"
    done
    printf '%s\n' "$series_entry" "$@" >"$series_file.new"
    mv -T -- "$series_file.new" "$series_file"
    sync "$series_file" "${series_file%/*}"
    [ -z "$failed_runs" ] || rb_fail "cannot remove the files of these runs:$failed_runs"
}

rb_remove_expired_run() { # run
    local run="$1" item
    # Another run of the series may have ended at the same time.
    [ -e "$rb_root/runs/$run/series" ] || return 0
    {
        read -r _
        while IFS= read -r item; do set -- "$@" "$item"; done
    } <"$rb_root/runs/$run/series"
    rb_remove_unless_marked "$@"
}
