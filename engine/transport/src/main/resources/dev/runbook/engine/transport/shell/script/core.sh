# Protocol marks, error reporting, and running commands with a timeout. File descriptor 3 is the shell's own standard
# input. Marks are written to file descriptor 4.
# Globals: rb_centiseconds rb_code rb_directory rb_fields rb_first_report_time rb_has_changed rb_last_report rb_leftover_number
#   rb_leftover_pid rb_line rb_next_report_time rb_pid rb_poll_count rb_script rb_start_time rb_uptime

# Reads a short script into rb_script without starting a process. Fails if the input ends early.
rb_read_script_lines() { # count
    local count="$1"
    rb_script=
    while [ "$count" != 0 ]; do
        IFS= read -r rb_line || return 1
        rb_script="$rb_script$rb_line
"
        count=$((count - 1))
    done
}

# Prints a mark, which is a protocol line that starts with the nonce. Only this shell can print a mark, because the
# nonce arrived on standard input and is not in the environment of any process. The write fails if the controller is
# gone, which must not turn an action that has succeeded into a failed one.
rb_print_mark() { # word...
    printf '\n%s %s\n' "$rb_nonce" "$*" >&4 || :
}

# Prints a message for the user, followed by a mark that gives the type of the message. The message may contain any
# bytes.
rb_send_message() { # type text...
    local message_type="$1"
    rb_print_mark text
    shift
    printf '%s' "$*" >&4
    rb_print_mark "$message_type"
}

# Records the status of the current action, which the journal needs in addition to the start record. The file is
# overwritten in place, so the write succeeds on a full disk.
rb_record_status() { # begun | already | refused | done | failed
    if [ -z "$rb_run" ] || [ "$rb_number" = - ]; then return 0; fi
    printf '%s\n' "$rb_number $1 $rb_epoch $$.$rb_attempt" 1<>"$rb_run/verdict"
}

# Refuses the action because the request does not match the state of the node. The node is unchanged.
rb_refuse() { # message...
    [ -z "$rb_has_changed" ] || rb_fail "$@"
    rb_record_status refused
    rb_send_message refused "$*"
    exit 1
}

# Turns every later refusal of the action into a failure, because a rollback skips an action that was refused.
rb_mark_changed() {
    rb_has_changed=yes
}

# Rejects the action because this shell is not allowed to act on the node now, regardless of the node's state. Nothing
# was changed.
rb_reject() { # message...
    rb_send_message barred "$*"
    exit 1
}

# Reports that this controller no longer holds the lock on this node. The controller then stops completely.
rb_exit_fenced() { # message...
    rb_send_message fenced "$*"
    exit 1
}

# Reports that the action was attempted and failed. The action may have had a partial effect.
rb_fail() { # message...
    rb_send_message failed "$*"
    exit 1
}

rb_exit_already_done() {
    rb_record_status already
    rb_print_mark already
    exit 0
}

# Succeeds if the path exists, even as a dangling symbolic link.
rb_exists() { # path
    [ -e "$1" ] || [ -L "$1" ]
}

rb_find_parent() { # path
    rb_directory=${1%/*}
    rb_directory=${rb_directory:-/}
}

# Sets rb_uptime to the whole seconds since boot. Reading the uptime starts no process and is not affected by jumps of
# the wall clock.
rb_read_uptime() {
    read -r rb_uptime _ </proc/uptime
    rb_uptime=${rb_uptime%%.*}
}

rb_has_command() { # name
    command -v "$1" >/dev/null 2>&1
}

# Runs a command with one line as its input. A here-document saves a process, but some shells store it in a file, which
# would fail on a full disk.
rb_run_with_line() { # line command...
    local input_line="$1"
    shift
    if [ -n "${rb_pipes_here_documents:-}" ]; then
        "$@" <<END
$input_line
END
    else
        printf '%s\n' "$input_line" | "$@"
    fi
}

# Wraps the sync binary. The Rust coreutils sync the named files only with -d. Without -d, they wait for all pending
# writes on the system and report no errors. With GNU coreutils, -d would leave a renamed file unsynced on some older
# kernels.
# shellcheck disable=SC2032 # find calls the binary directly and passes the same option
sync() { # path...
    # shellcheck disable=SC2086 # expands to one option or to nothing
    command sync $rb_datasync "$@"
}

# Sets rb_start_time to the start time of a process, so that a later process with the same PID is not mistaken for that
# process.
rb_read_start_time() { # pid
    local pid="$1"
    rb_start_time=
    { read -r rb_fields <"/proc/$pid/stat"; } 2>/dev/null || return 1
    rb_fields=${rb_fields##*) }
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $rb_fields
    rb_start_time=${20}
}

# Records the running process. The file is overwritten in place, without truncation, so the write succeeds on a full
# disk. Only the first line is read, so the remainder of an earlier, longer line does no harm.
rb_record_process() { # pid
    [ -n "$rb_run" ] || return 0
    rb_read_start_time "$1" || return 0
    printf '%s\n' "$rb_number $1 $rb_start_time" 1<>"$rb_run/running"
    # A cancellation that arrived just before the process was recorded found no process to terminate.
    if rb_is_cancelled; then kill -TERM "$1" || :; fi
}

rb_clear_process_record() {
    [ -n "$rb_run" ] || return 0
    printf '%s\n' '- - -' 1<>"$rb_run/running"
}

# Succeeds if a process that an action started is still running. Sets rb_leftover_pid to the PID and rb_leftover_number
# to the action number.
rb_find_leftover() { # run-directory
    local recorded_start
    rb_leftover_pid=
    rb_leftover_number=
    { read -r rb_leftover_number rb_pid recorded_start _ <"$1/running"; } 2>/dev/null || return 1
    [ "$rb_pid" != - ] && rb_read_start_time "$rb_pid" && [ "$rb_start_time" = "$recorded_start" ] || return 1
    rb_leftover_pid=$rb_pid
}

# Terminates the process that rb_find_leftover found, and its child processes. The timeout command forwards the signal,
# and sends SIGKILL after 5 s.
rb_signal_leftover() {
    kill -TERM "$rb_leftover_pid" 2>/dev/null || :
}

# Terminates the process that an earlier shell left running, if there is one.
rb_terminate_leftover() { # run-directory
    local deadline
    rb_find_leftover "$1" || return 0
    rb_signal_leftover
    rb_read_uptime
    deadline=$((rb_uptime + 8))
    while rb_find_leftover "$1"; do
        rb_report_progress "terminating a process left over from an earlier attempt"
        rb_read_uptime
        [ "$rb_uptime" -lt "$deadline" ] || {
            kill -KILL "-$rb_leftover_pid" 2>/dev/null || kill -KILL "$rb_leftover_pid" || :
            return 0
        }
        sleep 0.1
    done
}

# Sleeps between two polls of a wait loop. The loop must call rb_init_backoff first. Polling uses CPU time that the node
# may need for the awaited operation, so the interval grows after 2 s and again after 20 s. The pause is also at least
# twice as long as the previous poll took, up to a limit of 1 s.
rb_backoff() {
    local pause_length poll_length
    rb_poll_count=$((rb_poll_count + 1))
    if [ "$rb_poll_count" -le 20 ]; then pause_length=10; elif [ "$rb_poll_count" -le 80 ]; then pause_length=30; else pause_length=100; fi
    poll_length=$rb_centiseconds
    rb_read_centiseconds
    poll_length=$(((rb_centiseconds - poll_length) * 2))
    [ "$poll_length" -le "$pause_length" ] || pause_length=$poll_length
    [ "$pause_length" -le 100 ] || pause_length=100
    sleep "$((pause_length / 100)).$((pause_length % 100 / 10))$((pause_length % 10))"
    rb_read_centiseconds
}

rb_init_backoff() {
    rb_poll_count=0
    rb_read_centiseconds
}

# Sets rb_centiseconds to the time since boot, in hundredths of a second.
rb_read_centiseconds() {
    read -r rb_centiseconds _ </proc/uptime
    rb_centiseconds=${rb_centiseconds%%.*}${rb_centiseconds#*.}
}

# Reports the progress of a wait, if the text has changed. Reports are sent at most every 2 s at first, and less often
# during a long wait, so that an unread pipe never fills up. A failed report does not affect the wait, which continues
# if the connection is lost.
rb_report_progress() { # text...
    [ "$*" != "${rb_last_report:-}" ] || return 0
    rb_read_uptime
    [ "$rb_uptime" -ge "${rb_next_report_time:-0}" ] || return 0
    [ -n "${rb_last_report:-}" ] || rb_first_report_time=$rb_uptime
    rb_last_report=$*
    rb_next_report_time=$((rb_uptime + 2))
    [ $((rb_uptime - rb_first_report_time)) -lt 60 ] || rb_next_report_time=$((rb_uptime + 10))
    [ $((rb_uptime - rb_first_report_time)) -lt 600 ] || rb_next_report_time=$((rb_uptime + 60))
    (
        trap '' PIPE
        rb_print_mark text
        printf '%.500s' "$rb_last_report" >&4
        rb_print_mark waiting
    ) 2>/dev/null || :
}

# Reports immediately that an operation is starting, without the rate limit of rb_report_progress.
rb_report_progress_now() { # text...
    rb_next_report_time=0
    rb_report_progress "$@"
}

# Runs a command with a timeout that is enforced on the node itself. Another shell can terminate the command while it
# runs.
rb_run_with_timeout() { # seconds command...
    rb_try_with_timeout "$@"
    rb_check_exit_status "$rb_code" "$1" "$2"
}

# Runs a command as rb_run_with_timeout does, and sets rb_code to its exit status instead of failing.
rb_try_with_timeout() { # seconds command...
    local limit="$1"
    shift
    timeout -k 5 "$limit" "$@" </dev/null 3<&- 4>&- 9>&- &
    rb_record_process $!
    rb_code=0
    wait $! || rb_code=$?
    rb_clear_process_record
}

rb_check_exit_status() {
    local code="$1" seconds="$2" program="$3"
    [ "$code" != 0 ] || return 0
    # A cancelled command that ignores SIGTERM is killed, and then has the same exit status as after a timeout.
    if rb_is_cancelled; then rb_fail "cancelled while $program was running"; fi
    case $code in
        124 | 137) rb_fail "$program timed out after $seconds s" ;;
        125 | 126 | 127) rb_fail "$program, or a program that it starts, could not be executed (is it installed?)" ;;
    esac
    rb_exit_with_program_status "$code" "$program"
}

rb_exit_with_program_status() { # code program
    rb_print_mark text
    printf '%s' "$2" >&4
    rb_print_mark program "$1"
    exit 1
}
