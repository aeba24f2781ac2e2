# Reads and updates the ConfigMap kube-system/kubeadm-config through the node's own API server.
# Globals: rb_config rb_error

# Every kubeadm API server certificate has the name "kubernetes". Without --cache-dir, kubectl would write to ~/.kube.
rb_run_kubectl() { # server verb argument...
    local server="$1" verb="$2"
    shift 2
    timeout -k 5 15 kubectl --kubeconfig=/etc/kubernetes/admin.conf --server="$server" --tls-server-name=kubernetes \
        --cache-dir=/dev/null --request-timeout=10s --namespace=kube-system "$verb" configmap kubeadm-config "$@" 3<&- 4>&- 9>&-
}

# Sets rb_config, which is empty if the ConfigMap does not exist. On failure, sets rb_error.
rb_read_kubeadm_config() {
    local server="$1" out
    # The dot preserves trailing newlines. The marker separates the value from kubectl's warnings and errors.
    if out=$(rb_run_kubectl "$server" get --ignore-not-found '--output=jsonpath=VALUE:{.data.ClusterConfiguration}' 2>&1 && echo .); then
        rb_config=
        case $out in *VALUE:*)
            rb_config=${out#*VALUE:}
            rb_config=${rb_config%.}
            ;;
        esac
    else
        rb_error="\`kubectl get\` exited with status $?: $(printf '%s\n' "$out" | tail -n 1)"
        return 1
    fi
}

rb_print_kubeadm_config() { # server
    [ -f /etc/kubernetes/admin.conf ] || rb_exit_not_found
    rb_has_command kubectl || rb_refuse "kubectl is not installed"
    rb_read_kubeadm_config "$1" || rb_refuse "$rb_error"
    [ -n "$rb_config" ] || rb_exit_not_found
    printf '%s' "$rb_config"
}

# The patch tests the old value, so a concurrent edit is never overwritten.
rb_replace_kubeadm_config() {
    local server="$1" before="$2" after="$3" patch="$4" deadline patched out
    rb_read_uptime
    deadline=$((rb_uptime + 60))
    patched=
    while :; do
        if rb_read_kubeadm_config "$server"; then
            if [ "$rb_config" = "$after" ]; then
                [ -n "$patched" ] || rb_exit_already_done
                return 0
            fi
            [ "$rb_config" = "$before" ] || rb_refuse "the ConfigMap kube-system/kubeadm-config was edited after the plan was created"
            patched=yes
            out=$(printf '%s' "$patch" | rb_run_kubectl "$server" patch --type=json --patch-file=/dev/stdin 2>&1) && return 0
            rb_error="\`kubectl patch\` exited with status $?: $out"
        fi
        rb_read_uptime
        if rb_must_stop || [ "$rb_uptime" -ge "$deadline" ]; then break; fi
        rb_report_progress "$rb_error"
        sleep 1
    done
    [ -n "$patched" ] || rb_refuse "$rb_error"
    rb_fail "$rb_error"
}
