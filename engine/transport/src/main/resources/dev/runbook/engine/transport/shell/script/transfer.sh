# Transfers files to and from the node. The file content is sent over a separate connection.
# Globals: rb_archive rb_dereference rb_path rb_removed rb_seconds rb_sum rb_upload

# Sets rb_upload to the real location of an upload. The controller does not know the directory of a run on this host,
# and writes /<runbook-RUN>/NAME for a file in that directory.
rb_locate_upload() { # path
    rb_upload=$1
    case $1 in '/<runbook-'*'>/'*)
        rb_upload=${1#'/<runbook-'}
        rb_upload=$rb_root/runs/${rb_upload%%'>/'*}/${rb_upload#*'>/'}
        ;;
    esac
}

# Enters the directory of an upload, whose name is then in rb_leaf.
rb_enter_upload_directory() { # path
    rb_locate_upload "$1"
    if [ "$rb_upload" = "$1" ]; then rb_require_private_parent "$1"; else rb_require_parent "$rb_upload"; fi
}

# Marks this shell and every process that it starts as a receiver of a file. Closing the connection does not end such
# processes, so a download or a delayed write would go on after the rollback. The mark is an inherited descriptor, which
# a process keeps when its parent exits.
rb_mark_receiver() { # run
    { command exec 9<"$rb_root/runs/$1/session"; } 2>/dev/null || :
}

# Kills the receivers of the run in rb_run. The search is repeated, because a receiver may just have started a process.
# A process that waits for a hung disk does not exit, so the repetitions are limited.
rb_kill_receivers() {
    local receiver item
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        receiver=
        for item in /proc/[0-9]*; do
            # shellcheck disable=SC3013 # POSIX has -ef since 2024, and dash and BusyBox had it long before
            [ "$item/fd/9" -ef "$rb_run/session" ] || continue
            receiver=${item#/proc/}
            kill -KILL "$receiver" 2>/dev/null || :
        done
        [ -n "$receiver" ] || return 0
        sleep 0.1
    done
}

rb_abort_transfer() {
    rb_require_current_session
    rb_kill_receivers
}

rb_begin_upload() { # path sha256
    rb_enter_upload_directory "$1"
    if rb_exists "$rb_leaf"; then
        if [ -f "$rb_leaf" ]; then
            rb_compute_sha256 "$rb_leaf"
            if [ "$rb_sum" = "$2" ]; then rb_exit_already_done; fi
        fi
        rb_refuse "$rb_upload already exists with different content"
    fi
}

# Reports the compression format that this node can decompress, the number of MiB that an interrupted transfer left
# behind, and the SHA-256 of that partial data.
rb_inspect_partial_file() {
    local path="$1" file compression received_mib
    rb_enter_upload_directory "$path"
    file=$rb_leaf
    compression=none
    if rb_has_command zstd; then compression=zstd; elif rb_has_command gzip; then compression=gzip; fi
    received_mib=0
    rb_sum=-
    if [ -f "$file.part" ] && [ ! -L "$file.part" ]; then
        received_mib=$(($(stat -c %s -- "$file.part") / 1048576))
    fi
    if [ "$received_mib" -gt 0 ]; then
        dd of="$file.part" bs=1048576 seek="$received_mib" count=0 status=none </dev/null
        rb_compute_large_sha256 "$file.part"
    fi
    rb_send_message measured "$compression $received_mib $rb_sum"
}

# Receives a file. Receiving uses at most one CPU and runs at normal priority, because a lower priority would stall the
# transfer on a busy node. If other hosts fetch the file from this host, a compressed copy is kept during the transfer.
rb_receive() { # path zstd|gzip|none received-mib shared
    local path="$1" compression="$2" received_mib="$3" is_shared="$4" file
    rb_enter_upload_directory "$path"
    file=$rb_leaf
    rm -f -- "$file.part.$compression"
    # dd only truncates the file and sets the offset. The decompressor then writes to the file without another pipe.
    dd of="$file.part" bs=1048576 seek="$received_mib" count=0 status=none </dev/null
    if [ "$received_mib $is_shared" = "0 true" ] && [ "$compression" != none ]; then tee -- "$file.part.$compression" <&3; else cat <&3; fi | {
        dd bs=1048576 seek="$received_mib" count=0 status=none </dev/null
        rb_decompress "$compression"
    } 1<>"$file.part"
    rm -f -- "$file.part.$compression"
}

# Replaces the subshell of a pipeline, so that a signal to that process ends the writer. A writer that outlived its
# transfer could overwrite later changes, such as those of a database.
rb_decompress() { # zstd|gzip|none
    case $1 in
        zstd) exec zstd -dcq ;;
        gzip) exec gzip -dc ;;
        none) exec cat ;;
    esac
}

# Syncs a received file, and sets rb_sum to its SHA-256. The sync waits for the disk and the hash needs a CPU, so they
# run at the same time.
rb_sync_and_hash() { # file
    sync "$1" 3<&- 4>&- 9>&- &
    rb_compute_large_sha256 "$1"
    wait $!
}

rb_finish_upload() {
    local path="$1" sha256="$2" mode="$3" owner="$4"
    rb_enter_upload_directory "$path"
    rb_report_progress_now "syncing the received file and verifying its SHA-256"
    rb_sync_and_hash "$rb_leaf.part"
    [ "$rb_sum" = "$sha256" ] || rb_fail "$rb_upload was corrupted in transit: its SHA-256 is $rb_sum, expected $sha256"
    # A file in the run's directory stays private to the user of this shell, who may not be root.
    if [ "$rb_upload" = "$path" ]; then
        chown "$owner" "$rb_leaf.part"
        chmod "$mode" "$rb_leaf.part"
    fi
    rb_rename "$rb_leaf.part" "$rb_leaf"
    sync .
}

# Completes several small uploads into the run's directory (UploadGroup.java).
rb_store_uploads() { # (path text)...
    local unwritten
    rb_require_current_session
    unwritten=$(($# / 2))
    while [ "$unwritten" -gt 0 ]; do
        rb_require_run_path "$1"
        rb_locate_upload "$1"
        printf '%s' "$2" >"$rb_upload.part"
        shift 2
        set -- "$@" "$rb_upload.part"
        unwritten=$((unwritten - 1))
    done
    sync "$@"
    for rb_upload; do mv -fT -- "$rb_upload" "${rb_upload%.part}"; done
    sync "$rb_run"
}

rb_discard_uploads() { # path...
    local item
    rb_require_current_session
    for item; do
        rb_require_run_path "$item"
        rb_locate_upload "$item"
        rm -f -- "$rb_upload" "$rb_upload.part"
    done
}

# Undoes a complete or partial file transfer.
rb_remove_uploaded_file() { # path
    local path="$1" file
    rb_require_run_path "$path"
    rb_locate_upload "$path"
    rb_enter_work_parent "$rb_upload" || rb_exit_already_done
    file=$rb_leaf
    rb_removed=
    if [ -f "$file" ] && [ ! -L "$file" ]; then
        rm -f -- "$file"
        rb_removed=yes
    fi
    rb_remove_partial_files "$file"
    [ -n "$rb_removed" ] || rb_exit_already_done
}

# Removes the partial files of all attempts: <path>.part, and <path>.part.<number>.<time> for an attempt that was
# followed by another attempt.
rb_remove_partial_files() { # name-in-working-directory
    local item
    for item in "$1".part "$1".part.*; do
        rb_exists "$item" || continue
        rm -rf --one-file-system -- "$item"
        rb_removed=yes
    done
    sync .
}

# Refuses a path outside this run's directories. A run deletes files only inside a directory whose name contains the run
# ID.
rb_require_run_path() { # path
    case $1 in
        */../* | */..) ;;
        "/<runbook-$rb_run_id>/"* | *"runbook-$rb_run_id/"* | */"runbook-scratch-$rb_run_id/"*) return 0 ;;
    esac
    rb_refuse "$1 is outside the directories of run $rb_run_id"
}

rb_measure_file() { # path
    local size
    rb_open_source "$1"
    rb_report_progress_now "computing the SHA-256 of the file"
    rb_compute_large_sha256 "$rb_source"
    size=$(rb_stat_entry %s "$rb_source")
    rb_send_message measured "$rb_sum $size"
}

# Streams a file of any size, compressed with zstd if possible. Otherwise, the file is sent uncompressed, and the
# controller learns whether gzip is available. Compression runs at low priority, so that other workloads on this host
# take precedence.
rb_stream_file() { # path [offset]
    rb_open_source "$1"
    # dd moves the position of the open file, which the next command shares.
    [ "${2:-0}" = 0 ] || dd bs=1 skip="$2" count=0 <&8 2>/dev/null
    if rb_has_command zstd; then
        rb_print_mark stream zstd
        nice -n 19 zstd -1 -c <&8 >&4
    else
        if rb_has_command gzip; then rb_print_mark stream plain has-gzip; else rb_print_mark stream plain; fi
        cat <&8 >&4
    fi
}

rb_stream_with_gzip() { # path offset
    rb_open_source "$1"
    rb_print_mark stream gzip
    tail -c "+$(($2 + 1))" <&8 | nice -n 19 gzip -1 -c >&4
}

# Archives the given paths. The first argument is the number of leading paths that must exist. The other paths may be
# missing. If a file disappears while tar is reading, the files are listed again, because a service can renew
# certificates at any time.
rb_archive_files() { # required-count path...
    local required_count="$1" errors size
    shift
    for rb_path; do
        required_count=$((required_count - 1))
        if [ "$required_count" -ge 0 ] && [ ! -e "$rb_path" ]; then
            rb_fail "$rb_path does not exist but is required to rebuild the host; restore it, or list it under stored_elsewhere in" \
                "the backup-pki step"
        fi
    done
    rb_dereference=
    # BusyBox tar does not support --hard-dereference.
    if tar --version 2>/dev/null | grep -q GNU; then rb_dereference=--hard-dereference; fi
    # Use a temporary file, because the size of the archive must be sent before its content. The file is unlinked
    # immediately, because it contains private keys.
    rb_archive=$(mktemp /run/runbook-XXXXXXXX 2>/dev/null) || rb_archive=$(mktemp)
    exec 5<>"$rb_archive"
    rm -f -- "$rb_archive"
    rb_archive=/proc/self/fd/5
    errors=
    for _ in 1 2 3; do
        if errors=$(rb_write_archive "$@" 2>&1); then
            size=$(stat -L -c %s -- "$rb_archive")
            rb_print_mark data "$size"
            cat <&5 >&4
            return 0
        fi
    done
    rb_fail "tar failed to archive the files: $errors"
}

rb_write_archive() { # path...
    local list listed_path
    list=$(for listed_path; do [ ! -e "$listed_path" ] || rb_list_tree "$listed_path" 3; done | LC_ALL=C sort -u)
    IFS='
'
    set -f
    # shellcheck disable=SC2086 # each line is a separate path
    set -- $list
    # shellcheck disable=SC2086 # expands to one option or to nothing
    tar -c -f "$rb_archive" -C / --no-recursion $rb_dereference -- "$@"
}

# Lists a path, its parent directories and all its contents, relative to the root directory. Symbolic links are listed
# together with their targets, so that the links also resolve on another machine. Sockets, pipes and devices are
# omitted.
rb_list_tree() { # path links
    local links="$2" current='' remaining link
    remaining=${1#/}
    while [ -n "$remaining" ]; do
        current=$current/${remaining%%/*}
        case $remaining in */*) remaining=${remaining#*/} ;; *) remaining= ;; esac
        # Skip top-level entries such as /etc, /var and the link /lib, because they belong to the operating system.
        case $current in /*/*) printf '%s\n' "${current#/}" ;; esac
        if [ -L "$current" ]; then
            current=$(readlink -f -- "$current")
            remaining=${current#/}${remaining:+/$remaining}
            current=
        fi
    done
    rb_find_excluding_retained "$current" \( -type f -o -type d \) | sed 's|^/||'
    [ "$links" -gt 0 ] || return 0
    rb_find_excluding_retained "$current" -type l -exec test -e {} \; | while IFS= read -r link; do
        rb_list_tree "$link" $((links - 1))
    done
}

# Runs find, but skips the artifacts that earlier runs retained.
rb_find_excluding_retained() { # path condition...
    local from="$1"
    shift
    find "$from" \( -name '.runbook-*' -o -name 'runbook-[0-9]*' \) -prune -o "$@" -print
}

# Completes the transfer of a file from another host. The message has no checksum, because the file is a secret.
rb_finish_relay() { # path sha256
    rb_locate_upload "$1"
    rb_sync_and_hash "$rb_upload.part"
    [ "$rb_sum" = "$2" ] || rb_fail "the source file changed during the transfer"
    rb_rename "$rb_upload.part" "$rb_upload"
    sync "$rb_run"
}

rb_compute_digest() { # algorithm file
    rb_sum=$("$1sum" <"$2")
    rb_sum=${rb_sum%% *}
}

# Downloads a URL into the run's directory, unless the destination of the step already has the content. curl reads the
# URL and the headers from a descriptor, because they may contain secrets.
rb_download_url() { # path algorithm digest destination name-in-directory seconds environment config curl-argument...
    local path="$1" algorithm="$2" digest="$3" requested="$4" destination="$4" name_in_directory="$5" variables="$7" config="$8"
    local modified item
    rb_require_run_path "$path"
    rb_locate_upload "$path"
    rb_seconds=$6
    [ ! -d "$requested" ] || destination=$requested/$name_in_directory
    modified=
    shift 8
    for item; do
        shift
        if [ "$item" != --if-modified ]; then
            set -- "$@" "$item"
        elif [ ! -d "$requested" ] && [ -f "$destination" ] && [ -r "$destination" ]; then
            # Unlike --time-cond, the header leaves the decision to the server, as Ansible does.
            modified=$(LC_ALL=C date -u -r "$destination" '+%a, %d %b %Y %T GMT')
            set -- "$@" --header "If-Modified-Since: $modified" --dump-header "$rb_upload.headers"
        fi
    done
    rb_sum=
    if [ -f "$destination" ] && [ -r "$destination" ]; then rb_compute_digest "$algorithm" "$destination"; fi
    if [ -n "$digest" ] && [ "$rb_sum" = "$digest" ]; then
        cat -- "$destination" >"$rb_upload.part"
    else
        rb_has_command curl || rb_refuse "curl is not installed on this host. Install it in an earlier step"
        # curl creates no file for an empty response.
        : >"$rb_upload.part"
        (
            [ -z "$variables" ] || eval "export $variables"
            rb_run_with_timeout "$rb_seconds" curl "$@" --config /dev/fd/5 --output "$rb_upload.part"
        ) 5<<CONFIG
$config
CONFIG
    fi
    if [ -n "$modified" ]; then
        if grep -qs '^HTTP/[0-9.]* 304' "$rb_upload.headers"; then
            (rb_open_source "$destination"; cat -- "$rb_source" >"$rb_upload.part")
        fi
        rm -f -- "$rb_upload.headers"
    fi
    rb_compute_digest "$algorithm" "$rb_upload.part"
    [ "$rb_sum" = "${digest:-$rb_sum}" ] ||
        rb_fail "the download has the checksum $algorithm:$rb_sum, but the step expects $algorithm:$digest." \
            "Check that \`url\` and \`checksum\` are for the same version and architecture"
    rb_rename "$rb_upload.part" "$rb_upload"
    sync "$rb_upload" "$rb_run"
}
