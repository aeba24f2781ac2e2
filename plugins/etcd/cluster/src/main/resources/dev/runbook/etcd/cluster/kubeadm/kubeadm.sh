# Reads and updates the ConfigMap kube-system/kubeadm-config through the node's own API server.

# Every kubeadm API server certificate has the name "kubernetes". Without --cache-dir, kubectl would write to ~/.kube.
rb_run_kubectl() { # server verb argument...
    rb_server=$1
    rb_verb=$2
    shift 2
    timeout -k 5 15 kubectl --kubeconfig=/etc/kubernetes/admin.conf --server="$rb_server" --tls-server-name=kubernetes \
        --cache-dir=/dev/null --request-timeout=10s --namespace=kube-system "$rb_verb" configmap kubeadm-config "$@" 3<&- 4>&- 9>&-
}

# Sets rb_config, which is empty if the ConfigMap does not exist. On failure, sets rb_error.
rb_read_kubeadm_config() { # server
    # The dot preserves trailing newlines. The marker separates the value from kubectl's warnings and errors.
    if rb_out=$(rb_run_kubectl "$1" get --ignore-not-found '--output=jsonpath=VALUE:{.data.ClusterConfiguration}' 2>&1 && echo .); then
        rb_config=
        case $rb_out in *VALUE:*)
            rb_config=${rb_out#*VALUE:}
            rb_config=${rb_config%.}
            ;;
        esac
    else
        rb_error="\`kubectl get\` exited with status $?: $(printf '%s\n' "$rb_out" | tail -n 1)"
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
rb_replace_kubeadm_config() { # server before after patch
    rb_read_uptime
    rb_deadline=$((rb_uptime + 60))
    rb_patched=
    while :; do
        if rb_read_kubeadm_config "$1"; then
            if [ "$rb_config" = "$3" ]; then
                [ -n "$rb_patched" ] || rb_exit_already_done
                return 0
            fi
            [ "$rb_config" = "$2" ] || rb_refuse "the ConfigMap kube-system/kubeadm-config was edited after the plan was created"
            rb_patched=yes
            rb_out=$(printf '%s' "$4" | rb_run_kubectl "$1" patch --type=json --patch-file=/dev/stdin 2>&1) && return 0
            rb_error="\`kubectl patch\` exited with status $?: $rb_out"
        fi
        rb_read_uptime
        if rb_must_stop || [ "$rb_uptime" -ge "$rb_deadline" ]; then break; fi
        rb_report_progress "$rb_error"
        sleep 1
    done
    [ -n "$rb_patched" ] || rb_refuse "$rb_error"
    rb_fail "$rb_error"
}
