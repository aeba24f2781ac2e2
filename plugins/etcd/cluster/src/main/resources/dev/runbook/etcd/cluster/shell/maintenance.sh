# Maintenance of a running cluster, using the helpers in membership.sh. Every function takes the etcdctl command and its
# flags as the last arguments.

rb_enable_downgrade() { # container seconds version command...
    rb_begin_change "$1" "$2"
    rb_target=$3
    shift 3
    while :; do
        rb_run_etcdctl "$@" endpoint status -w fields
        case $rb_code:$rb_out in
            0:*'"DowngradeEnabled" : true'*)
                printf '%s\n' "$rb_out" | grep '^"StorageVersion"' | grep -qvF "\"$rb_target." || rb_end_change
                rb_out="some members have not reached storage version $rb_target yet"
                ;;
            0:*)
                rb_tried=yes
                rb_run_etcdctl "$@" downgrade enable "$rb_target"
                ;;
        esac
        rb_retry_change
    done
}

rb_cancel_downgrade() { # container seconds command...
    rb_begin_change "$1" "$2"
    shift 2
    while :; do
        rb_run_etcdctl "$@" endpoint status -w fields
        case $rb_code:$rb_out in
            *'"DowngradeEnabled" : true'*)
                rb_tried=yes
                rb_run_etcdctl "$@" downgrade cancel
                ;;
            0:*) rb_end_change ;;
        esac
        rb_retry_change
    done
}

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

rb_disarm_no_space() { # container seconds command...
    rb_begin_change "$1" "$2"
    shift 2
    while :; do
        rb_run_etcdctl "$@" alarm list
        case $rb_code:$rb_out in
            0:*CORRUPT*) rb_refuse "a CORRUPT alarm is active and would also be disarmed" ;;
            0:*NOSPACE*)
                rb_tried=yes
                rb_run_etcdctl "$@" alarm disarm
                [ "$rb_code" != 0 ] || rb_end_change
                ;;
            0:*) rb_end_change ;;
        esac
        rb_retry_change
    done
}

rb_check_write_latency() { # container seconds milliseconds command...
    rb_begin_change "$1" "$2"
    rb_max_latency=$3
    shift 3
    while :; do
        rb_run_etcdctl "$@" --command-timeout="${rb_max_latency}ms" lease grant 5
        case $rb_code:$rb_out in
            0:*) exit 0 ;;
            *"space exceeded"*) rb_fail "the write was rejected because the database quota is exceeded" ;;
            *"deadline exceeded"*) rb_out="the write took longer than $rb_max_latency ms" ;;
        esac
        rb_retry_change
    done
}
