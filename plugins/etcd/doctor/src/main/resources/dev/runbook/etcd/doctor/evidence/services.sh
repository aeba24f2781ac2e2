# Checks whether the components of a control plane do their job (ServiceQuery.java). The requests are sent from the host,
# so they take the same network path as those of the components, and no credentials leave the host.
# Globals: doctor_lacks_leader doctor_log doctor_pid doctor_restarts

# Samples all components at the same time, because several health checks time out while etcd is down. Prints the exit
# status and the output of each sample in the order of the arguments, each followed by a zero byte.
doctor_sample_processes() { # snap-directory-or-empty wal-directory (component unit-or-empty)...
    local snap wal component unit sample
    [ $# -ge 4 ] || return 0
    snap=$1 wal=$2 component=$3 unit=$4
    shift 4
    doctor_sample_processes "$snap" "$wal" "$@" | {
        set +e
        sample=$(
            set -e
            doctor_sample_process "$component" "$unit" "$snap" "$wal" </dev/null 2>&1
        )
        printf '%s\000%s\000' "$?" "$sample"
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
    local component="$1" unit_or_empty="$2" stat started current_time
    doctor_log=
    doctor_restarts=0
    if [ -n "$unit_or_empty" ]; then doctor_find_unit_process "$unit_or_empty"; else doctor_find_process_by_name "$component"; fi
    stat=$(cat "/proc/${doctor_pid:-0}/stat" 2>/dev/null) || return 0
    # The start time is field 22, in hundredths of a second since the boot (proc_pid_stat(5)).
    started=$(printf '%s\n' "${stat##*) }" | cut -d ' ' -f 20)
    # /proc/uptime may be virtualized in a container, so the start of a new process serves as the current time.
    current_time=$(cut -d ' ' -f 22 /proc/self/stat)
    printf 'id=%s\nage=%s\nrestarts=%s\n' "$doctor_pid" $(((current_time - started) / 100)) "$doctor_restarts"
    case $component in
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
    local properties item
    doctor_pid=
    properties=$(timeout 5 systemctl show --property=MainPID,NRestarts -- "$1")
    for item in $properties; do
        case $item in
            MainPID=*) doctor_pid=${item#*=} ;;
            NRestarts=*) doctor_restarts=${item#*=} ;;
        esac
    done
}

# Ignores processes outside the host's network, which belong to workloads. The kernel keeps 15 characters of a name.
doctor_find_process_by_name() {
    local component="$1" matches item
    doctor_pid=
    matches=$(grep -lsxF -- "$(printf '%.15s' "$component")" /proc/[0-9]*/comm) || :
    for item in $matches; do
        item=${item%/comm}
        # shellcheck disable=SC3013 # -ef is in dash, bash and busybox, and in POSIX since 2024
        if [ "$item/net/dev" -ef /proc/self/net/dev ]; then doctor_pid=${item#/proc/}; fi
    done
    # shellcheck disable=SC2012 # the kubelet generates these file names, and ls sorts them by time
    doctor_log=$(ls -t /var/log/pods/kube-system_*/"$component"/*.log 2>/dev/null | head -n 1)
    # The kubelet names a log after the restart count of its container.
    doctor_restarts=${doctor_log##*/}
    doctor_restarts=${doctor_restarts%.log}
}

doctor_print_flag() { # name default
    local value
    value=$(tr '\000' '\n' <"/proc/$doctor_pid/cmdline" | sed -n -e "s/^--$1=//p" -e "/^--$1\$/{n;p;}" | tail -n 1)
    printf '%s' "${value:-$2}"
}

doctor_print_kubelet_setting() { # flag field default
    local value
    value=$(sed -n "s/^[ \"]*$2\"*: *[\"']*\([0-9a-fA-F.:]*\).*/\1/p" "$(doctor_print_flag config /dev/null)" \
        "$(doctor_print_flag config-dir /dev/null)"/*.conf 2>/dev/null | tail -n 1)
    doctor_print_flag "$1" "${value:-$3}"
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
doctor_list_member_files() {
    local snap_directory="$1" wal_directory="$2" item value
    echo files=listed
    [ -s "$snap_directory/db" ] || printf 'missing=%s\n' "$snap_directory/db"
    for item in "$snap_directory"/*.snap; do
        [ ! -s "$item" ] || printf 'snapshot=%s\n' "${item##*/}"
    done
    for item in "$wal_directory"/*.wal; do
        # etcd may purge an old segment at any time.
        value=$(od -An -tx1 -j8 -N2 "$item" 2>/dev/null) || [ -e "$item" ] || continue
        printf 'segment=%s %s\n' "${item##*/}" "$(printf '%s' "$value" | tr -d ' ')"
    done
    find "/proc/$doctor_pid/fd" -type l -exec readlink {} + 2>/dev/null |
        sed -En -e '/\/db[.]tmp/d' -e 's#.*(/member/snap/db|[0-9a-f]{16}[.]wal)[^/]+$#detached=&#p'
    value=$(sed -n 's/^Uid:[[:space:]]*\([0-9]*\).*/\1/p' "/proc/$doctor_pid/status")
    [ "${value:-0}" = 0 ] || find -H "$snap_directory/../.." "$snap_directory/.." "$snap_directory" "$snap_directory/db" "$wal_directory" "$wal_directory"/*.wal -prune \
        ! \( -user "$value" -perm -600 \) ! -perm -060 -exec realpath {} + 2>/dev/null | sed 's/^/denied=/'
}

doctor_request_secure_health() { # default-port path
    if [ -n "${doctor_lacks_leader:-}" ]; then
        echo 'skipped=no etcd member has a leader'
        return
    fi
    doctor_request_health https "$(doctor_print_flag bind-address 0.0.0.0)" "$(doctor_print_flag secure-port "$1")" "$2"
}

# The certificates of these ports are usually self-signed, and the request carries no credentials.
doctor_request_health() {
    local scheme="$1" address="$2" port="$3" path="$4" url
    case $address in
        0.0.0.0 | ::) url=$scheme://127.0.0.1:$port/$path ;;
        *:*) url="$scheme://[$address]:$port/$path" ;;
        *) url=$scheme://$address:$port/$path ;;
    esac
    if [ "$port" = 0 ]; then
        echo 'skipped=the health port is disabled'
    elif rb_has_command curl; then
        printf 'url=%s\n' "$url"
        curl -q -gksS --noproxy '*' --max-time 15 -w '\nstatus=%{http_code}\n' "$url?verbose" </dev/null 2>&1 || :
    else
        echo 'skipped=curl is not installed'
    fi
}

# Prints the paths of kubectl and of an administrator's kubeconfig, and the URL in that file. The kubeconfig of root may
# belong to another cluster, so it counts only if it works with the host's own API server.
doctor_find_kubeconfig() { # server
    local kubeconfig
    doctor_extend_path
    rb_has_command kubectl || rb_refuse "kubectl is not installed"
    kubeconfig=/etc/kubernetes/admin.conf
    if [ ! -f "$kubeconfig" ]; then
        kubeconfig=/root/.kube/config
        doctor_run_kubectl 5 "--kubeconfig=$kubeconfig" "--server=$1" --tls-server-name=kubernetes get --raw /api \
            </dev/null >/dev/null 2>&1 || rb_refuse "/etc/kubernetes/admin.conf does not exist"
    fi
    printf 'kubectl=%s\nkubeconfig=%s\n' "$(command -v kubectl)" "$kubeconfig"
    [ "$(grep -c '^ *server:' "$kubeconfig")" != 1 ] || sed -n 's/^ *server: */url=/p' "$kubeconfig"
}

# The secure_path of sudo may lack the directories in which kubespray and kubeasz install kubectl.
doctor_extend_path() {
    PATH=$PATH:/usr/local/bin:/opt/bin:/opt/kube/bin
}

# Without --cache-dir, kubectl would write to ~/.kube.
doctor_run_kubectl() { # seconds argument...
    local seconds="$1"
    shift
    # A quarter of kubectl's start is garbage collection. A raw response is streamed, so it needs no memory.
    case $* in *--raw*) export GOGC=400 GOMAXPROCS=1 ;; esac
    timeout -k 1 $((seconds + 3)) kubectl --cache-dir=/dev/null "--request-timeout=${seconds}s" "$@" 3<&- 4>&- 9>&-
}

# Prints the response, the exit status and the error messages of kubectl, separated by zero bytes.
doctor_send_request() { # body seconds argument...
    local body="$1" status error
    doctor_extend_path
    shift
    status=0
    { error=$(printf '%s' "$body" | doctor_run_kubectl "$@" 2>&1 >&5) || status=$?; } 5>&1
    printf '\000%s\000%s' "$status" "$error"
}
