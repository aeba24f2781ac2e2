#!/bin/sh
# Archives the write-ahead log (WAL) of the local etcd member, and one snapshot a day. A timer runs this script every
# minute. It never changes a file of etcd, and it may be killed at any point. Installed by `runbook apply continuous-backup`.
#
# Usage: etcd-archive.sh SETTINGS_FILE [--now]
# With --now, a snapshot that is due does not wait for the turn of this member.
#
# The archive has a file "status", and one directory log-NUMBER-TIME for each WAL that the member has had:
#   NAME.wal                             a hard link to the open segment
#   NAME.wal.open.zst                    a copy of a segment that was still open
#   NAME.wal.zst                         a finished segment (.gz on a host without zstd)
#   snapshot-INDEX-TIME-REVISION.db.zst  a snapshot, with the Raft index before it and the revision after it
#   marks                                lines "time index revision segment database-file cluster-id member-id"
#   cursor                               identifies the oldest segment of etcd that is not completely archived
#   next-snapshot                        the time before which a snapshot that is due must not start
# Sizes are in KiB, and times in seconds since 1970.
set -eu
umask 077
export LC_ALL=C

DAY=86400
# etcd ends a segment after the first write beyond 64 MB.
SEGMENT_SIZE=70000
# The pause between members whose snapshots are due together, as after a restore, and between the attempts of one member.
SNAPSHOT_PAUSE=300

archive='' wal_directory='' database='' endpoint='' ca_file='' cert_file='' key_file=''
days='' max_size_mb='' min_free_percent='' position='' members=''
# shellcheck source=/dev/null
. "$1"

fail() {
    result=$1
    printf '%s\n' "$1" >&2
    exit 1
}

# Gives the temporary file its name, so that no incomplete file has a name even after a power failure.
publish() { # path
    sync partial
    mv -T partial "$1"
    sync "$(dirname "$1")"
}

write_line() { # path text
    printf '%s\n' "$2" >partial
    publish "$1"
}

finish() {
    rm -f partial*
    write_line status "$(date +%s) $result"
}

# Prints the paths that exist, because a pattern without a match expands to itself.
list() { # path...
    for path; do
        if [ -e "$path" ]; then printf '%s\n' "$path"; fi
    done
}

# --- Queries to etcd ---

call_gateway() { # method seconds
    set -- "$endpoint/v3/maintenance/$1" --max-time "$2"
    # A member with --auto-tls has no CA.
    if [ -n "$ca_file" ]; then set -- "$@" --cacert "$ca_file"; else set -- "$@" --insecure; fi
    if [ -n "$cert_file" ]; then set -- "$@" --cert "$cert_file" --key "$key_file"; fi
    curl -q --silent --show-error --fail --globoff --noproxy '*' --data '{}' "$@"
}

call_etcdctl() { # seconds argument...
    seconds=$1
    shift
    case $endpoint,$ca_file in
    https:*,) set -- --insecure-skip-tls-verify "$@" ;;
    https:*) set -- --cacert "$ca_file" "$@" ;;
    esac
    if [ -n "$cert_file" ]; then set -- --cert "$cert_file" --key "$key_file" "$@"; fi
    env -i PATH="$PATH" ETCDCTL_API=3 timeout "$seconds" etcdctl --endpoints "$endpoint" "$@"
}

# Prints a number of the response. etcd omits a field whose value is 0.
read_field() { # name
    printf '%s\n' "$response" | sed -n "s/.*\"$1\": *\"\{0,1\}\([0-9][0-9]*\).*/\1/p" | grep . || echo 0
}

# The birth time tells files apart if the file system reuses an inode.
identify_database() {
    stat -L -c %i-%W -- "$database" 2>/dev/null || echo missing
}

# Sets index and revision, or sets unavailable to the reason why the member has no usable status.
query_member() {
    unavailable='' client=gateway now=$(date +%s) database_id=$(identify_database)
    if ! response=$(call_gateway status 10 2>&1); then
        unavailable="etcd does not respond at $endpoint: $(printf '%s\n' "$response" | head -n 1)"
        # kubeadm hosts have no etcdctl. Others may need it, because --config-file and authentication disable the gateway.
        response=$(call_etcdctl 10 endpoint status -w json 2>/dev/null) || return 0
        unavailable='' client=etcdctl
    fi
    index=$(read_field raftAppliedIndex) revision=$(read_field revision)
    if [ "$(read_field leader)" = 0 ] || [ $(($(read_field raftIndex) - index)) -gt 1000 ]; then
        unavailable="the member has no leader, or is still catching up"
    fi
}

# --- Retention ---

read_last_mark() { # log field
    tail -n 1 "$1/marks" 2>/dev/null | cut -d ' ' -f "$2" | grep . || echo 0
}

# Succeeds if the member has lost revisions that a log has, as when etcd has started with an empty data directory.
# A log that began after the current one is from a restore that was rolled back. The member may never reach its revisions.
is_ahead_of_member() { # log
    if [ -n "$log" ] && printf '%s\n' "$log" "$1" | sort -C; then return 1; fi
    [ "$(read_last_mark "$1" 3)" -gt "$revision" ]
}

# Prints a field of the name of a snapshot, or nothing if the snapshot does not exist.
read_snapshot_field() { # log sed-address field
    list "$1"/snapshot-* | sed -n "$2s,.*/snapshot-,,p" | cut -d - -f "$3"
}

# Deletes the oldest snapshot of a log, and the segments that no later snapshot needs.
drop_oldest_snapshot() { # log
    kept_index=$(read_snapshot_field "$1" 2 1)
    list "$1"/snapshot-* | head -n 1 | xargs -r rm -v
    if [ -n "$kept_index" ]; then
        # A reader also needs the segment before the one with the snapshot's index, to check that the two belong together.
        list "$1"/*.wal* | awk -F - -v kept="x$kept_index" '"x" substr($NF, 1, 16) <= kept' | head -n -2 | xargs -r rm -v
    elif [ "$1" = "$log" ]; then
        rm -fv "$1"/*.wal*
    else
        rm -rv "$1"
    fi
}

drop_expired_history() {
    for old in $(list log-*); do
        while [ -d "$old" ] && ! is_ahead_of_member "$old"; do
            needed_until=$(read_snapshot_field "$old" 2 2)
            [ "${needed_until:-$(read_last_mark "$old" 1)}" -lt $((now - days * DAY)) ] || break
            drop_oldest_snapshot "$old"
        done
    done
}

# Sets used, and capacity to the size that the archive may have now.
measure_space() {
    used=$(du -sk . | cut -f 1)
    read -r available_blocks total_blocks block_size <<END
$(stat -f -c '%a %b %S' .)
END
    # etcd needs a second copy of its database to defragment or to catch up, and preallocates the next segment.
    floor=$((total_blocks * block_size * min_free_percent / 102400 + database_size + 2 * SEGMENT_SIZE))
    capacity=$((used + available_blocks * block_size / 1024 - floor))
    constraint="$((floor * 1024 / 1000000)) MB of the file system must stay free"
    if [ "$capacity" -gt $((max_size_mb * 1000000 / 1024)) ]; then
        capacity=$((max_size_mb * 1000000 / 1024)) constraint="the size limit is $max_size_mb MB"
    fi
}

shrink_log() { # log size-to-add
    while [ $((used + $2)) -gt "$capacity" ] && [ -n "$(list "$1"/snapshot-* "$1"/*.wal*)" ]; do
        drop_oldest_snapshot "$1"
        measure_space
    done
}

# Deletes the oldest history until a file fits. Recent history that the member has lost never gives way to a new file.
make_room() { # size
    measure_space
    [ $((used + $1)) -gt "$capacity" ] || return 0
    expendable='' protected='' protected_size=0
    for old in $(list log-*); do
        if is_ahead_of_member "$old" && [ "$(read_last_mark "$old" 1)" -ge $((now - days * DAY)) ]; then
            protected="$protected $old" protected_size=$((protected_size + $(du -sk "$old" | cut -f 1)))
        elif [ "$old" != "$log" ]; then
            expendable="$expendable $old"
        fi
    done
    if [ "$1" = 0 ]; then
        for old in $expendable $log $protected; do shrink_log "$old" 0; done
    elif [ $((protected_size + $1)) -lt "$capacity" ]; then
        for old in $expendable $log; do shrink_log "$old" "$1"; done
    fi
    [ $((used + $1)) -le "$capacity" ] ||
        fail "$archive has no room, because $constraint${protected:+, and history that the member has lost is kept in$protected}"
}

# --- The write-ahead log ---

list_segments() {
    list "$wal_directory"/*.wal | sed 's,.*/,,' | grep -xE '[0-9a-f]{16}-[0-9a-f]{16}\.wal' || :
}

# An erased member repeats its IDs and file names, and may reuse the inode, but its requests have new IDs. Without the
# preallocated zeros, the result for a segment that has grown starts with the earlier result.
identify_segment() { # name
    echo "$1 $(stat -c %i -- "$wal_directory/$1") $(head -c 2048 -- "$wal_directory/$1" | tr -d '\0' | od -An -v -tx1 | tr -d ' \n')"
}

is_continued_by_member() { # log
    [ -f "$1/cursor" ] && read -r cursor <"$1/cursor" && [ -f "$wal_directory/${cursor%% *}" ] || return 1
    case $(identify_segment "${cursor%% *}") in
    "$cursor"*) return 0 ;;
    *) return 1 ;;
    esac
}

# After the rollback of a restore, the member continues a log that is not the newest.
find_log() {
    for log in $(list log-* | sort -r); do
        if is_continued_by_member "$log"; then return; fi
    done
    log=
}

create_log() { # first-segment
    log=$(list log-* | awk -F - '{ last = $2 } END { printf "log-%06d", last + 1 }')-$now
    mkdir "$log"
    write_line "$log/cursor" "$(identify_segment "$1")"
}

# Writes the temporary file. Small synchronous writes keep etcd's fsync from waiting for one large flush.
compress() { # max-size
    "$compressor" -q -1 -c | dd of=partial bs=1M count=$(($1 / 1024)) iflag=fullblock oflag=dsync status=none
    "$compressor" -q -t <partial || fail "cannot write a compressed file in $archive"
}

compress_segment() { # source
    compress "$SEGMENT_SIZE" <"$1"
    touch -r "$1" partial
}

# A restore may replace the WAL directory at any time, and the new segments must not get into the old log.
require_same_log() {
    is_continued_by_member "$log" || fail "$wal_directory was replaced or purged while it was archived"
}

archive_finished_segment() { # name next-name
    make_room "$SEGMENT_SIZE"
    compress_segment "$wal_directory/$1"
    next_cursor=$(identify_segment "$2")
    require_same_log
    publish "$log/$1.$extension"
    rm -f "$log/$1" "$log/$1".open.*
    write_line "$log/cursor" "$next_cursor"
}

# A hard link costs no I/O, and has the last write even after the data directory is deleted.
archive_open_segment() { # name
    next_cursor=$(identify_segment "$1")
    require_same_log
    [ "$next_cursor" = "$cursor" ] || write_line "$log/cursor" "$next_cursor"
    [ ! -f "$log/$1" ] || return 0
    make_room "$SEGMENT_SIZE"
    # Nothing ever writes to this name, because a write would go to the segment of etcd.
    if ln -P -- "$wal_directory/$1" partial.link 2>/dev/null; then
        require_same_log
        mv -T partial.link "$log/$1"
        rm -f "$log/$1".open.*
    else
        # The WAL is on another file system.
        compress_segment "$wal_directory/$1"
        require_same_log
        publish "$log/$1.open.$extension"
    fi
}

# Sets open_segment.
archive_segments() {
    segments=$(list_segments)
    [ -n "$segments" ] || fail "$wal_directory has no write-ahead log"
    [ -n "$log" ] || create_log "${segments%%.*}.wal"
    read -r open_segment _ <"$log/cursor"
    for segment in $(echo "$segments" | awk -v cursor="$open_segment" '$0 > cursor'); do
        archive_finished_segment "$open_segment" "$segment"
        open_segment=$segment
    done
    archive_open_segment "$open_segment"
}

compress_abandoned_segments() {
    for link in $(list log-*/*.wal); do
        measure_space
        if [ "${link%/*}" != "$log" ] && [ $((used + SEGMENT_SIZE)) -le "$capacity" ]; then
            compress_segment "$link"
            publish "$link.open.$extension"
            rm "$link"
        fi
    done
}

# Archives the log up to the status that query_member has read, and records that status. Of the marks with the same
# segment and database file, only the first and the last are kept.
archive_log() {
    archive_segments
    [ -z "$unavailable" ] || fail "$unavailable"
    [ "$(identify_database)" = "$database_id" ] || fail "$database was replaced while the log was archived"
    [ "$database_id" != missing ] || fail "$database does not exist"
    oldest=$(list "$log"/*.wal* | head -n 1)
    {
        [ ! -f "$log/marks" ] || cat "$log/marks"
        echo "$now $index $revision $open_segment $database_id $(read_field cluster_id) $(read_field member_id)"
    } | awk -v oldest="${oldest#*/}" '
        $4 < substr(oldest, 1, length($4)) { next }
        $4 $5 == group { last = $0 "\n"; next }
        { print last $0; group = $4 $5; last = "" }
        END { printf "%s", last }' >partial
    publish "$log/marks"
}

# --- Snapshots ---

is_snapshot_due() {
    taken=$(read_snapshot_field "$log" '$' 2)
    [ -n "$taken" ] || return 0
    # Each member has its own time of day.
    offset=$((position * DAY / members))
    [ $(((taken - offset) / DAY)) = $(((now - offset) / DAY)) ] || return 0
    # History is deleted from one snapshot to the next, so a busy cluster needs snapshots more often.
    growth=$(list "$log"/*.wal.* | awk -F - -v taken="x$(read_snapshot_field "$log" '$' 1)" '"x" substr($NF, 1, 16) > taken' |
        xargs -r du -ck | tail -n 1 | cut -f 1)
    [ "${growth:-0}" -gt $((capacity / 4)) ]
}

download_snapshot() {
    # While a snapshot is being read, etcd cannot reuse free pages, so a slow transfer is abandoned.
    time_limit=$((120 + database_size / 5000))
    size_limit=$((database_size + database_size / 10 + 20480))
    if [ "$client" = gateway ]; then
        make_room "$size_limit"
        call_gateway snapshot "$time_limit" | awk -F '"' '{ for (i = 2; i < NF; i++) if ($i == "blob") print $(i + 2) }' |
            base64 -d | compress "$size_limit"
    else
        make_room $((2 * size_limit))
        (ulimit -f $((2 * size_limit)) && call_etcdctl "$time_limit" snapshot save partial.db) || fail "etcdctl cannot save a snapshot"
        compress "$size_limit" <partial.db
        rm partial.db
    fi
    # A snapshot ends with the SHA-256 of all preceding bytes.
    expected=$("$compressor" -dc <partial | tail -c 32 | od -An -v -tx1 | tr -d ' \n')
    [ "$("$compressor" -dc <partial | head -c -32 | sha256sum)" = "$expected  -" ] || fail "the snapshot from $endpoint is incomplete"
}

take_snapshot() {
    first_index=$(printf %016x "$index")
    download_snapshot
    query_member
    [ -z "$unavailable" ] || fail "$unavailable"
    require_same_log
    publish "$log/snapshot-$first_index-$now-$revision.db.$extension"
    archive_log
    # Without this check, a snapshot and the open segment could displace each other in every run.
    [ -n "$(list "$log"/snapshot-*)" ] || fail "$archive has no room for a snapshot, because $constraint"
    rm "$log/next-snapshot"
}

take_snapshot_in_turn() {
    # The runbook makes the first run on one host at a time, so that run need not wait.
    if [ "$is_timer_run" = yes ]; then
        [ -f "$log/next-snapshot" ] || write_line "$log/next-snapshot" "$((now + position * SNAPSHOT_PAUSE)) waiting"
        read -r start state <"$log/next-snapshot"
        # A start in the distant future means that the clock was set back.
        if [ "$now" -lt "$start" ] && [ "$start" -le $((now + members * SNAPSHOT_PAUSE)) ]; then
            [ "$state" = waiting ] || fail "the last snapshot failed, and the next attempt is in $((start - now)) s"
            return 0
        fi
    fi
    write_line "$log/next-snapshot" "$((now + members * SNAPSHOT_PAUSE)) attempted"
    take_snapshot
}

# --- One run ---

mkdir -p -- "$archive"
cd -P -- "$archive"
chmod 700 .
exec 9<.
flock 9
rm -f partial*
result="a command of the archiver failed"
trap finish EXIT
trap 'fail "the archiver was stopped, or has timed out"' HUP INT TERM

if [ "${2:-}" = --now ]; then is_timer_run=no; else is_timer_run=yes; fi
if command -v zstd >/dev/null; then compressor=zstd extension=zst; else compressor=gzip extension=gz; fi
database_size=$(($(stat -L -c %s -- "$database" 2>/dev/null || echo 0) / 1024))
revision=0
query_member
find_log
if [ "$revision" = 0 ] && [ -n "$log" ]; then revision=$(read_last_mark "$log" 3); fi

# The limits come first, so that they also hold while everything else fails.
make_room 0
archive_log
drop_expired_history
compress_abandoned_segments
if is_snapshot_due; then take_snapshot_in_turn; fi
result=ok
