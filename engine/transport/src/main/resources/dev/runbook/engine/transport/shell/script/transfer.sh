# Transfers files to and from the node. The file content is sent over a separate connection.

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
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        rb_receiver=
        for rb_item in /proc/[0-9]*; do
            # shellcheck disable=SC3013 # POSIX has -ef since 2024, and dash and BusyBox had it long before
            [ "$rb_item/fd/9" -ef "$rb_run/session" ] || continue
            rb_receiver=${rb_item#/proc/}
            kill -KILL "$rb_receiver" 2>/dev/null || :
        done
        [ -n "$rb_receiver" ] || return 0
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
rb_inspect_partial_file() { # path
    local file
    rb_enter_upload_directory "$1"
    file=$rb_leaf
    rb_compression=none
    if rb_has_command zstd; then rb_compression=zstd; elif rb_has_command gzip; then rb_compression=gzip; fi
    rb_received_mib=0
    rb_sum=-
    if [ -f "$file.part" ] && [ ! -L "$file.part" ]; then
        rb_received_mib=$(($(stat -c %s -- "$file.part") / 1048576))
    fi
    if [ "$rb_received_mib" -gt 0 ]; then
        dd of="$file.part" bs=1048576 seek="$rb_received_mib" count=0 status=none </dev/null
        rb_compute_large_sha256 "$file.part"
    fi
    rb_send_message measured "$rb_compression $rb_received_mib $rb_sum"
}

# Receives a file. Receiving uses at most one CPU and runs at normal priority, because a lower priority would stall the
# transfer on a busy node. An earlier attempt that is still writing does no harm, because it writes the same bytes at
# the same offsets. If other hosts fetch the file from this host, a compressed copy is kept during the transfer.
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

rb_decompress() { # zstd|gzip|none
    case $1 in
        zstd) zstd -dcq ;;
        gzip) gzip -dc ;;
        none) cat ;;
    esac
}

# Syncs a received file, and sets rb_sum to its SHA-256. The sync waits for the disk and the hash needs a CPU, so they
# run at the same time.
rb_sync_and_hash() { # file
    sync "$1" 3<&- 4>&- 9>&- &
    rb_compute_large_sha256 "$1"
    wait $!
}

rb_finish_upload() { # path sha256 mode owner
    rb_enter_upload_directory "$1"
    rb_report_progress_now "syncing the received file and verifying its SHA-256"
    rb_sync_and_hash "$rb_leaf.part"
    [ "$rb_sum" = "$2" ] || rb_fail "$rb_upload was corrupted in transit: its SHA-256 is $rb_sum, expected $2"
    # A file in the run's directory stays private to the user of this shell, who may not be root.
    if [ "$rb_upload" = "$1" ]; then
        chown "$4" "$rb_leaf.part"
        chmod "$3" "$rb_leaf.part"
    fi
    rb_rename "$rb_leaf.part" "$rb_leaf"
    sync .
}

# Completes several small uploads into the run's directory (UploadGroup.java).
rb_store_uploads() { # (path text)...
    rb_require_current_session
    rb_unwritten=$(($# / 2))
    while [ "$rb_unwritten" -gt 0 ]; do
        rb_require_run_path "$1"
        rb_locate_upload "$1"
        printf '%s' "$2" >"$rb_upload.part"
        shift 2
        set -- "$@" "$rb_upload.part"
        rb_unwritten=$((rb_unwritten - 1))
    done
    sync "$@"
    for rb_upload; do mv -fT -- "$rb_upload" "${rb_upload%.part}"; done
    sync "$rb_run"
}

rb_discard_uploads() { # path...
    rb_require_current_session
    for rb_item; do
        rb_require_run_path "$rb_item"
        rb_locate_upload "$rb_item"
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
    for rb_item in "$1".part "$1".part.*; do
        rb_exists "$rb_item" || continue
        rm -rf --one-file-system -- "$rb_item"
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
    rb_open_source "$1"
    rb_report_progress_now "computing the SHA-256 of the file"
    rb_compute_large_sha256 "$rb_source"
    rb_size=$(rb_stat_entry %s "$rb_source")
    rb_send_message measured "$rb_sum $rb_size"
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
    rb_required_count=$1
    shift
    for rb_path; do
        rb_required_count=$((rb_required_count - 1))
        if [ "$rb_required_count" -ge 0 ] && [ ! -e "$rb_path" ]; then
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
    rb_errors=
    for _ in 1 2 3; do
        if rb_errors=$(rb_write_archive "$@" 2>&1); then
            rb_size=$(stat -L -c %s -- "$rb_archive")
            rb_print_mark data "$rb_size"
            cat <&5 >&4
            return 0
        fi
    done
    rb_fail "tar failed to archive the files: $rb_errors"
}

rb_write_archive() { # path...
    rb_list=$(for rb_listed_path; do [ ! -e "$rb_listed_path" ] || rb_list_tree "$rb_listed_path" 3; done | LC_ALL=C sort -u)
    IFS='
'
    set -f
    # shellcheck disable=SC2086 # each line is a separate path
    set -- $rb_list
    # shellcheck disable=SC2086 # expands to one option or to nothing
    tar -c -f "$rb_archive" -C / --no-recursion $rb_dereference -- "$@"
}

# Lists a path, its parent directories and all its contents, relative to the root directory. Symbolic links are listed
# together with their targets, so that the links also resolve on another machine. Sockets, pipes and devices are
# omitted.
rb_list_tree() { # path links
    rb_remaining=${1#/}
    rb_current=
    while [ -n "$rb_remaining" ]; do
        rb_current=$rb_current/${rb_remaining%%/*}
        case $rb_remaining in */*) rb_remaining=${rb_remaining#*/} ;; *) rb_remaining= ;; esac
        # Skip top-level entries such as /etc, /var and the link /lib, because they belong to the operating system.
        case $rb_current in /*/*) printf '%s\n' "${rb_current#/}" ;; esac
        if [ -L "$rb_current" ]; then
            rb_current=$(readlink -f -- "$rb_current")
            rb_remaining=${rb_current#/}${rb_remaining:+/$rb_remaining}
            rb_current=
        fi
    done
    rb_find_excluding_retained "$rb_current" \( -type f -o -type d \) | sed 's|^/||'
    [ "$2" -gt 0 ] || return 0
    rb_find_excluding_retained "$rb_current" -type l -exec test -e {} \; | while IFS= read -r rb_link; do
        rb_list_tree "$rb_link" $(($2 - 1))
    done
}

# Runs find, but skips the artifacts that earlier runs retained.
rb_find_excluding_retained() { # path condition...
    rb_from=$1
    shift
    find "$rb_from" \( -name '.runbook-*' -o -name 'runbook-[0-9]*' \) -prune -o "$@" -print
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
    rb_require_run_path "$1"
    rb_locate_upload "$1"
    rb_algorithm=$2 rb_digest=$3 rb_requested=$4 rb_destination=$4 rb_seconds=$6 rb_variables=$7 rb_config=$8
    [ ! -d "$4" ] || rb_destination=$4/$5
    rb_modified=
    shift 8
    for rb_item; do
        shift
        if [ "$rb_item" != --if-modified ]; then
            set -- "$@" "$rb_item"
        elif [ ! -d "$rb_requested" ] && [ -f "$rb_destination" ] && [ -r "$rb_destination" ]; then
            # Unlike --time-cond, the header leaves the decision to the server, as Ansible does.
            rb_modified=$(LC_ALL=C date -u -r "$rb_destination" '+%a, %d %b %Y %T GMT')
            set -- "$@" --header "If-Modified-Since: $rb_modified" --dump-header "$rb_upload.headers"
        fi
    done
    rb_sum=
    if [ -f "$rb_destination" ] && [ -r "$rb_destination" ]; then rb_compute_digest "$rb_algorithm" "$rb_destination"; fi
    if [ -n "$rb_digest" ] && [ "$rb_sum" = "$rb_digest" ]; then
        cat -- "$rb_destination" >"$rb_upload.part"
    else
        rb_has_command curl || rb_refuse "curl is not installed on this host. Install it in an earlier step"
        # curl creates no file for an empty response.
        : >"$rb_upload.part"
        (
            [ -z "$rb_variables" ] || eval "export $rb_variables"
            rb_run_with_timeout "$rb_seconds" curl "$@" --config /dev/fd/5 --output "$rb_upload.part"
        ) 5<<CONFIG
$rb_config
CONFIG
    fi
    if [ -n "$rb_modified" ]; then
        if grep -qs '^HTTP/[0-9.]* 304' "$rb_upload.headers"; then
            (rb_open_source "$rb_destination"; cat -- "$rb_source" >"$rb_upload.part")
        fi
        rm -f -- "$rb_upload.headers"
    fi
    rb_compute_digest "$rb_algorithm" "$rb_upload.part"
    [ "$rb_sum" = "${rb_digest:-$rb_sum}" ] ||
        rb_fail "the download has the checksum $rb_algorithm:$rb_sum, but the step expects $rb_algorithm:$rb_digest." \
            "Check that \`url\` and \`checksum\` are for the same version and architecture"
    rb_rename "$rb_upload.part" "$rb_upload"
    sync "$rb_upload" "$rb_run"
}
