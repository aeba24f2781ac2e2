# Changes the member list of a cluster with etcdctl. Every function takes the etcdctl command and its flags as the last
# arguments.

# Runs etcdctl once, with a short timeout so that a cancellation is noticed. Sets rb_out and rb_code.
rb_run_etcdctl() { # command...
    rb_remove_container "$rb_container"
    rb_reset_etcdctl_environment
    rb_code=0
    rb_out=$(timeout -k 5 20 "$@" 2>&1 </dev/null 3<&- 4>&- 9>&-) || rb_code=$?
}

# Finds a member by its ID or by one of its peer URLs. Sets rb_learner, and sets rb_member, which is empty if no member
# matches. Returns 1 if etcd does not respond.
# Each line of the member list has the format: ID, status, name, peer URLs, client URLs, is learner.
rb_find_member() { # id|url command...
    rb_wanted=$1
    shift
    rb_member=
    rb_learner=
    rb_run_etcdctl "$@" member list
    [ "$rb_code" = 0 ] || return 1
    rb_saved_ifs=$IFS
    IFS='
'
    for rb_line in $rb_out; do
        rb_urls=${rb_line#*, *, *, }
        case ",${rb_line%%, *},${rb_urls%%, *}," in
            *",$rb_wanted,"*)
                rb_member=${rb_line%%, *}
                rb_learner=${rb_line##*, }
                ;;
        esac
    done
    IFS=$rb_saved_ifs
}

rb_begin_change() { # container seconds
    rb_container=$1
    rb_read_uptime
    rb_deadline=$((rb_uptime + $2 + 1))
    rb_tried=
    rb_init_backoff
}

# Ends the action when the member list is in the desired state, whether or not this action changed the list.
rb_end_change() {
    [ -n "$rb_tried" ] || rb_exit_already_done
    exit 0
}

# Pauses before a retry, or fails if the error is permanent or the timeout has expired. etcd rejects a change while a
# voting member is unavailable, a learner is lagging, or there is no leader. All of these conditions can be temporary.
rb_retry_change() {
    rb_output=${rb_out##*
}
    rb_output=${rb_output#Error: }
    case $rb_code:$rb_out in
        125:* | 126:* | 127:*) rb_fail "etcdctl could not be executed: $rb_output" ;;
        *"too many learner"* | *"permission denied"* | *"user name is empty"* | *"unknown command"*) rb_fail "$rb_output" ;;
        124:* | 137:*) rb_output="etcdctl timed out after 20 s" ;;
        *"in sync with leader"*) rb_output="the learner has not caught up with the leader yet" ;;
    esac
    if rb_must_stop; then rb_fail "$rb_stop_reason; last status: $rb_output"; fi
    rb_read_uptime
    [ "$rb_uptime" -lt "$rb_deadline" ] || rb_fail "$rb_output"
    rb_report_progress "$rb_output"
    rb_backoff
}

rb_add_learner() { # container seconds name peer-urls command...
    rb_begin_change "$1" "$2"
    rb_name=$3
    rb_peers=$4
    shift 4
    while :; do
        if rb_find_member "${rb_peers%%,*}" "$@"; then
            [ -z "$rb_member" ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member add "$rb_name" --learner --peer-urls="$rb_peers"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}

rb_promote_learner() { # container seconds peer-urls command...
    rb_begin_change "$1" "$2"
    rb_peers=$3
    shift 3
    while :; do
        if rb_find_member "${rb_peers%%,*}" "$@"; then
            [ -n "$rb_member" ] || rb_fail "the member with peer URL ${rb_peers%%,*} no longer exists"
            [ "$rb_learner" = true ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member promote "$rb_member"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}

rb_remove_member() { # container seconds id|url command...
    rb_begin_change "$1" "$2"
    rb_id_or_url=$3
    shift 3
    while :; do
        if rb_find_member "$rb_id_or_url" "$@"; then
            [ -n "$rb_member" ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member remove "$rb_member"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}

# Transfers leadership. The field output of `etcdctl endpoint status` shows the member ID and the leader ID in decimal.
rb_move_leader() { # container seconds from-decimal to-hex command...
    rb_begin_change "$1" "$2"
    rb_from=$3
    rb_to=$4
    shift 4
    while :; do
        rb_run_etcdctl "$@" endpoint status -w fields
        case "$rb_out
" in
            *"\"Leader\" : $rb_from
"*)
                rb_tried=yes
                rb_run_etcdctl "$@" move-leader "$rb_to"
                [ "$rb_code" != 0 ] || rb_end_change
                ;;
            *'"Leader" : 0
'*) rb_out="the cluster has no leader" ;;
            *'"Leader" : '*) rb_end_change ;;
        esac
        rb_retry_change
    done
}
