# Finds traces of other etcd members on a host (PeerTraceQuery.java). A source that the host lacks prints nothing.

rb_print_peer_traces() {
    local peer_port="$1" unit="$2" is_alone="$3" near far
    timeout 5 ss -Htn state connected "( sport = :$peer_port or dport = :$peer_port )" 2>/dev/null |
        while read -r _ _ _ near far _; do
            printf 'own %s\n' "${near%:*}"
            if [ "${near##*:}" = "$peer_port" ]; then printf 'connected %s\n' "${far%:*}"; fi
        done | sort -u
    [ "$is_alone" = true ] || return 0

    rb_print_recent_rejection "$unit"
    rb_print_member_log "$unit" 10000 | grep -aoE "https?://[][A-Za-z0-9._:-]+:$peer_port" | sort -u |
        sed 's|^.*//\(.*\):.*|logged \1|'
    # kubeadm points admin.conf to the control plane endpoint, where the API server of another host may respond.
    [ -r /etc/kubernetes/admin.conf ] || return 0
    timeout 5 kubectl --kubeconfig /etc/kubernetes/admin.conf \
        get --raw '/api/v1/namespaces/kube-system/pods?labelSelector=component%3Detcd' </dev/null 2>/dev/null |
        grep -oE '"hostIP":"[^"]+' | sed 's/.*"/pod /'
}

# A rejected peer retries several times per second, so an older message is about a peer that has stopped or joined.
# The messages are those of etcd's rafthttp/http.go.
rb_print_recent_rejection() { # unit
    local since rejection entry
    since=$(($(date +%s) - 10))
    rejection='request cluster ID mismatch|failed to find (remote peer|member [0-9a-f]+) in cluster'
    entry=$(rb_print_member_log "$1" 200 | grep -aE "$rejection" | sort | tail -n 1)
    if [ -n "$entry" ] && [ "$(date -d "${entry%% *}" +%s)" -ge "$since" ]; then
        printf '%s\n' "$entry" | grep -aoE "$rejection" | sed 's/^/rejection /'
    fi
}

# Includes earlier starts of the member. Each line begins with its time. A static pod has no unit.
rb_print_member_log() { # unit lines
    if [ -n "$1" ]; then
        timeout 10 journalctl -q --no-pager -o short-iso -n "$2" -u "$1" 2>/dev/null || :
    else
        tail -q -n "$2" /var/log/pods/kube-system_*/etcd/*.log 2>/dev/null || :
    fi
}
