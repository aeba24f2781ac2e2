# Checks whether the components of a control plane do their job (ServiceQuery.java). The requests are sent from the host,
# so they take the same network path as those of the components, and no credentials leave the host.

# Samples all components at the same time, because several health checks time out while etcd is down. Prints the exit
# status and the output of each sample in the order of the arguments, each followed by a zero byte.
doctor_sample_processes() { # snap-directory-or-empty wal-directory (component unit-or-empty)...
    [ $# -ge 4 ] || return 0
    doctor_snap=$1 doctor_wal=$2 doctor_component=$3 doctor_unit=$4
    shift 4
    doctor_sample_processes "$doctor_snap" "$doctor_wal" "$@" | {
        set +e
        doctor_sample=$(
            set -e
            doctor_sample_process "$doctor_component" "$doctor_unit" "$doctor_snap" "$doctor_wal" </dev/null 2>&1
        )
        printf '%s\000%s\000' "$?" "$doctor_sample"
        cat
    }
}

# Like doctor_sample_processes, but omits the health checks that only wait for a timeout while etcd has no leader.
doctor_sample_processes_without_leader() { # argument-of-doctor_sample_processes...
    local doctor_lacks_leader=yes
    doctor_sample_processes "$@"
}

# Prints the properties of a component's process, or nothing if the component is not running.
doctor_sample_process() { # component unit-or-empty snap-directory-or-empty wal-directory
    doctor_log=
    doctor_restarts=0
    if [ -n "$2" ]; then doctor_find_unit_process "$2"; else doctor_find_process_by_name "$1"; fi
    doctor_stat=$(cat "/proc/${doctor_pid:-0}/stat" 2>/dev/null) || return 0
    # The start time is field 22, in hundredths of a second since the boot (proc_pid_stat(5)).
    doctor_started=$(printf '%s\n' "${doctor_stat##*) }" | cut -d ' ' -f 20)
    # /proc/uptime may be virtualized in a container, so the start of a new process serves as the current time.
    doctor_now=$(cut -d ' ' -f 22 /proc/self/stat)
    printf 'id=%s\nage=%s\nrestarts=%s\n' "$doctor_pid" $(((doctor_now - doctor_started) / 100)) "$doctor_restarts"
    case $1 in
        etcd) [ -z "$3" ] || doctor_list_member_files "$3" "$4" ;;
        kube-controller-manager) doctor_sample_controller 10257 ;;
        kube-scheduler) doctor_sample_controller 10259 ;;
        kube-apiserver) doctor_request_secure_health 6443 readyz ;;
        kubelet)
            doctor_request_health http "$(doctor_print_kubelet_setting healthz-bind-address healthzBindAddress 127.0.0.1)" \
                "$(doctor_print_kubelet_setting healthz-port healthzPort 10248)" healthz
            ;;
    esac
}

doctor_find_unit_process() { # unit
    doctor_pid=
    doctor_properties=$(timeout 5 systemctl show --property=MainPID,NRestarts -- "$1")
    for doctor_item in $doctor_properties; do
        case $doctor_item in
            MainPID=*) doctor_pid=${doctor_item#*=} ;;
            NRestarts=*) doctor_restarts=${doctor_item#*=} ;;
        esac
    done
}

# Ignores processes outside the host's network, which belong to workloads. The kernel keeps 15 characters of a name.
doctor_find_process_by_name() { # component
    doctor_pid=
    doctor_matches=$(grep -lsxF -- "$(printf '%.15s' "$1")" /proc/[0-9]*/comm) || :
    for doctor_item in $doctor_matches; do
        doctor_item=${doctor_item%/comm}
        # shellcheck disable=SC3013 # -ef is in dash, bash and busybox, and in POSIX since 2024
        if [ "$doctor_item/net/dev" -ef /proc/self/net/dev ]; then doctor_pid=${doctor_item#/proc/}; fi
    done
    # shellcheck disable=SC2012 # the kubelet generates these file names, and ls sorts them by time
    doctor_log=$(ls -t /var/log/pods/kube-system_*/"$1"/*.log 2>/dev/null | head -n 1)
    # The kubelet names a log after the restart count of its container.
    doctor_restarts=${doctor_log##*/}
    doctor_restarts=${doctor_restarts%.log}
}

doctor_print_flag() { # name default
    doctor_value=$(tr '\000' '\n' <"/proc/$doctor_pid/cmdline" | sed -n -e "s/^--$1=//p" -e "/^--$1\$/{n;p;}" | tail -n 1)
    printf '%s' "${doctor_value:-$2}"
}

doctor_print_kubelet_setting() { # flag field default
    doctor_value=$(sed -n "s/^[ \"]*$2\"*: *[\"']*\([0-9a-fA-F.:]*\).*/\1/p" "$(doctor_print_flag config /dev/null)" \
        "$(doctor_print_flag config-dir /dev/null)"/*.conf 2>/dev/null | tail -n 1)
    doctor_print_flag "$1" "${doctor_value:-$3}"
}

# A standby instance that cannot reach the API passes its health check, but logs a failed election every few seconds.
doctor_sample_controller() { # default-port
    printf 'time=%s\n' "$(date +%s)"
    printf 'election=%s\n' "$(tail -n 200 -- "${doctor_log:-/dev/null}" | grep -F leaderelection.go | tail -n 1)"
    printf 'denial=%s\n' "$(tail -n 200 -- "${doctor_log:-/dev/null}" | grep -F 'is forbidden: User' | tail -n 1)"
    printf 'controllers=%s\n' "$(doctor_print_flag controllers '*')"
    doctor_request_secure_health "$1" healthz
}

# Lists what the member's next start depends on. etcd keeps its database and the WAL segments that it needs open.
doctor_list_member_files() { # snap-directory wal-directory
    echo files=listed
    [ -s "$1/db" ] || printf 'missing=%s\n' "$1/db"
    for doctor_item in "$1"/*.snap; do
        [ ! -s "$doctor_item" ] || printf 'snapshot=%s\n' "${doctor_item##*/}"
    done
    for doctor_item in "$2"/*.wal; do
        # etcd may purge an old segment at any time.
        doctor_value=$(od -An -tx1 -j8 -N2 "$doctor_item" 2>/dev/null) || [ -e "$doctor_item" ] || continue
        printf 'segment=%s %s\n' "${doctor_item##*/}" "$(printf '%s' "$doctor_value" | tr -d ' ')"
    done
    find "/proc/$doctor_pid/fd" -type l -exec readlink {} + 2>/dev/null |
        sed -En -e '/\/db[.]tmp/d' -e 's#.*(/member/snap/db|[0-9a-f]{16}[.]wal)[^/]+$#detached=&#p'
    doctor_value=$(sed -n 's/^Uid:[[:space:]]*\([0-9]*\).*/\1/p' "/proc/$doctor_pid/status")
    [ "${doctor_value:-0}" = 0 ] || find -H "$1/../.." "$1/.." "$1" "$1/db" "$2" "$2"/*.wal -prune \
        ! \( -user "$doctor_value" -perm -600 \) ! -perm -060 -exec realpath {} + 2>/dev/null | sed 's/^/denied=/'
}

doctor_request_secure_health() { # default-port path
    if [ -n "${doctor_lacks_leader:-}" ]; then
        echo 'skipped=no etcd member has a leader'
        return
    fi
    doctor_request_health https "$(doctor_print_flag bind-address 0.0.0.0)" "$(doctor_print_flag secure-port "$1")" "$2"
}

# The certificates of these ports are usually self-signed, and the request carries no credentials.
doctor_request_health() { # scheme address port path
    case $2 in
        0.0.0.0 | ::) doctor_url=$1://127.0.0.1:$3/$4 ;;
        *:*) doctor_url="$1://[$2]:$3/$4" ;;
        *) doctor_url=$1://$2:$3/$4 ;;
    esac
    if [ "$3" = 0 ]; then
        echo 'skipped=the health port is disabled'
    elif rb_has_command curl; then
        printf 'url=%s\n' "$doctor_url"
        curl -q -gksS --noproxy '*' --max-time 15 -w '\nstatus=%{http_code}\n' "$doctor_url?verbose" </dev/null 2>&1 || :
    else
        echo 'skipped=curl is not installed'
    fi
}

# Prints the paths of kubectl and of an administrator's kubeconfig, and the URL in that file. The kubeconfig of root may
# belong to another cluster, so it counts only if it works with the host's own API server.
doctor_find_kubeconfig() { # server
    doctor_extend_path
    rb_has_command kubectl || rb_refuse "kubectl is not installed"
    doctor_kubeconfig=/etc/kubernetes/admin.conf
    if [ ! -f "$doctor_kubeconfig" ]; then
        doctor_kubeconfig=/root/.kube/config
        doctor_run_kubectl 5 "--kubeconfig=$doctor_kubeconfig" "--server=$1" --tls-server-name=kubernetes get --raw /api \
            </dev/null >/dev/null 2>&1 || rb_refuse "/etc/kubernetes/admin.conf does not exist"
    fi
    printf 'kubectl=%s\nkubeconfig=%s\n' "$(command -v kubectl)" "$doctor_kubeconfig"
    [ "$(grep -c '^ *server:' "$doctor_kubeconfig")" != 1 ] || sed -n 's/^ *server: */url=/p' "$doctor_kubeconfig"
}

# The secure_path of sudo may lack the directories in which kubespray and kubeasz install kubectl.
doctor_extend_path() {
    PATH=$PATH:/usr/local/bin:/opt/bin:/opt/kube/bin
}

# Without --cache-dir, kubectl would write to ~/.kube.
doctor_run_kubectl() { # seconds argument...
    doctor_seconds=$1
    shift
    # A quarter of kubectl's start is garbage collection. A raw response is streamed, so it needs no memory.
    case $* in *--raw*) export GOGC=400 GOMAXPROCS=1 ;; esac
    timeout -k 1 $((doctor_seconds + 3)) kubectl --cache-dir=/dev/null "--request-timeout=${doctor_seconds}s" "$@" 3<&- 4>&- 9>&-
}

# Prints the response, the exit status and the error messages of kubectl, separated by zero bytes.
doctor_send_request() { # body seconds argument...
    doctor_extend_path
    doctor_body=$1
    shift
    doctor_status=0
    { doctor_error=$(printf '%s' "$doctor_body" | doctor_run_kubectl "$@" 2>&1 >&5) || doctor_status=$?; } 5>&1
    printf '\000%s\000%s' "$doctor_status" "$doctor_error"
}

# Prints the names of the files that have a private key, an encryption key, a token or a password.
doctor_list_files_with_keys() { # path...
    for doctor_item; do
        [ ! -f "$doctor_item" ] ||
            grep -lsE 'PRIVATE KEY-----|client-key-data|(^|[ "{])(secret|token|password)"? *[:=]' -- "$doctor_item" || :
    done
}
