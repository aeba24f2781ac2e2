# Decides quickly whether a host can be part of a control plane (ControlPlaneDetectionQuery.java).

# Reports "not found" only if the host has neither static pods nor a unit that may start etcd or an API server.
rb_detect_control_plane() { # kubelet-config default-manifest-directory unit...
    local kubelet_config="$1" default_manifest_directory="$2" states
    if rb_may_have_static_pods "$kubelet_config" "$default_manifest_directory"; then return 0; fi
    shift 2
    rb_has_systemd || rb_exit_not_found
    states=$(timeout 10 systemctl show --no-pager --property=LoadState -- "$@")
    case $states in *=loaded*) return 0 ;; esac
    # A member's unit can have any name. Searching the files is much faster than querying systemd about every service.
    grep -RqsF etcd /etc/systemd/system* /run/systemd/system* /run/systemd/transient /run/systemd/generator* \
        /usr/local/lib/systemd/system /usr/lib/systemd/system /lib/systemd/system || rb_exit_not_found
}

rb_may_have_static_pods() {
    local kubelet_config="$1" default_manifest_directory="$2" directory='' item
    if [ -e "$kubelet_config" ]; then
        directory=$(sed -n "s/^staticPodPath:[[:space:]]*[\"']\{0,1\}\([^\"'#[:space:]]*\).*/=\1/p" "$kubelet_config") || return 0
        # The value may be on the next line.
        [ "$directory" != = ] || return 0
        directory=${directory#=}
    fi
    for item in "${directory:-$default_manifest_directory}"/*; do
        if rb_exists "$item"; then return 0; fi
    done
    return 1
}
