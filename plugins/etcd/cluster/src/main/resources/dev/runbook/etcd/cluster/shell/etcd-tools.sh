# Runs etcdctl and etcdutl: once for a long operation (rb_run_tool), or repeatedly until a change to the cluster has
# succeeded (rb_begin_change).
# Globals: rb_code rb_container rb_deadline rb_out rb_tried

# Unsets the ETCDCTL_* variables, which are meant for interactive users. etcdctl rejects a flag if the corresponding
# variable is also set, and some variables change its output.
rb_reset_etcdctl_environment() {
    unset ETCDCTL_ENDPOINTS ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY ETCDCTL_USER ETCDCTL_PASSWORD ETCDCTL_AUTH_JWT_TOKEN \
        ETCDCTL_WRITE_OUT ETCDCTL_HEX ETCDCTL_DEBUG ETCDCTL_COMMAND_TIMEOUT ETCDCTL_DIAL_TIMEOUT ETCDCTL_DISCOVERY_SRV \
        ETCDCTL_DISCOVERY_SRV_NAME ETCDCTL_INSECURE_TRANSPORT ETCDCTL_INSECURE_SKIP_TLS_VERIFY
    # etcdctl 3.3 and earlier use the v2 API by default.
    ETCDCTL_API=3
    export ETCDCTL_API
}

# Succeeds if an attempt with the current action number is still running or has succeeded. In that case, the action
# continues with the partial result of that attempt.
rb_can_resume_tool() {
    [ -n "$rb_run" ] || return 1
    if rb_find_leftover "$rb_run" && [ "$rb_leftover_number" = "$rb_number" ]; then return 0; fi
    rb_find_status && [ "$rb_previous_status" = 0 ]
}

rb_run_tool() { # container seconds command...
    local container_id="$1" seconds="$2"
    shift 2
    if ! rb_can_resume_tool; then
        rb_clear_status
        rb_remove_container "$container_id"
    fi
    rb_reset_etcdctl_environment
    rb_run_detached "$seconds" '' "$@"
    if [ "$rb_code" != 0 ]; then
        rb_remove_container "$container_id"
        # Remove the partial file, because a running member may use the same disk.
        rm -f -- ${rb_partial:+"$rb_partial"}
    fi
    rb_check_exit_status "$rb_code" "$seconds" "$1"
}

rb_move_aside() { # path
    if rb_exists "$1"; then rb_rename "$1" "${1%.part}.part.$rb_number.$rb_uptime"; fi
}

# Runs etcdctl once, with a short timeout so that a cancellation is noticed. Sets rb_out and rb_code.
rb_run_etcdctl() { # command...
    rb_remove_container "$rb_container"
    rb_reset_etcdctl_environment
    rb_code=0
    rb_out=$(timeout -k 5 20 "$@" 2>&1 </dev/null 3<&- 4>&- 9>&-) || rb_code=$?
}

rb_begin_change() { # container seconds
    rb_container=$1
    rb_read_uptime
    rb_deadline=$((rb_uptime + $2 + 1))
    rb_tried=
    rb_init_backoff
}

# Ends the action when the cluster is in the desired state, whether or not this action changed the cluster.
rb_end_change() {
    [ -n "$rb_tried" ] || rb_exit_already_done
    exit 0
}

# Pauses before a retry, or fails if the error is permanent or the timeout has expired. etcd rejects a change while a
# voting member is unavailable, a learner is lagging, or there is no leader. All of these conditions can be temporary.
rb_retry_change() {
    local output
    output=${rb_out##*
}
    output=${output#Error: }
    case $rb_code:$rb_out in
        125:* | 126:* | 127:*) rb_fail "etcdctl could not be executed: $output" ;;
        *"too many learner"* | *"permission denied"* | *"user name is empty"* | *"unknown command"*) rb_fail "$output" ;;
        124:* | 137:*) output="etcdctl timed out after 20 s" ;;
        *"in sync with leader"*) output="the learner has not caught up with the leader yet" ;;
    esac
    if rb_must_stop; then rb_fail "$rb_stop_reason; last status: $output"; fi
    rb_read_uptime
    [ "$rb_uptime" -lt "$rb_deadline" ] || rb_fail "$output"
    rb_report_progress "$output"
    rb_backoff
}
