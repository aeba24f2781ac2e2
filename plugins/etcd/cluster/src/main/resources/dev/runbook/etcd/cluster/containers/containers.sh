# Manages the containers of the kubelet's container runtime. Uses crictl if it is installed. Without crictl, only
# containerd can be managed, with ctr.
# Globals: rb_client rb_ids rb_killed rb_kubelet rb_name rb_overdue rb_running_names rb_stop_start rb_tasks

rb_detect_runtime() {
    rb_find_runtime
    if rb_has_command crictl; then
        rb_client=crictl
    elif rb_can_use_ctr; then
        rb_client=ctr
    else
        return 1
    fi
}

# By default, crictl waits 2 s for the runtime to respond, which is too short on a busy node.
rb_run_crictl() { # argument...
    timeout 15 crictl --timeout 20s "$@"
}

# Sets rb_ids to the IDs of the running containers with the given name. Exited containers are excluded, because they
# stay listed for a long time. If the runtime does not respond, the function fails instead of returning an empty list.
rb_find_containers() {
    local name="$1" all id
    rb_ids=
    rb_detect_runtime || {
        echo "crictl is not installed on this host, and no ctr can replace it" >&2
        return 1
    }
    if [ "$rb_client" = crictl ]; then
        rb_ids=$(rb_run_crictl ps --label "io.kubernetes.container.name=$name" --state Running -q) || return 1
        return 0
    fi
    all=$(timeout 15 ctr -n k8s.io containers ls -q "labels.\"io.kubernetes.container.name\"==\"$name\"") || return 1
    [ -n "$all" ] || return 0
    rb_find_running_tasks || return 1
    for id in $all; do
        case $rb_tasks in *" $id "*) rb_ids="$rb_ids $id" ;; esac
    done
}

# Sets rb_tasks to the IDs of the running tasks, with a space before and after each ID.
rb_find_running_tasks() {
    local list id status
    list=$(rb_run_client ctr tasks ls) || return 1
    rb_tasks=$(printf '%s\n' "$list" | while read -r id _ status; do
        [ "$status" != RUNNING ] || printf ' %s ' "$id"
    done)
}

# Finds the running containers for several names. Sets rb_ids to all container IDs, and rb_running_names to the names
# that have a running container.
rb_find_all_containers() { # name...
    local found='' pattern
    rb_running_names=
    rb_detect_runtime || rb_client=
    if [ "$rb_client" = crictl ]; then
        # Each query starts a process. If none of the containers is running, this single query is enough.
        pattern=$(IFS='|' && printf '^(%s)$' "$*")
        rb_ids=$(rb_run_crictl ps --name "$pattern" --state Running -q) || return 1
        [ -n "$rb_ids" ] || return 0
    fi
    for rb_name; do
        rb_find_containers "$rb_name" || return 1
        [ -n "$rb_ids" ] || continue
        rb_running_names="$rb_running_names $rb_name"
        found="$found $rb_ids"
    done
    rb_ids=$found
}

# Stops the kubelet so that it cannot restart anything, and then stops the containers whose manifests were moved aside.
rb_stop_containers() { # kubelet grace name...
    local grace="$2"
    rb_kubelet=$1
    shift 2
    rb_detect_runtime || rb_refuse "crictl is not installed on this host, and no ctr can replace it"
    rb_find_all_containers "$@" || rb_refuse "the container runtime is not responding"
    rb_await_unit_state "$rb_kubelet"
    case $rb_state in
        inactive | failed) [ -n "$rb_running_names" ] || rb_exit_already_done ;;
        *)
            rb_report_progress_now "stopping $rb_kubelet"
            rb_run_with_timeout 100 systemctl stop -- "$rb_kubelet"
            rb_find_all_containers "$@" || rb_fail "the container runtime stopped responding"
            ;;
    esac
    [ -n "$rb_running_names" ] || return 0
    rb_report_progress_now "stopping the containers (grace period: $grace s)"
    # Ignore errors here. The next query checks whether the containers have stopped.
    (rb_stop_found_containers "$grace" "$@") 4>/dev/null || :
    rb_find_all_containers "$@" || rb_fail "the container runtime stopped responding"
    [ -n "$rb_running_names" ] || return 0
    if rb_must_stop; then rb_fail "$rb_stop_reason while container$rb_running_names was stopping"; fi
    rb_fail_still_running
}

# Stops the containers in rb_ids in parallel. Each container gets its own crictl process, because crictl stops multiple
# containers one at a time.
rb_stop_found_containers() { # grace name...
    local grace="$1" signal deadline id
    shift
    if [ "$rb_client" = crictl ]; then
        # shellcheck disable=SC2086,SC2016 # each ID is a separate word; the inner shell expands its own parameters
        rb_run_with_timeout $((grace + 20)) sh -c 'grace=$1; shift; pids=; code=0
            for id; do crictl --timeout 20s stop --timeout "$grace" "$id" & pids="$pids $!"; done
            for pid in $pids; do wait "$pid" || code=$?; done; exit "$code"' sh "$grace" $rb_ids
        return 0
    fi
    signal=SIGTERM
    rb_read_uptime
    # Add 1 s because whole seconds are compared, so that the grace period is never cut short.
    deadline=$((rb_uptime + grace + 1))
    rb_init_backoff
    while [ -n "$rb_ids" ]; do
        for id in $rb_ids; do
            [ -z "$signal" ] || timeout 10 ctr -n k8s.io tasks kill -s "$signal" "$id" || :
        done
        signal=
        rb_backoff
        if rb_must_stop; then rb_fail "$rb_stop_reason while container$rb_running_names was stopping"; fi
        rb_read_uptime
        if [ "$rb_uptime" -ge "$deadline" ]; then
            signal=SIGKILL
            deadline=$((rb_uptime + 15))
            [ -z "${rb_killed:-}" ] || rb_fail "container$rb_running_names is still running after SIGKILL"
            rb_killed=yes
        fi
        rb_find_all_containers "$@" || rb_fail "the container runtime stopped responding"
    done
}

# Kills the etcd container if the member's metrics say that it has no leader. Errors are ignored, because
# rb_stop_containers follows. The server's certificate is not verified, because the request carries no secret.
rb_kill_leaderless_member() { # metrics-url curl-option...
    local metrics id
    rb_find_containers etcd 2>/dev/null || rb_exit_already_done
    [ -n "$rb_ids" ] || rb_exit_already_done
    metrics=$(curl -q -fgks --noproxy '*' --max-time 2 "$@" </dev/null 2>/dev/null) || rb_exit_already_done
    printf '%s\n' "$metrics" | grep -qx 'etcd_server_has_leader 0' || rb_exit_already_done
    for id in $rb_ids; do
        if [ "$rb_client" = crictl ]; then
            rb_run_crictl stop --timeout 0 "$id" || :
        else
            timeout 10 ctr -n k8s.io tasks kill -s SIGKILL "$id" || :
        fi
    done
}

# Prints the commands that stop a container manually.
rb_print_stop_commands() { # name
    if [ "$rb_client" = crictl ]; then
        printf '%s' "crictl ps --label io.kubernetes.container.name=$1, then crictl stop --timeout 30 ID"
    else
        printf '%s' "ctr -n k8s.io containers ls and ctr -n k8s.io tasks kill -s SIGTERM ID for $1"
    fi
}

# Sets rb_running_names to the names of the containers that are still running, and rb_overdue to the names of the
# containers that have exceeded their timeout.
rb_poll_containers() { # name timeout...
    rb_running_names=
    rb_overdue=
    rb_read_uptime
    while [ $# != 0 ]; do
        rb_find_containers "$1" || return 1
        if [ -n "$rb_ids" ]; then
            rb_running_names="$rb_running_names $1"
            # The comparison allows one extra second, because the times are in whole seconds.
            [ $((rb_uptime - rb_stop_start)) -le "$2" ] || rb_overdue="$rb_overdue $1"
        fi
        shift 2
    done
}

# Waits until the kubelet has stopped the containers whose manifests were moved aside. If a container exceeds its
# timeout, the kubelet is not going to stop it. In that case, the kubelet was started while no API server was
# responding, and removes nothing until an API server responds.
rb_terminate_containers() { # kubelet grace name timeout...
    local grace="$2" waited
    rb_kubelet=$1
    shift 2
    rb_detect_runtime || rb_refuse "crictl is not installed on this host, and no ctr can replace it"
    rb_read_uptime
    rb_stop_start=$rb_uptime
    rb_init_backoff
    waited=
    until rb_is_stop_wait_over "$@"; do
        waited=yes
        if rb_must_stop; then rb_fail "$rb_stop_reason; containers still running:${rb_running_names:- none}"; fi
        rb_report_progress "still running:$rb_running_names"
        rb_backoff
    done
    rb_await_systemd
    if [ -n "$rb_running_names" ]; then
        waited=yes
        rb_report_progress_now "the kubelet did not stop$rb_running_names; stopping $rb_kubelet and using the container runtime instead"
        rb_run_with_timeout 100 systemctl stop -- "$rb_kubelet"
        # The result is checked below. A failure to stop the containers must not leave the kubelet stopped.
        # shellcheck disable=SC2086 # each name is a separate word
        (rb_find_all_containers $rb_running_names && { [ -z "$rb_running_names" ] || rb_stop_found_containers "$grace" $rb_running_names; }) 4>/dev/null || :
    fi
    rb_read_unit_state "$rb_kubelet" || :
    case $rb_state in
        active | activating | reloading) ;;
        *)
            waited=yes
            rb_run_with_timeout 30 systemctl start --no-block -- "$rb_kubelet"
            ;;
    esac
    if [ -n "$rb_running_names" ]; then
        rb_poll_containers "$@" || rb_fail "the container runtime stopped responding"
        if [ -n "$rb_running_names" ] && rb_must_stop; then rb_fail "$rb_stop_reason while container$rb_running_names was stopping"; fi
        [ -z "$rb_running_names" ] || rb_fail_still_running
    fi
    [ -n "$waited" ] || rb_exit_already_done
}

# Succeeds if the wait is over, because all containers have stopped or one has exceeded its timeout. While the runtime
# is not responding, the state of the containers is unknown, so no action is taken.
rb_is_stop_wait_over() { # name timeout...
    if rb_poll_containers "$@" 2>/dev/null; then
        [ -z "$rb_running_names" ] || [ -n "$rb_overdue" ]
        return
    fi
    rb_running_names=" unknown (the container runtime is not responding)"
    [ $((rb_uptime - rb_stop_start)) -gt 60 ] || return 1
    rb_poll_containers "$@" || rb_fail "the container runtime has not responded for 60 s"
    return 1
}

# Only the controller knows the options that a command to resume the run needs.
rb_fail_still_running() {
    local name
    name=${rb_running_names##* }
    rb_fail "container$rb_running_names is still running after $rb_kubelet was stopped and the runtime was asked to stop the container. On this" \
        "host, run: $(rb_print_stop_commands "$name"). Then resume run $rb_run_id on the controller"
}
