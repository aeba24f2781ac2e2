#!/bin/sh
# Archives the write-ahead log (WAL) of the local etcd member, and one snapshot a day. A timer runs this script every
# minute. It never changes a file of etcd, and it may be killed at any point. Installed by `runbook apply continuous-backup`.
#
# Usage: etcd-archive.sh SETTINGS_FILE [--now]
# The runbook passes --now. A snapshot that is due then does not wait for its turn, and lower limits take effect.
#
# The archive has these files:
#   status       "time ok", "time floor|limit|corrupt: reason" for a pause, or "time reason" for a failure
#   losses       lines "time size-limit|disk-full first-revision last-revision" and "time damaged path"
#   checked      lines "path size change-time time" for the compressed files whose checksum was correct at that time
#   limits       the limits of the last run, which outlive the settings
#   directories  the database and the WAL directory that the member used last
#   reserved     the space that the file system reserves for root
# It also has one directory log-NUMBER-TIME for each WAL that the member has had:
#   NAME.wal                             a hard link to the open segment
#   NAME.wal.open.zst                    a copy of a segment that was still open
#   NAME.wal.zst                         a finished segment (.gz on a host without zstd)
#   snapshot-INDEX-TIME-REVISION.db.zst  a snapshot, with the Raft index before it and the revision after it
#   damaged-NAME                         a file whose checksum was wrong
#   marks                                lines "time index revision segment database-file cluster-id member-id"
#   cursor                               identifies the oldest segment of etcd that is not completely archived
#   next-snapshot                        exists while a snapshot is due, with the earliest time for it
#   corrupt                              exists while the snapshots of the member are corrupt
#   lost-TIME                            exists if the member has lost this history, which is then never deleted
# Sizes are in KiB, and times in seconds since 1970.
set -eu
umask 077
export LC_ALL=C

DAY=86400
# etcd ends a segment after the first write beyond 64 MB.
SEGMENT_SIZE=70000
# The pause between members whose snapshots are due together, as after a restore, and between the attempts of one member.
SNAPSHOT_PAUSE=300
# etcd lacks room if it cannot allocate one more segment, grow its database twice by 16 MiB, and create a few files.
ETCD_MIN_SIZE=100000
ETCD_MIN_FILES=16

archive='' wal_directory='' database='' endpoint='' ca_file='' cert_file='' key_file=''
days='' max_size_mb='' min_free_percent='' position='' members=''
# shellcheck source=/dev/null
. "$1"

fail() {
    result=$1
    printf '%s\n' "$1" >&2
    exit 1
}

pause() { # floor|limit|corrupt reason
    result="$1: $2"
    printf '%s\n' "$2" >&2
    exit 1
}

# Gives a temporary file its name, so that no incomplete file has a name even after a power failure.
publish() { # temporary-file path
    sync "$1" && mv -T "$1" "$2" && sync "$(dirname "$2")"
}

write_line() { # path text
    printf '%s\n' "$2" >partial.line && publish partial.line "$1"
}

# Updates a file that the run does not depend on, so that a full disk cannot prevent a deletion.
remember() { # path text
    [ "$(cat "$1" 2>/dev/null)" = "$2" ] || write_line "$1" "$2" || rm -f partial.line
}

# Overwrites the status in place, which needs neither a free block nor a free inode.
finish() {
    rm -f partial*
    status="$(date +%s) $result"
    printf '%s\n' "$status" 1<>status
    truncate -s $((${#status} + 1)) status
}

# Prints the paths that exist, because a pattern without a match expands to itself.
list() { # path...
    for path; do
        if [ -e "$path" ]; then printf '%s\n' "$path"; fi
    done
}

identify_file() { # path
    stat -L -c %d:%i -- "$1" 2>/dev/null || echo "missing $1"
}

# --- The member ---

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

# Runs a command that reads the open files of a process. In a container without CAP_SYS_PTRACE, only its owner may.
inspect() ( # pid command...
    process=/proc/$1
    shift
    cd /
    if [ "$process" = /proc/ ] || [ -e "$process/root" ]; then exec "$@"; fi
    exec setpriv --reuid "$(stat -c %u "$process")" --regid "$(stat -c %g "$process")" --clear-groups "$@"
)

# The birth time tells files apart if the file system reuses an inode.
identify_database() {
    inspect "$pid" stat -L -c %i-%W -- "$database_handle" 2>/dev/null || echo missing
}

# Prints the processes that listen on the port of the endpoint. etcd locks its database, which narrows the search.
list_listeners() {
    sockets=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk -v port="$(printf ':%04X$' "${endpoint##*:}")" '
        $4 == "0A" && $2 ~ port { print "socket:[" $10 "]" }')
    [ -n "$sockets" ] || return 0
    awk '$2 == "FLOCK" { print $5 }' /proc/locks | sort -u | while read -r holder; do
        if inspect "$holder" find "/proc/$holder/fd" -printf '%l\n' 2>/dev/null | grep -qxF "$sockets"; then echo "$holder"; fi
    done
}

# Prints /proc/PID/fd/N for the last open file of the member whose path matches.
find_open_file() { # pattern
    inspect "$pid" find "/proc/$pid/fd" -lname "$1" -printf '%l %p\n' 2>/dev/null | sort | tail -n 1 | sed 's/.* //'
}

# Prints the path of an open file on the host. In a container, the member may know the file by another path.
find_host_path() { # /proc/PID/fd/N
    inner=$(inspect "$pid" readlink "$1") && wanted=$(inspect "$pid" stat -L -c %d:%i "$1") || return 0
    mount_id=$(inspect "$pid" sed -n 's/^mnt_id:[^0-9]*//p' "/proc/$pid/fdinfo/${1##*/}")
    {
        printf '%s\n' "$inner"
        INNER=$inner awk -v id="$mount_id" '
            { for (i = 4; i <= 5; i++) { gsub(/\\040/, " ", $i); sub(/\/$/, "", $i) } }
            NR == FNR { if ($1 == id) { device = $3; path = $4 substr(ENVIRON["INNER"], length($5) + 1) } next }
            $3 == device && index(path, $4 "/") == 1 { print $5 substr(path, length($4) + 1) }
        ' "/proc/$pid/mountinfo" /proc/self/mountinfo
        printf '%s\n' "/proc/$pid/root$inner"
    } | while IFS= read -r candidate; do
        if [ "$(identify_file "$candidate")" = "$wanted" ]; then printf '%s\n' "$candidate"; fi
    done | sed -n 1p
}

# The settings name the directories that the member had when the archiver was installed. They count only if the
# process of the member is unknown, as behind a proxy, and only while some process has locked that database.
follow_member() {
    if [ -n "$pid" ]; then
        open_database=$(find_host_path "$database_handle") open_wal=$(find_host_path "$(find_open_file '*.wal')")
        if [ -z "$open_database" ] || [ -z "$open_wal" ]; then
            unavailable="the database or the write-ahead log of the running member has been deleted or is hidden"
            return 0
        fi
        database=$open_database wal_directory=${open_wal%/*}
    elif ! grep -q "FLOCK .*:${database_id%-*} " /proc/locks; then
        unavailable="the member at $endpoint does not use $database, and its process cannot be found"
        return 0
    fi
    remember directories "$(printf '%s\n' "$database" "$wal_directory")"
    # Every database begins with bbolt's magic number.
    od -An -tx4 -j 16 -N 4 -- "$database" | grep -q ed0cdaed || unavailable="$database is not a readable database"
}

# Sets the index, revision, IDs and paths of the member. Sets unavailable to a reason unless the member is known to work.
query_member() {
    unavailable='' client=gateway now=$(date +%s) pid=$(list_listeners)
    case $pid in
    '' | *[!0-9]*) pid='' database_handle=$database ;;
    *) database_handle=$(find_open_file '*/db') ;;
    esac
    database_id=$(identify_database)
    if ! response=$(call_gateway status 10 2>&1); then
        unavailable="etcd does not respond at $endpoint: $(printf '%s\n' "$response" | head -n 1)"
        # kubeadm hosts have no etcdctl. Others may need it, because --config-file and authentication disable the gateway.
        if ! response=$(call_etcdctl 10 endpoint status -w json 2>/dev/null); then
            [ ! -s directories ] || { IFS= read -r database && IFS= read -r wal_directory; } <directories
            return 0
        fi
        unavailable='' client=etcdctl
    fi
    index=$(read_field raftAppliedIndex) revision=$(read_field revision)
    cluster_id=$(read_field cluster_id) member_id=$(read_field member_id)
    if [ "$(read_field leader)" = 0 ] || [ $(($(read_field raftIndex) - index)) -gt 1000 ]; then
        unavailable="the member has no leader, or is still catching up"
    fi
    case $response in *alarm:CORRUPT*) unavailable="etcd has raised the alarm CORRUPT" ;; esac
    follow_member
}

require_member() {
    [ -z "$unavailable" ] || fail "$unavailable"
}

# --- Checksums ---

# Every write to a file, and every copy, gives the file another change time.
identify_compressed_files() { # path...
    find "$@" -type f \( -name '*.zst' -o -name '*.gz' \) ! -name 'damaged-*' -printf '%p %s %C@\n'
}

record_check() { # path
    identify_compressed_files "$1" | sed "s/\$/ $now/" >>checked
}

# Prints each compressed file as a line of "checked". The time is 0 if the file has changed since its last check.
list_checks() {
    {
        sed 's/^/known /' checked 2>/dev/null || :
        for old in $(list log-*); do identify_compressed_files "$old"; done
    } | awk '$1 == "known" { time[$2 " " $3 " " $4] = $5; next } { print $0, ($0 in time) ? time[$0] : 0 }'
}

check_file() { # path
    case $1 in *.zst) tester=zstd ;; *) tester=gzip ;; esac
    verdict=0
    "$tester" -q -t <"$1" || verdict=$?
    # Any other status means that the program is missing or was killed.
    if [ "$verdict" = 0 ]; then
        record_check "$1" || :
    elif [ "$verdict" = 1 ] && record_loss "damaged $1"; then
        mv -T "$1" "${1%/*}/damaged-${1#*/}"
        # The history after the damage needs a new snapshot.
        [ "${1%/*}" != "$log" ] || remember "$log/next-snapshot" "$now waiting"
    fi
}

# Reads every file that has changed. A failing disk changes no time, so each run also repeats one check of a day ago.
check_files() {
    for file in $(list_checks | awk -v due=$((now - DAY)) '$4 == 0 || ($4 < due && !repeated++) { print $1 }'); do
        check_file "$file"
    done
    remember checked "$(list_checks | awk '$4 != 0')"
}

# --- Space ---

# Prints the total size of the paths on standard input.
measure_paths() {
    xargs -r du -csk | tail -n 1 | cut -f 1 | grep . || echo 0
}

# Lost history does not count, because it would leave no room for the history of the database that has replaced it.
is_above_size_limit() {
    [ $(($(du -sk . | cut -f 1) - $(list log-*/lost-* | cut -d / -f 1 | measure_paths))) -gt "$max_size" ]
}

# Sets the free space, and the part of it that must stay free.
measure_space() {
    read -r available_blocks free_blocks total_blocks block_size free_files total_files <<END
$(stat -f -c '%a %f %b %S %d %c' .)
END
    available=$((available_blocks * block_size / 1024)) free=$((free_blocks * block_size / 1024))
    floor=$((total_blocks * block_size * min_free_percent / 102400))
    file_floor=$((total_files * min_free_percent / 100 + 2 * ETCD_MIN_FILES))
    # Some file systems, such as Btrfs, have no fixed number of inodes.
    [ "$total_files" != 0 ] || free_files=$file_floor
    # etcd needs a second copy of its database to defragment or to catch up, and preallocates the next segment.
    if is_on_disk_of_etcd; then floor=$((floor + database_size + 2 * SEGMENT_SIZE)); fi
}

is_on_disk_of_etcd() {
    stat -L -c %d -- "${database%/*}" "$wal_directory" 2>/dev/null | grep -qx "$(stat -c %d .)"
}

# Succeeds if a file fits above the floor, and otherwise sets shortage.
has_free_space() { # size
    measure_space
    if [ $((available - $1)) -lt "$floor" ]; then
        shortage="$((floor * 1024 / 1000000)) MB of the file system must stay free"
        [ "$1" = 0 ] || shortage="$shortage after a file of up to $(($1 * 1024 / 1000000)) MB"
        shortage="$shortage, and $((available * 1024 / 1000000)) MB are free"
    elif [ "$free_files" -lt "$file_floor" ]; then
        shortage="$file_floor inodes of the file system must stay free, and $free_files are free"
    else
        return 0
    fi
    return 1
}

require_free_space() { # size
    has_free_space "$1" || pause floor "$shortage"
}

pause_at_size_limit() { # reason
    pause limit "the size limit of $max_size_mb MB $1"
}

require_room_for_segment() {
    enforce_size_limit
    require_free_space "$SEGMENT_SIZE"
    if is_above_size_limit; then pause_at_size_limit "is reached"; fi
}

# --- Retention ---

# Nothing is deleted unless the member works, because the archive may otherwise be the only copy of the database.
may_delete() {
    [ -z "$unavailable" ] && { [ -z "$log" ] || [ ! -e "$log/corrupt" ]; }
}

# A revert or a rollback can bring back lower limits, but only the plan of the runbook states what those would delete.
choose_limit() { # name value
    earlier=$(sed -n "s/^$1=\([0-9][0-9]*\)$/\1/p" limits 2>/dev/null || :)
    if [ "$is_timer_run" = yes ] && [ "${earlier:-0}" -gt "$2" ]; then echo "$earlier"; else echo "$2"; fi
}

read_last_mark() { # log field
    tail -n 1 "$1/marks" 2>/dev/null | cut -d ' ' -f "$2" | grep . || echo 0
}

# Succeeds if the member has neither continued the history of an earlier log, nor been restored to a later revision.
has_member_lost() { # log
    [ -s "$1/marks" ] || return 1
    [ "$revision" -ge "$(read_last_mark "$1" 3)" ] || return 0
    # Only a restore gives a database more revisions than Raft entries.
    [ "$revision" -le "$index" ] || return 1
    # The member may have begun empty, and passed the revision since the last run.
    [ "$cluster_id" = "$(read_last_mark "$1" 6)" ] || return 0
    [ "$member_id" = "$(read_last_mark "$1" 7)" ] || return 1
    # A member that continues the history has purged the segment of the cursor, or has a copy of it.
    read -r segment _ start <"$1/cursor"
    if [ -f "$wal_directory/$segment" ]; then
        identify_segment "$segment" | grep -qv " ${start}[0-9a-f]*\$"
    else
        { list_segments | head -n 1 && echo "$segment"; } | sort -C
    fi
}

# The marker stays when the member reaches the revision again, because the member then has other data at that revision.
# A log that began after the current one is from a restore that was rolled back, and is not lost.
mark_lost_logs() {
    # If the member has returned to its data, as after a missing mount, nothing was lost.
    if [ -n "$log" ]; then
        for marker in $(list "$log"/lost-*); do rm -v log-*/"${marker#*/}"; done
    fi
    for old in $(list log-*); do
        [ "$old" != "$log" ] || break
        if [ -z "$(list "$old"/lost-*)" ] && has_member_lost "$old"; then
            touch "$old/lost-$now" || require_free_space 0
            sync "$old/lost-$now" "$old"
        fi
    done
}

# Prints a field of the name of a snapshot, or nothing if the snapshot does not exist.
read_snapshot_field() { # log sed-address field
    list "$1"/snapshot-* | sed -n "$2s,.*/snapshot-,,p" | cut -d - -f "$3"
}

# Prints the logs that are not lost, in the order in which their history is given up.
list_expendable_logs() {
    for old in $(list log-*); do
        [ "$old" = "$log" ] || [ -n "$(list "$old"/lost-*)" ] || echo "$old"
    done
    list "$log"
}

# Succeeds if the archive keeps a newer snapshot when a log loses its oldest one.
has_newer_snapshot() { # log
    [ -z "$(read_snapshot_field "$1" 2 1)" ] || return 0
    [ "$1" != "$log" ] || return 1
    [ -z "$log" ] || [ -z "$(list "$log"/snapshot-*)" ] || return 0
    [ "$(list log-*/snapshot-* | sort -t - -k 5,5n | sed -n '$s,/.*,,p')" != "$1" ]
}

# Prints the segments that the oldest snapshot of a log does not need. A reader also needs the segment before the one
# with the snapshot's index, to check that the two belong together.
list_unneeded_segments() { # log
    list "$1"/0*.wal* | awk -F - -v kept="x$(read_snapshot_field "$1" 1 1)" '"x" substr($NF, 1, 16) <= kept' | head -n -2
}

drop_unneeded_files() { # log
    { list_unneeded_segments "$1" && list "$1"/damaged-*; } | xargs -r rm -v
}

# Deletes the oldest snapshot of a log, and the segments that no later snapshot needs.
drop_oldest_snapshot() { # log
    list "$1"/snapshot-* | head -n 1 | xargs -r rm -v
    if [ -n "$(list "$1"/snapshot-*)" ]; then
        drop_unneeded_files "$1"
    elif [ "$1" = "$log" ]; then
        rm -fv "$1"/0*.wal* "$1"/damaged-*
    else
        rm -rv "$1"
    fi
}

record_loss() { # text
    # A full disk can leave the last line incomplete.
    { [ -z "$(tail -c 1 losses 2>/dev/null)" ] || echo >>losses; } && echo "$now $1" >>losses && sync losses
}

read_first_revision() { # log
    head -n 1 "$1/marks" 2>/dev/null | cut -d ' ' -f 3 | grep . || echo 0
}

# The record comes first, so that a crash cannot hide the loss. On a full disk, only the deletion makes room for it.
drop_early() { # log size-limit|disk-full
    first=$(read_snapshot_field "$1" 1 3) last=$(read_snapshot_field "$1" 2 3)
    first=${first:-$(read_first_revision "$1")} last=${last:-$(read_last_mark "$1" 3)}
    loss="$2 ${first%%.*} ${last%%.*}"
    if record_loss "$loss"; then loss=; fi
    drop_oldest_snapshot "$1"
    [ -z "$loss" ] || record_loss "$loss"
}

drop_expired_history() {
    for old in $(list_expendable_logs); do
        while [ -d "$old" ] && has_newer_snapshot "$old"; do
            needed_until=$(read_snapshot_field "$old" 2 2)
            [ "${needed_until:-$(read_last_mark "$old" 1)}" -lt $((now - days * DAY)) ] || break
            drop_oldest_snapshot "$old"
        done
    done
    # The first line keeps a block allocated for the next record.
    remember losses "$(echo '# Early deletions and damaged files' &&
        awk -v since=$((now - days * DAY)) '$1 + 0 >= since' losses 2>/dev/null)"
}

# The size of a compressed file is not known in advance, so the old history goes after the new file is complete.
enforce_size_limit() {
    may_delete && is_above_size_limit || return 0
    for old in $(list_expendable_logs); do
        while [ -d "$old" ] && is_above_size_limit && has_newer_snapshot "$old"; do drop_early "$old" size-limit; done
    done
    if [ -n "$log" ] && is_above_size_limit; then
        last=$(read_snapshot_field "$log" 1 3)
        [ -z "$(list_unneeded_segments "$log")" ] || record_loss "size-limit $(read_first_revision "$log") ${last%%.*}"
        drop_unneeded_files "$log"
    fi
}

# Sets the size and the number of the files that a deletion would free. A hard link to a file of etcd frees nothing.
measure_history() {
    read -r history_size history_files <<END
$(list_expendable_logs | xargs -r -I LOG find LOG -maxdepth 1 -type f -links 1 \
        \( -name '0*.wal*' -o -name 'snapshot-*' -o -name 'damaged-*' \) -printf '%k\n' |
        awk '{ size += $1 } END { printf "%.0f %d", size, NR }')
END
}

# Succeeds if the live database passes the check of its pages now. The disk has no room for a snapshot, and etcdctl
# cannot write one to a pipe. A write to the file during the check can make it fail, so the next run tries again.
can_replace_last_snapshot() {
    corrupt_page=$(if [ "$client" = gateway ]; then stream_snapshot; else cat -- "$database"; fi | find_corrupt_page) &&
        [ -z "$corrupt_page" ] && return 0
    echo "the last snapshot is kept, because page $corrupt_page of $database is corrupt or could not be read" >&2
    return 1
}

# Deletes the oldest history if etcd lacks room, unless etcd would still lack room afterwards.
free_space_for_etcd() {
    is_on_disk_of_etcd || return 0
    measure_space
    # Once other users have no space, the file system no longer shows how much must be freed before they have some.
    [ "$available" = 0 ] || remember reserved $((free - available))
    if [ "$(stat -L -c %u -- "$database")" = 0 ]; then
        available=$free
    elif [ "$available" = 0 ] && [ -s reserved ] && [ "$(cat reserved)" -gt "$free" ]; then
        available=$((free - $(cat reserved)))
    fi
    [ "$available" -lt "$ETCD_MIN_SIZE" ] || [ "$free_files" -lt "$ETCD_MIN_FILES" ] || return 0
    # The free space is not measured again, because it can lag behind a deletion, or go to another program.
    measure_history
    kept_size=$((history_size + available - ETCD_MIN_SIZE)) kept_files=$((history_files + free_files - ETCD_MIN_FILES))
    [ "$kept_size" -ge 0 ] && [ "$kept_files" -ge 0 ] || return 0
    for old in $(list_expendable_logs); do
        while [ -n "$(list "$old"/0*.wal* "$old"/snapshot-* "$old"/damaged-*)" ]; do
            [ "$history_size" -gt "$kept_size" ] || [ "$history_files" -gt "$kept_files" ] || return 0
            has_newer_snapshot "$old" || can_replace_last_snapshot || return 0
            drop_early "$old" disk-full
            measure_history
        done
    done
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
        is_continued_by_member "$log" || continue
        # A disk that has returned to an earlier state still has the same files.
        if [ -n "$unavailable" ] || [ "$revision" -ge "$(read_last_mark "$log" 3)" ]; then return; fi
    done
    log=
}

create_log() {
    require_member
    require_free_space "$SEGMENT_SIZE"
    segment=$(list_segments | head -n 1)
    [ -n "$segment" ] || fail "$wal_directory has no write-ahead log"
    log=$(list log-* | awk -F - '{ last = $2 } END { printf "log-%06d", last + 1 }')-$now
    mkdir "$log"
    write_line "$log/cursor" "$(identify_segment "$segment")"
}

# Writes the temporary file. Small synchronous writes keep etcd's fsync from waiting for one large flush.
compress() { # max-size
    "$compressor" -q -1 -c | dd of=partial bs=1M count=$(($1 / 1024)) iflag=fullblock oflag=dsync status=none
    "$compressor" -q -t <partial || fail "cannot write a compressed file in $archive"
}

publish_compressed() { # path
    publish partial "$1.$extension"
    record_check "$1.$extension"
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
    require_room_for_segment
    compress_segment "$wal_directory/$1"
    next_cursor=$(identify_segment "$2")
    require_same_log
    publish_compressed "$log/$1"
    rm -f "$log/$1" "$log/$1".open.*
    write_line "$log/cursor" "$next_cursor"
}

# Hard links have one SELinux label. If restorecon gave a segment the type of the archive, a confined etcd would fail.
can_share_label() { # file
    enforcing=
    { read -r enforcing </sys/fs/selinux/enforce; } 2>/dev/null || :
    [ "$enforcing" != 1 ] || [ "$(stat -c %C -- "$1" . | cut -d : -f 3 | uniq | wc -l)" = 1 ]
}

# A hard link costs no I/O, and has the last write even after the data directory is deleted.
archive_open_segment() { # name
    next_cursor=$(identify_segment "$1")
    require_same_log
    [ "$next_cursor" = "$cursor" ] || write_line "$log/cursor" "$next_cursor"
    # A copy of the archive, as on a new disk, has an ordinary file in place of the link.
    [ "$(identify_file "$log/$1")" != "$(identify_file "$wal_directory/$1")" ] || return 0
    require_room_for_segment
    # Nothing ever writes to this name, because a write would go to the segment of etcd.
    if can_share_label "$wal_directory/$1" && ln -P -- "$wal_directory/$1" partial.link 2>/dev/null; then
        require_same_log
        mv -T partial.link "$log/$1"
        rm -f "$log/$1".open.*
    else
        # The WAL is on another file system, or has another SELinux type.
        compress_segment "$wal_directory/$1"
        require_same_log
        # A segment only grows. If the copy shrinks while the member does not work, the disk has lost writes.
        [ -z "$unavailable" ] || [ "$(wc -c <partial)" -ge "$(cat "$log/$1".open.* 2>/dev/null | wc -c)" ] || return 0
        publish_compressed "$log/$1.open"
        rm -f "$log/$1"
    fi
}

# Sets open_segment.
archive_segments() {
    segments=$(list_segments)
    read -r open_segment _ <"$log/cursor"
    for segment in $(echo "$segments" | awk -v cursor="$open_segment" '$0 > cursor'); do
        archive_finished_segment "$open_segment" "$segment"
        open_segment=$segment
    done
    archive_open_segment "$open_segment"
}

compress_abandoned_segments() {
    for link in $(list log-*/*.wal); do
        if [ "${link%/*}" != "$log" ] && has_free_space "$SEGMENT_SIZE"; then
            compress_segment "$link"
            publish_compressed "$link.open"
            rm "$link"
        fi
    done
}

# Archives the log up to the status that query_member has read, and records that status. Of the marks with the same
# segment and database file, only the first and the last are kept.
archive_log() {
    archive_segments
    require_member
    [ "$(identify_database)" = "$database_id" ] || fail "$database was replaced while the log was archived"
    oldest=$(list "$log"/0*.wal* | head -n 1)
    {
        [ ! -f "$log/marks" ] || cat "$log/marks"
        echo "$now $index $revision $open_segment $database_id $cluster_id $member_id"
    } | awk -v oldest="${oldest#*/}" '
        $4 < substr(oldest, 1, length($4)) { next }
        $4 $5 == group { last = $0 "\n"; next }
        { print last $0; group = $4 $5; last = "" }
        END { printf "%s", last }' >partial
    publish partial "$log/marks"
}

# --- Snapshots ---

is_snapshot_due() {
    taken=$(read_snapshot_field "$log" '$' 2)
    [ -n "$taken" ] && [ ! -f "$log/next-snapshot" ] || return 0
    # Each member has its own time of day.
    offset=$((position * DAY / members))
    [ $(((taken - offset) / DAY)) = $(((now - offset) / DAY)) ] || return 0
    # History is deleted from one snapshot to the next, so a busy cluster needs snapshots more often.
    growth=$(list "$log"/0*.wal.* | awk -F - -v taken="x$(read_snapshot_field "$log" '$' 1)" '"x" substr($NF, 1, 16) > taken' |
        measure_paths)
    [ "$growth" != 0 ] && { [ "$growth" -gt $((max_size / 4)) ] || is_above_size_limit; }
}

# While a snapshot is being read, etcd cannot reuse free pages, so a slow transfer is abandoned.
compute_time_limit() {
    echo $((120 + database_size / 5000))
}

stream_snapshot() {
    call_gateway snapshot "$(compute_time_limit)" |
        awk -F '"' '{ for (i = 2; i < NF; i++) if ($i == "blob") print $(i + 2) }' | base64 -d
}

download_snapshot() {
    if [ "$client" = gateway ]; then
        stream_snapshot | compress "$size_limit"
    else
        (ulimit -f $((2 * size_limit)) && call_etcdctl "$(compute_time_limit)" snapshot save partial.db) || fail "etcdctl cannot save a snapshot"
        compress "$size_limit" <partial.db
        rm partial.db
    fi
    # A snapshot ends with the SHA-256 of all preceding bytes.
    expected=$("$compressor" -dc <partial | tail -c 32 | od -An -v -tx1 | tr -d ' \n')
    [ "$("$compressor" -dc <partial | head -c -32 | sha256sum)" = "$expected  -" ] || fail "the snapshot from $endpoint is incomplete"
}

# etcd computes the checksum of a snapshot from whatever it reads, so the checksum does not reveal a corrupt database.
# This prints a page that the tree of the database refers to, but that lacks its header. Unlike etcdutl, which kubeadm
# hosts lack, it reads standard input once, in order and without a copy. bbolt's internal/common defines the format.
find_corrupt_page() {
    page_size=$(od -An -tu4 -j 24 -N 4 -- "$database" | xargs)
    # awk cannot read binary data, and od is ten times slower than base64. Each line has three pages.
    base64 -w $((4 * page_size)) | awk -v page_size="$page_size" '
        function read_byte(at,    digit) {
            digit = int(at * 4 / 3) + 1
            # The awk of BusyBox may lack the operator for powers.
            return int((digits[substr($0, digit, 1)] * 64 + digits[substr($0, digit + 1, 1)]) / (at % 3 == 0 ? 16 : at % 3 == 1 ? 4 : 1)) % 256
        }
        function read(offset, size,    value) {
            while (size--) value = value * 256 + read_byte(page % 3 * page_size + offset + size)
            return value
        }
        function read_page(    type, count, element, at) {
            # The header has the number of the page, its type (1 for a branch, 2 for a leaf) and the number of elements.
            type = read(0, 8) == page ? read(8, 2) : 0
            headers[int(page / 1024)] = headers[int(page / 1024)] (type == 1 || type == 2 ? "y" : "n")
            # Only the leaves at the top hold buckets. The value of a bucket begins with its root page, if it has one.
            count = type == 1 || (type == 2 && read(16, 4) == 1) ? read(10, 2) : 0
            for (element = 16; element <= 16 * count && element < page_size; element += 16) {
                at = type == 1 ? element + 8 : element + read(element + 4, 4) + read(element + 8, 4)
                if (at + 8 <= page_size && (type == 1 || read(at, 8))) children[page] = children[page] " " read(at, 8)
            }
        }
        BEGIN {
            alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
            for (i = 0; i < 64; i++) digits[substr(alphabet, i + 1, 1)] = i
        }
        # A big-endian host has another magic number, and its snapshots are not checked.
        NR == 1 && read(16, 4) == 3977042669 { root = read(32, 8) }
        { for (page = 3 * NR - 3; page < 3 * NR; page++) read_page() }
        END {
            if (NR == 0) print 0
            if (root) pending[++top] = root
            while (top) {
                page = pending[top--]
                # More visits than pages mean that the tree has a cycle.
                if (substr(headers[int(page / 1024)], page % 1024 + 1, 1) != "y" || ++visits > 3 * NR) {
                    print page
                    exit
                }
                if (page in children) for (i = split(children[page], found); i; i--) pending[++top] = found[i]
            }
        }'
}

pause_at_corruption() {
    pause corrupt "the database $database is corrupt, so the archiver keeps its last good snapshot and deletes nothing"
}

# A snapshot that displaces its predecessor at once would leave no history. The plan applies the same rule.
can_keep_snapshot() {
    together=$({ echo partial && list "$log"/snapshot-* | tail -n 1; } | measure_paths)
    [ $((together + 2 * SEGMENT_SIZE)) -le "$max_size" ]
}

take_snapshot() {
    size_limit=$((database_size + database_size / 10 + 20480))
    if [ "$client" = gateway ]; then require_free_space "$size_limit"; else require_free_space $((2 * size_limit)); fi
    write_line "$log/next-snapshot" "$((now + members * SNAPSHOT_PAUSE)) attempted"
    first_index=$(printf %016x "$index")
    download_snapshot
    corrupt_page=$("$compressor" -dc <partial | find_corrupt_page)
    if [ -n "$corrupt_page" ]; then
        echo "page $corrupt_page of the snapshot is corrupt" >&2
        write_line "$log/corrupt" "$corrupt_page"
        write_line "$log/next-snapshot" "$((now + DAY)) corrupt"
        pause_at_corruption
    fi
    if ! can_keep_snapshot; then
        write_line "$log/next-snapshot" "$((now + DAY)) too-large"
        pause_at_size_limit "cannot hold two snapshots"
    fi
    query_member
    require_member
    require_same_log
    publish_compressed "$log/snapshot-$first_index-$now-$revision.db"
    rm -f "$log/corrupt" "$log/next-snapshot"
}

take_snapshot_in_turn() {
    # The runbook makes the first run on one host at a time, so that run need not wait.
    if [ "$is_timer_run" = yes ]; then
        [ -f "$log/next-snapshot" ] || write_line "$log/next-snapshot" "$((now + position * SNAPSHOT_PAUSE)) waiting"
        read -r start state <"$log/next-snapshot"
        # A start in the distant future means that the clock was set back.
        if [ "$now" -lt "$start" ] && [ "$start" -le $((now + DAY)) ]; then
            [ ! -e "$log/corrupt" ] || pause_at_corruption
            [ "$state" != too-large ] || pause_at_size_limit "cannot hold two snapshots"
            [ "$state" = waiting ] || fail "the last snapshot failed, and the next attempt is in $((start - now)) s"
            return 0
        fi
    fi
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
days=$(choose_limit days "$days") max_size_mb=$(choose_limit max_size_mb "$max_size_mb")
max_size=$((max_size_mb * 1000000 / 1024))
remember limits "$(printf '%s\n' "days=$days" "max_size_mb=$max_size_mb" "min_free_percent=$min_free_percent")"
revision=0
query_member
database_size=$(($(stat -L -c %s -- "$database" 2>/dev/null || echo 0) / 1024))
find_log

# The deletions come first, so that they also happen while nothing can be added.
check_files
[ -n "$unavailable" ] || mark_lost_logs
if may_delete; then
    drop_expired_history
    enforce_size_limit
    free_space_for_etcd
fi
# On a full disk, any write can end the run. Until the open segment is finished, its hard link needs no space.
has_free_space 0 || result="floor: $shortage"
[ -n "$log" ] || create_log
# Only a new snapshot lets the last one and its segments go.
if [ -z "$unavailable" ] && is_above_size_limit && is_snapshot_due; then take_snapshot_in_turn; fi
archive_log
require_free_space 0
compress_abandoned_segments
enforce_size_limit
if is_snapshot_due; then
    take_snapshot_in_turn
    [ -f "$log/next-snapshot" ] || archive_log
fi
require_room_for_segment
result=ok
