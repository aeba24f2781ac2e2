# The operations on a running cluster that several capabilities use.
# Every function takes the etcdctl command and its flags as the last arguments.
# Globals: rb_out rb_tried

# Transfers leadership. The field output of `etcdctl endpoint status` shows the member ID and the leader ID in decimal.
rb_move_leader() { # container seconds from-decimal to-hex command...
    local container_id="$1" seconds="$2" from="$3" to="$4"
    rb_begin_change "$container_id" "$seconds"
    shift 4
    while :; do
        rb_run_etcdctl "$@" endpoint status -w fields
        case "$rb_out
" in
            *"\"Leader\" : $from
"*)
                rb_tried=yes
                rb_run_etcdctl "$@" move-leader "$to"
                [ "$rb_code" != 0 ] || rb_end_change
                ;;
            *'"Leader" : 0
'*) rb_out="the cluster has no leader" ;;
            *'"Leader" : '*) rb_end_change ;;
        esac
        rb_retry_change
    done
}

rb_disarm_no_space() { # container seconds command...
    local container_id="$1" seconds="$2"
    rb_begin_change "$container_id" "$seconds"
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
    local container_id="$1" seconds="$2" max_latency="$3"
    rb_begin_change "$container_id" "$seconds"
    shift 3
    while :; do
        rb_run_etcdctl "$@" --command-timeout="${max_latency}ms" lease grant 5
        case $rb_code:$rb_out in
            0:*) exit 0 ;;
            *"space exceeded"*) rb_fail "the write was rejected because the database quota is exceeded" ;;
            *"deadline exceeded"*) rb_out="the write took longer than $max_latency ms" ;;
        esac
        rb_retry_change
    done
}

# Passes the transaction to etcdctl through a pipe, so that the values do not appear on any command line.
rb_change_keys() { # container transaction command...
    local container_id="$1" transaction="$2" out
    rb_remove_container "$container_id"
    shift 2
    rb_reset_etcdctl_environment
    out=$(printf %s "$transaction" | timeout -k 5 30 "$@" --command-timeout=20s txn 2>&1 3<&- 4>&- 9>&-) ||
        rb_fail "etcdctl txn exited with status $?: $out"
}
