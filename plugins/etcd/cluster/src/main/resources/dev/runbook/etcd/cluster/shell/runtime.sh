# Finds the container runtime of the kubelet, and the clients that can run its images.
# Globals: rb_clients rb_endpoint

# Sets rb_endpoint to the socket of the runtime, which may be unknown. Sets rb_clients to the clients that may have its
# images, starting with the most likely one. Also points crictl and ctr to that socket.
rb_find_runtime() {
    local socket others=''
    [ -z "${rb_clients:-}" ] || return 0
    rb_endpoint=$(rb_print_kubelet_endpoints)
    rb_endpoint=${rb_endpoint##*
}
    if [ -z "$rb_endpoint" ]; then
        others=yes
        rb_endpoint=$(rb_print_endpoints 'runtime-endpoint:' /etc/crictl.yaml)
        # containerd comes last, because Docker installs its own, which the kubelet does not use.
        for socket in /run/cri-dockerd.sock /run/crio/crio.sock /run/containerd/containerd.sock; do
            if [ -z "$rb_endpoint" ] && [ -S "$socket" ]; then rb_endpoint=$socket; fi
        done
    fi
    case $rb_endpoint in
        *containerd*) rb_clients="ctr${others:+ podman docker}" ;;
        *crio* | *cri-o*) rb_clients="podman${others:+ ctr docker}" ;;
        *docker*) rb_clients="docker${others:+ ctr podman}" ;;
        *) rb_clients='ctr podman docker' ;;
    esac
    [ -n "$rb_endpoint" ] || return 0
    export CONTAINER_RUNTIME_ENDPOINT="unix://$rb_endpoint" IMAGE_SERVICE_ENDPOINT="unix://$rb_endpoint"
    [ "${rb_clients%% *}" != ctr ] || export CONTAINERD_ADDRESS="$rb_endpoint"
}

# Prints the sockets in the files of kubeadm, Kubespray and systemd. The last one wins, as a flag overrides a file.
rb_print_kubelet_endpoints() {
    set +f
    rb_print_endpoints 'containerRuntimeEndpoint:|.*--container-runtime-endpoint[= ]' \
        /etc/kubernetes/kubelet-config.yaml /var/lib/kubelet/config.yaml /etc/kubernetes/kubelet.conf.d/*.conf \
        /usr/lib/systemd/system/kubelet.service.d/*.conf /etc/systemd/system/kubelet.service \
        /etc/systemd/system/kubelet.service.d/*.conf /etc/kubernetes/kubelet.env /var/lib/kubelet/kubeadm-flags.env \
        /etc/sysconfig/kubelet /etc/default/kubelet
}

rb_print_endpoints() { # pattern-of-the-key file...
    local key="$1"
    shift
    sed -n -E -e '/^[[:space:]]*#/d' -e "s,^($key) *[\"']?(unix://)?(/[A-Za-z0-9_./-]+).*,\\3,p" -- "$@" 2>/dev/null || :
}

# Succeeds if ctr is installed and sees the containers of the kubelet. Next to another runtime, ctr would list none.
rb_can_use_ctr() {
    rb_find_runtime
    [ "${rb_clients%% *}" = ctr ] && rb_has_command ctr
}

# Runs a short command of a client. Fails if the client is not installed.
rb_run_client() { # client argument...
    local client="$1"
    shift
    rb_has_command "$client" || return 1
    if [ "$client" = ctr ]; then
        set -- -n k8s.io "$@"
        # ctr waits 10 s for a missing socket to appear. A distribution's own ctr may use another socket, so it still runs.
        [ -S "${CONTAINERD_ADDRESS:-/run/containerd/containerd.sock}" ] || set -- --connect-timeout 300ms "$@"
    fi
    timeout 15 "$client" "$@"
}

rb_print_runtime() {
    rb_find_runtime
    printf '%s\n' "$rb_clients" "$rb_endpoint"
}

# Prints "yes" or "no". Fails if the client does not answer, so that its images are unknown.
rb_print_image_presence() { # client image
    local output
    rb_find_runtime
    if [ "$1" = ctr ]; then
        output=$(rb_run_client ctr images ls -q) || return 1
        if printf '%s\n' "$output" | grep -Fqx -- "$2"; then echo yes; else echo no; fi
    elif output=$(rb_run_client "$1" image inspect -- "$2" 2>&1); then
        echo yes
    else
        case $output in
            *[Nn]"o such image"* | *"image not known"*) echo no ;;
            *) rb_refuse "$1 cannot list its images" ;;
        esac
    fi
}

rb_print_version_in_image() { # container command...
    local container_id="$1"
    shift
    timeout -k 2 15 "$@" --version </dev/null 3<&- 4>&- 9>&- && return 0
    rb_remove_container "$container_id"
    return 1
}

# Removes a container that runbook started and that a killed client may have left behind.
rb_remove_container() { # id
    local client
    [ -n "$1" ] || return 0
    rb_find_runtime
    for client in $rb_clients; do
        if [ "$client" = ctr ]; then
            rb_run_client ctr tasks rm -f "$1" || :
            rb_run_client ctr containers rm "$1" || :
        else
            rb_run_client "$client" rm -f "$1" || :
        fi
    done >/dev/null 2>&1
}

rb_remove_containers_with_prefix() { # prefix
    local client list id
    rb_find_runtime
    for client in $rb_clients; do
        if [ "$client" = ctr ]; then
            list=$(rb_run_client ctr containers ls -q 2>/dev/null) || continue
        else
            list=$(rb_run_client "$client" ps -a --format '{{.Names}}' 2>/dev/null) || continue
        fi
        for id in $list; do
            case $id in "$1"*) rb_remove_container "$id" ;; esac
        done
    done
}
