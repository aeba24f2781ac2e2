# Compacts the key history and defragments members.
# Every function takes the etcdctl command and its flags as the last arguments.

# A member that has started this compaction rejects a repeated request only after the compaction has finished. Retrying
# the request therefore waits for the compaction.
rb_compact() { # container seconds revision command...
    rb_begin_change "$1" "$2"
    rb_revision=$3
    shift 3
    while :; do
        rb_run_etcdctl "$@" --command-timeout=15s compact --physical "$rb_revision"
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
rb_defragment() { # container seconds longest-pause command...
    rb_container=$1
    rb_limit=$2
    rb_longest_pause=$3
    shift 3
    rb_read_uptime
    rb_pause_began=$rb_uptime
    rb_run_tool "$rb_container" "$rb_limit" "$@" --command-timeout="${rb_limit}s" defrag
    rb_read_uptime
    rb_paused=$((rb_uptime - rb_pause_began))
    if [ -n "$rb_longest_pause" ] && [ "$rb_paused" -gt "$rb_longest_pause" ]; then
        rb_fail "the member was defragmented but paused for $rb_paused s, so the remaining members were skipped." \
            "To continue, run again at a quiet time with -e slow_disk=true (slow_disk: on this step):" \
            "leadership is then transferred first, and the run waits between members"
    fi
}
