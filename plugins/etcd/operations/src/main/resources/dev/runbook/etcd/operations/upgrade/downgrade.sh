# Enables and cancels the downgrade of a running cluster.
# Every function takes the etcdctl command and its flags as the last arguments.
# Globals: rb_out rb_tried

rb_enable_downgrade() { # container seconds version command...
    local container_id="$1" seconds="$2" target="$3"
    rb_begin_change "$container_id" "$seconds"
    shift 3
    while :; do
        rb_run_etcdctl "$@" endpoint status -w fields
        case $rb_code:$rb_out in
            0:*'"DowngradeEnabled" : true'*)
                printf '%s\n' "$rb_out" | grep '^"StorageVersion"' | grep -qvF "\"$target." || rb_end_change
                rb_out="some members have not reached storage version $target yet"
                ;;
            0:*)
                rb_tried=yes
                rb_run_etcdctl "$@" downgrade enable "$target"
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
