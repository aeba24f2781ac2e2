# Runs a trial API server next to a temporary member, and queries it. Objects are discarded on the host, because they
# include decrypted Secrets. Only statuses and error messages are printed.
# Globals: rb_trial_pid

# Prints the free disk space and the available memory in MiB, followed by the tools that a trial lacks.
rb_print_trial_resources() { # parent-directory
    local key available tool
    while read -r key available _; do [ "$key" != MemAvailable: ] || break; done </proc/meminfo
    printf '%s %s' "$(($(stat -f -c '%a * %S / 1048576' -- "$1")))" "$((available / 1024))"
    for tool in curl ip nsenter unshare systemd-run; do rb_has_command "$tool" || printf ' %s' "$tool"; done
}

# Runs the function of another action. A failure is recorded instead of reported, and skips the rest of the trial.
rb_attempt_for_trial() { # directory description function argument...
    local directory="$1" description="$2" output status line previous='' reason=''
    shift 2
    rb_require_temporary_directory "$directory"
    rb_owns_temporary_directory "$directory" || rb_refuse "$directory does not exist or was not created by this run"
    if [ -e "$directory/skipped" ]; then rb_exit_already_done; fi
    # The space for the reason is reserved first, because the function may fill the disk.
    printf '%4000s' '' >"$directory/reason" || :
    # `|| status=$?` would disable `set -e` in the function.
    set +e
    output=$(
        set -e
        exec 4>&1 2>&1 >/dev/null
        "$@"
    )
    status=$?
    set -e
    [ "$status" != 0 ] || return 0
    if rb_must_stop; then rb_fail "$rb_stop_reason"; fi
    reason=$(printf '%s\n' "$output" | {
        while IFS= read -r line; do
            case $line in
                # The name of a program that has failed follows its last error message.
                "$rb_nonce program"*) reason=$previous ;;
                '' | "$rb_nonce"*) ;;
                *) previous=$reason reason=$line ;;
            esac
        done
        printf '%s' "$reason"
    })
    printf '%.600s' "${reason:-could not $description}" 1<>"$directory/reason"
    mv -- "$directory/reason" "$directory/skipped"
}

# Fails if the host lacks the resources for a trial. Given URLs, also fails unless one of those API servers answers a read.
rb_check_trial_host() { # directory disk-bytes memory-bytes certificate key url...
    local directory="$1" certificate="$4" key="$5" url
    rb_require_free_resources "$directory" "$2" "$3" ''
    shift 5
    [ $# != 0 ] || return 0
    # An API server that refuses the identity cannot show more than that it answers.
    for url; do
        curl -q -sk --noproxy '*' -m 5 -o /dev/null -w '%{http_code}\n' ${certificate:+--cert "$certificate" --key "$key"} \
            "$url/api/v1/namespaces?limit=1" 2>/dev/null 3<&- 4>&- 9>&- &
    done | grep -qxE '200|401|403' || rb_refuse "no API server answers a read, and a trial would delay the recovery"
}

# Sets rb_trial_pid to a process in the network namespace of the trial API server. Fails if there is none.
rb_find_trial_process() { # directory
    local own other
    own=$(readlink /proc/self/ns/net)
    rb_find_temporary_processes "$1/apiserver"
    for rb_trial_pid in $rb_pids; do
        if other=$(readlink "/proc/$rb_trial_pid/ns/net") && [ "$other" != "$own" ]; then return 0; fi
    done
    return 1
}

rb_start_trial_api_server() { # directory memory-bytes seconds isolation command...
    local directory="$1" memory="$2" lifetime="$3" isolation="$4" token deadline server pid
    shift 4
    if rb_find_trial_process "$directory"; then rb_exit_already_done; fi
    mkdir -p -- "$directory/apiserver"
    token=$(od -An -N24 -tx1 /dev/urandom | tr -d ' \n')
    printf '%s\n' "$token,runbook-trial,runbook-trial,system:masters" >"$directory/apiserver/tokens"
    printf '%s\n' "header = \"Authorization: Bearer $token\"" >"$directory/apiserver/curlrc"
    if [ "$isolation" = container ]; then
        : >"$directory/containers"
    else
        # shellcheck disable=SC2016 # the inner shell expands its own parameters
        set -- unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$@"
    fi
    rb_start_temporary_unit "$directory" apiserver "$memory" "$lifetime" "$@" ||
        rb_fail "systemd cannot start a unit with a memory limit"
    rb_read_uptime
    deadline=$((rb_uptime + 60))
    rb_init_backoff
    until rb_find_trial_process "$directory"; do
        # The log of an API server that has already exited may blame the data, which the next action decides.
        systemctl is-active --quiet -- "${directory##*/}-apiserver" || return 0
        if rb_must_stop; then rb_fail "$rb_stop_reason"; fi
        rb_read_uptime
        [ "$rb_uptime" -lt "$deadline" ] || rb_fail "the API server did not start within 60 s"
        rb_backoff
    done
    # If the host runs out of memory, the kernel kills these processes first. A second search alone could miss the
    # server, whose arguments are unreadable during each exec of its wrappers.
    server=$rb_pids
    rb_find_temporary_processes "$directory/"
    for pid in $server $rb_pids; do echo 1000 >"/proc/$pid/oom_score_adj" || [ ! -d "/proc/$pid" ]; done
}

rb_print_trial_skip_reason() { # directory
    [ ! -e "$1/skipped" ] || cat -- "$1/skipped"
}

# Prints the errors in the log of the API server, and its last line.
rb_print_trial_errors() { # directory
    { grep -aE '^([EF][0-9]{4} |panic: |fatal error: )' -- "$1/apiserver.log" | tail -n 500; tail -n 1 -- "$1/apiserver.log"; } | cut -c 1-800
}

# Runs curl in the namespace of rb_trial_pid. The certificate is self-signed, and nothing else listens there.
# With curl's own user agent, the API server would indent its responses.
rb_run_trial_curl() { # directory argument...
    local directory="$1"
    shift
    # The limit of curl applies to each URL, but the caller waits only two minutes for all of them.
    timeout 90 nsenter -t "$rb_trial_pid" -n curl -q -sk -g -A runbook-trial --noproxy '*' -m 70 \
        -K "$directory/apiserver/curlrc" "$@" 3<&- 4>&- 9>&- || :
}

# Prints a response that has no objects, and then its status on a line of its own. Prints nothing if the server has exited.
rb_get_from_trial() { # directory url accept
    rb_find_trial_process "$1" || return 0
    rb_run_trial_curl "$1" -H "Accept: $3" -w '\n%{http_code}' "$2" </dev/null
}

# Lists one page of objects. Prints "error MESSAGE", "next TOKEN" or "end", and then the status.
rb_list_from_trial() { # directory url
    local directory="$1" ends
    rb_find_trial_process "$directory" || return 0
    # The metadata precedes the items of a built-in resource, and follows those of a custom resource.
    ends=$(rb_run_trial_curl "$directory" -w '\n%{http_code}' "$2" </dev/null |
        { dd bs=2000 count=1 iflag=fullblock 2>/dev/null && tail -c 2000; })
    # An error during the encoding of a list follows the items that were already sent with the status 200.
    printf '%s\n' "$ends" | LC_ALL=C sed -n -E \
        -e 's/^.*\{"kind":"Status","apiVersion":"v1","metadata":\{[^}]*\},"status":"Failure","message":"(.*"code":[0-9]+\})$/error \1/p;t' \
        -e 's/^.*\],"kind":"[^"]*","metadata":\{"continue":"([^"]+)"[^{}]*\}\}$/next \1/p;t' \
        -e 's/^\{"kind":"[^"]*","apiVersion":"[^"]*","metadata":\{[^{}]*"continue":"([^"]+)".*/next \1/p;t' \
        -e 's/^.*(\]|null|"resourceVersion":"[0-9]+"\})\}$/end/p;t' \
        -e '$p'
}

# Reads objects through one connection, and prints the status of each.
rb_get_each_from_trial() { # directory url...
    local directory="$1"
    shift
    rb_find_trial_process "$directory" || return 0
    printf 'url = "%s"\noutput = /dev/null\n' "$@" | rb_run_trial_curl "$directory" -K - -w '%{http_code}\n'
}
