# Runs the commands that runbook authors write. These commands have an environment, accepted exit statuses and a stored
# result. A result consists of the files program-NUMBER.log, .out and .err, which are open as descriptors 6, 7 and 8.

# Sets the options of one command. "words" are the quoted arguments of rb_supervise, from the input onwards. The mask is
# a sed script for the output, or "concealed" for output that must not stay on the host. The environment is a list of
# quoted assignments.
rb_with_options() { # user ok-codes mask environment request|command words function argument...
    rb_command_user=$1
    rb_ok_codes=$2
    rb_mask=$3
    rb_environment=$4
    rb_command_kind=$5
    rb_command_words=$6
    shift 6
    "$@"
}

# Runs a read-only command outside of a run, such as a probe. Nothing is stored.
rb_run_without_lock() { # seconds directory program
    [ "$rb_effect" = read-only ] || rb_refuse "run $rb_run_id does not hold the lock on this host"
    rb_seconds=$1
    rb_working_directory=$2
    rb_start_detached
    rb_report_result "$3"
}

# Starts supervisor.sh in the background. Output that may contain a secret goes to files that are already deleted, so no
# unmasked copy remains if this shell is killed.
rb_start_with_options() {
    if [ -z "$rb_mask" ] && [ "$rb_log" != /dev/null ]; then
        rb_output_location=stored
        exec 6>>"$rb_log" 7>"${rb_log%.log}.out" 8>"${rb_log%.log}.err"
    else
        rb_output_location=memory
        rb_item=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d)
        exec 6>>"$rb_item/log" 7>"$rb_item/out" 8>"$rb_item/err"
        [ "$rb_log" = /dev/null ] || exec 6>>"$rb_log"
        rm -r -- "$rb_item"
    fi
    rb_read_centiseconds
    rb_command_deadline=$((rb_centiseconds + rb_seconds * 100))
    set -- /bin/sh
    [ -z "$rb_command_user" ] || set -- /sbin/runuser -u "$rb_command_user" -- "$@"
    rb_print_supervisor | rb_exec_command "$@" >&6 2>&6 6>&- &
}

# As in Ansible, a command gets the umask and the locale of the login, and no trace of sudo if it runs as the login user.
rb_print_supervisor() {
    printf '%s\n' "$rb_supervisor" 'rb_set_environment() {' "umask $rb_umask" 'unset LC_ALL'
    case ${rb_login_locale:-} in '' | *[!A-Za-z0-9_.@-]*) ;; *) printf '%s\n' "export LC_ALL=$rb_login_locale" ;; esac
    if [ "$rb_command_user" = "${SUDO_USER:--}" ]; then printf '%s\n' "${rb_login_setup:-}"; fi
    printf '%s\n' "${rb_environment:+export }$rb_environment" '}' "rb_supervise $rb_output_limit $rb_command_words"
}

# Reads the log of supervisor.sh, and the line "result" that rb_evaluate_result adds to it.
rb_read_command_log() { # file
    rb_shell_status='' rb_errno='' rb_drained='' rb_events='' rb_log_message='' rb_ending='' rb_masked=''
    while read -r rb_word rb_value; do
        case $rb_word in
            begun) rb_log_message='' rb_events=begun ;;
            # The user of the command can write to the log, and bash executes what it finds in arithmetic.
            status) case $rb_value in *[!0-9]*) ;; *) rb_shell_status=$rb_value ;; esac ;;
            errno) case $rb_value in 2 | 13) rb_errno=$rb_value ;; esac ;;
            drained) rb_drained=$rb_drained+ ;;
            signalled | incomplete) rb_events="$rb_events $rb_word" ;;
            masked) rb_masked=masked ;;
            result) rb_ending=${rb_value%% *} rb_sizes=${rb_value#* } ;;
            *) rb_log_message="$rb_word $rb_value" ;;
        esac
    done <"$1"
}

# Stores the result of the command that has just exited. Replaces rb_code, the status of timeout, with the verdict that a
# takeover trusts: 0 for an accepted status, the status itself for any other, and -1 if that would be 0 or is unknown.
rb_evaluate_result() {
    rb_read_centiseconds
    rb_await_output
    rb_find_ending
    rb_read_output_offsets 2>/dev/null || rb_measure_output
    case $rb_ending/$rb_command_kind in 0/request)
        rb_code=$(tail -c 3 /dev/fd/7)
        rb_ending=$rb_code
        truncate -s -3 /dev/fd/7
        rb_measure_output
        ;;
    esac
    rb_require_whole_output
    rb_store_masked_output
    printf '%s\n' "result $rb_ending $rb_sizes" >&6 || :
    case $rb_ending in [a-z]*) rb_code=-1 ;; esac
    case " $rb_ok_codes " in
        *" $rb_code "*) rb_code=0 ;;
        *) [ "$rb_code" != 0 ] || rb_code=-1 ;;
    esac
}

# Waits until the pipes are empty. Like Ansible, does not wait long for a background process that keeps them open.
rb_await_output() {
    rb_read_command_log /dev/fd/6
    for rb_pause_length in 0.001 0.004 0.02 0.05 0.1 0.2 0.3 0.3 0.5 0.5; do
        if [ "$rb_drained" = ++ ] || [ "$rb_code" != 0 ]; then return 0; fi
        sleep "$rb_pause_length"
        rb_read_command_log /dev/fd/6
    done
}

# Sets rb_ending to the status as Ansible reports it, or to a word if the command has no status of its own. Sets rb_code
# to the status as a shell reports it.
rb_find_ending() {
    if [ "$rb_code" != 0 ] && [ "$rb_centiseconds" -ge "$rb_command_deadline" ]; then
        rb_ending=timeout
    elif [ -z "$rb_events" ]; then
        rb_ending=unstarted
    elif [ -z "$rb_shell_status" ]; then
        rb_ending=unknown
    elif [ "$rb_shell_status" != 0 ] && rb_was_terminated_by_run; then
        rb_ending=stopped
    else
        rb_code=$rb_shell_status
        rb_ending=${rb_errno:-$rb_code}
        # Only a message such as "Killed" tells a signal from `exit 137`. Shells print none for SIGINT and SIGPIPE.
        if [ "$rb_code" -gt 128 ] && [ -n "$rb_log_message" ]; then rb_ending=$((128 - rb_code)); fi
    fi
}

rb_was_terminated_by_run() {
    case $rb_events in *signalled*) ;; *) return 1 ;; esac
    [ -n "$rb_run" ] && { rb_is_cancelled || { read -r rb_entry <"$rb_run/session" && [ "$rb_entry" != "$rb_session" ]; }; }
}

# Sets rb_sizes to the bytes of standard output and standard error. A daemon may add more, which is not part of the result.
rb_measure_output() {
    rb_sizes='0 0'
    if [ -s /dev/fd/7 ] || [ -s /dev/fd/8 ]; then
        rb_sizes=$(exec stat -L --printf ' %s' /dev/fd/7 /dev/fd/8)
        rb_sizes=${rb_sizes# }
    fi
}

# Sets rb_sizes without starting a process. The collectors share the offsets of these descriptors, so the offsets are the
# sizes until this shell edits the output. A kernel that does not track them in /proc makes this function fail.
rb_read_output_offsets() {
    rb_sizes=
    for rb_item in 7 8; do
        rb_size=0
        if [ -s "/dev/fd/$rb_item" ]; then
            read -r rb_word rb_size <"/proc/self/fdinfo/$rb_item" && [ "$rb_word" = pos: ] && [ "$rb_size" != 0 ] || return 1
        fi
        rb_sizes=${rb_sizes:+$rb_sizes }$rb_size
    done
}

# Nothing reads the output of an undo command, or output that is discarded.
rb_require_whole_output() {
    case $rb_ending in timeout | unstarted | unknown | stopped) return 0 ;; esac
    if rb_is_undo || [ "$rb_mask/$rb_command_kind" = d/command ]; then return 0; fi
    case $rb_events in *incomplete*) rb_ending=incomplete ;; esac
    for rb_size in $rb_sizes; do
        [ "$rb_size" -le "$rb_output_limit" ] || rb_ending=long
    done
}

# Output that cannot be stored stays unmasked until it reaches the controller.
rb_store_masked_output() {
    [ "$rb_mask" != d ] || rb_sizes='0 0'
    if [ "$rb_sizes" = '0 0' ] || [ "$rb_log" = /dev/null ]; then return 0; fi
    case $rb_mask in '' | concealed) return 0 ;; esac
    if { rb_print_masked /dev/fd/7 >"${rb_log%.log}.out" && rb_print_masked /dev/fd/8 >"${rb_log%.log}.err"; } 2>/dev/null; then
        rb_output_location=stored
        rb_masked=$(rb_detect_secret /dev/fd/7 /dev/fd/8)
        [ -z "$rb_masked" ] || printf 'masked\n' >&6 || :
        exec 7<"${rb_log%.log}.out" 8<"${rb_log%.log}.err"
        rb_measure_output
    else
        rm -f -- "${rb_log%.log}.out" "${rb_log%.log}.err"
    fi
}

# Prints a word if the mask replaces anything. The controller cannot tell a mask from the asterisks of a banner.
rb_detect_secret() { # file...
    printf '%s\n' "$rb_mask" 't found' d ':found' 's/.*/masked/p' q | sed -n -f - "$@"
}

rb_print_masked() { # file
    [ ! -s "$1" ] || printf '%s\n' "$rb_mask" | sed -f - "$1"
}

# Sends a result in the format that CommandResultParser reads.
rb_send_result() { # output-file error-file whole|end
    [ -z "$rb_masked" ] || rb_print_mark masked
    # Each write can become an SSH packet, so the usual short result is sent with one write.
    rb_line=
    if [ "$rb_sizes" = '0 0' ] || { [ "${rb_sizes#* }" = 0 ] && rb_read_short_text "$1" "${rb_sizes% *}"; }; then
        printf '%s\n%s %s\n' '' "$rb_nonce" text "$rb_line" "$rb_nonce" "stdout ${#rb_line} ${#rb_line}" \
            '' "$rb_nonce" 'stderr 0 0' '' "$rb_nonce" "result $rb_ending" >&4 2>/dev/null || :
        return 0
    fi
    rb_send_stream stdout "$1" "${rb_sizes% *}" "$3" && rb_send_stream stderr "$2" "${rb_sizes#* }" "$3" || return 0
    rb_print_mark result "$rb_ending"
}

rb_send_stream() { # name file bytes whole|end
    case $3 in '' | *[!0-9]*) return 1 ;; esac
    rb_size=$3
    [ "$4" = whole ] || [ "$3" -le 32768 ] || rb_size=32768
    rb_print_mark reserve "$rb_size"
    if [ "$3" != 0 ]; then
        dd if="$2" bs=65536 skip=$(($3 - rb_size)) count="$rb_size" iflag=skip_bytes,count_bytes status=none >&4 2>/dev/null || return 1
    fi
    rb_print_mark "$1" "$rb_size" "$3"
}

# Sets rb_line if the output consists of a few lines of ASCII text, which can be sent without starting a process. `read` drops
# null bytes. The length reveals that, unless the file is still growing.
rb_read_short_text() { # file bytes
    case $2 in '' | *[!0-9]*) return 1 ;; esac
    [ "$rb_drained" = ++ ] && [ "$2" -le 512 ] || return 1
    rb_line=
    {
        while [ "${#rb_line}" -lt "$2" ] && IFS= read -r rb_value; do
            case $rb_value in *[![:print:]]*) return 1 ;; esac
            rb_line="$rb_line$rb_value
"
        done <"$1"
    } 2>/dev/null || return 1
    [ "${#rb_line}" = "$2" ]
}

rb_send_stored_result() { # run number whole|end
    local run="$1" number="$2" extent="$3" stem
    rb_require_own_root
    rb_ending=
    stem=$rb_root/runs/$run/program-$number
    [ ! -f "$stem.log" ] || rb_read_command_log "$stem.log"
    [ -z "$rb_ending" ] || rb_send_result "$stem.out" "$stem.err" "$extent"
}

# Sends the result to the controller, and fails unless the status is accepted. The controller gets only the end of a long
# output that it can read later, because all hosts report at the same time.
rb_report_result() { # program
    case ${rb_output_location:-earlier} in
        earlier) rb_send_stored_result "$rb_run_id" "$rb_number" end ;;
        stored) rb_send_result /dev/fd/7 /dev/fd/8 end ;;
        memory) rb_send_result /dev/fd/7 /dev/fd/8 whole ;;
    esac
    if [ "$rb_code" = 0 ]; then
        [ "${rb_drained-++}" = ++ ] || rb_note "a background process keeps the output open, so its later output is not part of the result"
        return 0
    fi
    if rb_is_cancelled; then rb_fail "cancelled while $1 was running"; fi
    case $rb_ending in
        timeout) rb_fail "$1 timed out after $rb_seconds s" ;;
        unstarted)
            # An empty log proves nothing, because the disk may have become full.
            [ -n "$rb_log_message" ] || rb_fail "$1 could not be executed: timeout or /bin/sh is missing"
            rb_fail_as not-started "$1 could not be executed: $rb_log_message"
            ;;
        unknown | stopped) rb_fail_as status-lost "$1 was terminated externally; its outcome is unknown" ;;
        long) rb_fail "$1 printed more than $((rb_output_limit / 1048576)) MiB. Redirect the output to a file" ;;
        incomplete) rb_fail "$1 has run, but its output could not be stored. Check the free space in $rb_root and /dev/shm" ;;
        -*) rb_fail "$1 was terminated by signal ${rb_ending#-}" ;;
        0) rb_fail "$1 exited with status 0, but the accepted statuses are: $rb_ok_codes" ;;
    esac
    [ -z "${rb_errno:-}" ] || rb_fail_as not-started "$1 could not be executed (is it installed?)"
    if [ "$rb_command_kind" = request ] && [ "$rb_code" -ge 200 ]; then
        rb_fail "the server responded with HTTP status $rb_code, but the accepted statuses are: $rb_ok_codes"
    fi
    rb_exit_with_program_status "$rb_code" "$1"
}

# Lets the batch continue after a failed attempt, and waits before the next attempt.
rb_pause_before_retry() { # index seconds
    rb_stopped=
    rb_run_action "$1" - Pause read-only rb_pause "$2"
}

rb_pause() { # seconds
    rb_tries=$(($1 * 2))
    until rb_must_stop; do
        [ "$rb_tries" -gt 0 ] || return 0
        rb_tries=$((rb_tries - 1))
        sleep 0.5
    done
    rb_fail "$rb_stop_reason before the next attempt"
}
