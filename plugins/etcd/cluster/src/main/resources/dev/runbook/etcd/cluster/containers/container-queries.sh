# Queries of the container runtime. The functions whose names end in _cached keep state in the shell (see rb_run_query).
# Globals: rb_code rb_images rb_images_until rb_silent_until rb_status

# If the runtime is not responding, its images are unknown, so no image is reported as missing. A unit and its user are
# read here, because the subshell of a query could not keep them for the other queries of the request.
rb_print_prerequisite_problem_cached() {
    local kind="$1" name="$2" user="$3"
    case $kind:$user in
    image:*) if rb_is_runtime_unresponsive || rb_is_known_image "$name"; then return 0; fi ;;
    unit:* | loaded-unit:*) rb_read_unit_needs "$name" || : ;;
    *:?*) rb_read_credentials "$user" ;;
    esac
    return 1
}

# A hung runtime delays every query, so the runtime is queried only once and the failure is cached.
rb_list_running_containers_cached() {
    if rb_is_runtime_unresponsive; then
        rb_send_message refused "the container runtime is not responding"
        rb_status=1
    elif ! (rb_list_running_containers); then
        rb_read_uptime
        rb_silent_until=$((rb_uptime + 60))
        rb_status=1
    fi
}

rb_is_runtime_unresponsive() {
    rb_read_uptime
    [ "$rb_uptime" -lt "${rb_silent_until:-0}" ]
}

# Succeeds if the runtime lists an image with exactly this name. One cached list is used for all images, because every
# call to the runtime has the same overhead.
rb_is_known_image() { # name
    rb_read_uptime
    if [ "$rb_uptime" -gt "${rb_images_until:-0}" ]; then
        rb_images=" $(rb_list_images 2>/dev/null) " || :
        rb_read_uptime
        rb_images_until=$((rb_uptime + 2))
    fi
    case $rb_images in *" $1 "*) return 0 ;; esac
    return 1
}

rb_list_images() {
    local list image tag
    rb_detect_runtime || return 0
    list=
    if [ "$rb_client" = crictl ]; then
        list=$(rb_run_crictl images) || list=
    fi
    if [ -n "$list" ]; then
        printf '%s\n' "$list" | while read -r image tag _; do printf '%s:%s ' "$image" "$tag"; done
    elif rb_can_use_ctr; then
        rb_run_client ctr images ls -q | while read -r image; do printf '%s ' "$image"; done
    fi
}

# Prints the names under which containerd stores its images.
rb_print_containerd_images() {
    rb_can_use_ctr || rb_exit_not_found
    rb_run_client ctr images ls -q
}

# Reads the kubelet's log directory, so that the query also works while the container runtime is down.
rb_read_container_log() { # name
    local log_file
    # shellcheck disable=SC2012 # the kubelet generates these file names, and ls sorts them by time
    log_file=$(ls -t /var/log/pods/kube-system_*/"$1"/*.log 2>/dev/null | head -n 1)
    [ -n "$log_file" ] || rb_exit_not_found
    tail -n 500 -- "$log_file" | tail -c 500000
}

rb_list_running_containers() {
    local list id
    rb_detect_runtime || rb_exit_not_found
    if [ "$rb_client" = crictl ]; then
        rb_code=0
        list=$(timeout 10 crictl --timeout 20s ps --state Running -o json) || rb_code=$?
        if [ "$rb_code" = 0 ]; then
            printf 'crictl\000%s' "$list"
            return 0
        fi
        # Fall back to ctr, because some crictl installations are broken. containerd has the same information, unless it
        # hangs.
        { [ "$rb_code" != 124 ] && rb_can_use_ctr; } || rb_refuse "the container runtime is not responding"
    fi
    rb_find_running_tasks || rb_refuse "the container runtime is not responding"
    printf 'ctr\000'
    for id in $rb_tasks; do
        timeout 10 ctr -n k8s.io containers info "$id"
        printf '\000'
    done
}
