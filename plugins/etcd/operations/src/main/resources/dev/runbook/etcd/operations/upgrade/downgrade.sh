# Enables and cancels the downgrade of a running cluster.
# Every function takes the etcdctl command and its flags as the last arguments.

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
