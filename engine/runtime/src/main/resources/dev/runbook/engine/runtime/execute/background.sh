# shellcheck shell=sh
# Finds and ends a command that runs in the background (BackgroundCommand.java). The leader of the command's process
# group has the ID of the command among its arguments. All processes of the command have the ID in their environment.

# Prints the process IDs. The search itself must not have the text among its arguments.
background_search() { # text file...
    local text="$1"
    shift
    printf '%s\n' "$text" | grep -lszxF -f - -- "$@" | cut -d / -f 3
}

# Root in a container may be unable to read the environment of another user, but can read the arguments.
background_list_processes() { # id
    set +f
    {
        background_search "$1" /proc/[0-9]*/cmdline
        background_search "RUNBOOK_BACKGROUND_ID=$1" /proc/[0-9]*/environ
    } | sort -nu | paste -s -d ' '
}

# Ends the process group, as the time limit of the command would, and prints the processes that remain. A daemon that the
# command has started is in another group and keeps running, because it may be a service.
background_end() {
    local id="$1" run="$2" epoch="$3" leader
    rb_holds_lock "$run" "$epoch" || rb_refuse "run $run does not hold the lock on this host"
    set +f
    for leader in $(background_search "$id" /proc/[0-9]*/cmdline); do
        # A leader that has only just started has no group yet.
        kill -TERM "-$leader" 2>/dev/null || kill -TERM "$leader" 2>/dev/null || :
        rb_kill_process_group "$leader"
    done
    background_list_processes "$id"
}
