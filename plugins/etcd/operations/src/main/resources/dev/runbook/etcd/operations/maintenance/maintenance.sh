# Compacts the key history and defragments members.
# Every function takes the etcdctl command and its flags as the last arguments.
# Globals: rb_out rb_tried

# A member that has started this compaction rejects a repeated request only after the compaction has finished. Retrying
# the request therefore waits for the compaction.
rb_compact() { # container seconds revision command...
    local container_id="$1" seconds="$2" revision="$3"
    rb_begin_change "$container_id" "$seconds"
    shift 3
    while :; do
        rb_run_etcdctl "$@" --command-timeout=15s compact --physical "$revision"
        case $rb_code:$rb_out in
            0:*) exit 0 ;;
            *"has been compacted"*) rb_end_change ;;
            *"deadline exceeded"*) rb_out="the member is still freeing pages" ;;
        esac
        rb_tried=yes
        rb_retry_change
    done
}

# Defragments a member. If the longest-pause argument is empty, the member may pause for any length of time.
rb_defragment() { # container seconds longest-pause database-directory command...
    local container_id="$1" limit="$2" longest_pause="$3" database_directory="$4" pause_began paused
    shift 4
    rb_read_uptime
    pause_began=$rb_uptime
    rb_run_tool "$container_id" "$limit" "$@" --command-timeout="${limit}s" defrag
    rb_read_uptime
    paused=$((rb_uptime - pause_began))
    # Before 3.5.37 and 3.6.18, etcd does not sync the rename, so a power failure could bring back the old database.
    [ -z "$database_directory" ] || sync "$database_directory"
    if [ -n "$longest_pause" ] && [ "$paused" -gt "$longest_pause" ]; then
        rb_fail "the member was defragmented but paused for $paused s, so the remaining members were skipped." \
            "To continue, run again at a quiet time with -e slow_disk=true (slow_disk: on this step):" \
            "leadership is then transferred first"
    fi
}
