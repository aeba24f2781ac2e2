# shellcheck shell=sh
# Runs one command of an author. This script runs in a shell of its own, below timeout and as the user of the command.
# That shell reads the script and the command from its standard input, so `pgrep -f` finds the command in no wrapper.
#
# File descriptors 7 and 8 are the files for the output. Standard error is the log that rb_read_command_log reads.
set -eu

# The command writes to pipes, because `>/dev/stderr` would truncate a file.
rb_supervise() { # maximum-bytes input command...
    rb_limit=$1 rb_input=$2
    shift 2
    # This shell must outlive a command that handles a signal slowly, or timeout would not wait for that command.
    trap : HUP INT TERM
    echo begun >&2
    {
        trap : HUP INT TERM
        exec 5>&1
        rb_run_and_log_status "$@" | rb_collect_output 7
    } | rb_collect_output 8
}

rb_run_and_log_status() { # command...
    trap 'echo signalled >&2' HUP INT TERM
    rb_status=0
    if [ -z "$rb_input" ]; then
        (rb_become_command "$@" </dev/null) || rb_status=$?
    else
        printf %s "$rb_input" | rb_become_command "$@" || rb_status=$?
    fi
    echo "status $rb_status" >&2
}

rb_become_command() { # command...
    # rb_print_supervisor defines this function. bash warns about a locale that the host lacks.
    rb_set_environment 2>/dev/null
    # These words are CommandWrappers.EXPANSION.
    if [ "$#" = 4 ] && [ "$1 $2 $3" = "sh -c eval exec \"\$0\"" ]; then eval "set -- $4"; fi
    rb_require_executable "$1"
    exec "$@" 2>&5 5>&- 7>&- 8>&-
}

# Ansible reports the error number if a command cannot start: 2 is ENOENT, and 13 is EACCES.
rb_require_executable() { # name
    case $1 in */*) rb_remaining=: ;; *) rb_remaining=$PATH: ;; esac
    rb_errno=2 rb_status=127
    while [ -n "$rb_remaining" ]; do
        rb_file=${rb_remaining%%:*}
        rb_file=${rb_file:+$rb_file/}$1
        rb_remaining=${rb_remaining#*:}
        if [ -f "$rb_file" ] && [ -x "$rb_file" ]; then return 0; fi
        if [ -e "$rb_file" ]; then rb_errno=13 rb_status=126; fi
    done
    echo "errno $rb_errno" >&2
    exit "$rb_status"
}

# Copies a pipe to a file in the background, because a daemon may keep the pipe open. Output that does not fit is
# discarded, so that the command can finish its work.
rb_collect_output() { # file-descriptor
    trap '' HUP TERM XFSZ
    exec 3<&0 >&"$1" 5>&- 7>&- 8>&-
    cd /
    # The call fails if the user already has a lower limit.
    ulimit -f $((rb_limit / 512 + 1)) 2>/dev/null || :
    {
        cat 2>/dev/null || { echo incomplete >&2 && cat >/dev/null; }
        echo drained >&2
    } <&3 &
}
