# Runs the commands that runbook authors write. These commands have an environment, accepted exit statuses and a stored
# result. A result consists of the files program-NUMBER.log, .out and .err, which are open as descriptors 6, 7 and 8.
# Globals: rb_code rb_command_deadline rb_command_kind rb_command_user rb_command_words rb_drained rb_ending rb_environment
#   rb_errno rb_events rb_line rb_log_message rb_mask rb_masked rb_ok_codes rb_output_location rb_seconds rb_shell_status rb_sizes
#   rb_stopped rb_working_directory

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
    local program="$3"
    [ "$rb_effect" = read-only ] || rb_refuse "run $rb_run_id does not hold the lock on this host"
    rb_seconds=$1
    rb_working_directory=$2
    rb_start_detached
    rb_report_result "$program"
}

# Starts supervisor.sh in the background. Output that may contain a secret goes to files that are already deleted, so no
# unmasked copy remains if this shell is killed.
rb_start_with_options() {
    local item
    if [ -z "$rb_mask" ] && [ "$rb_log" != /dev/null ]; then
        rb_output_location=stored
        exec 6>>"$rb_log" 7>"${rb_log%.log}.out" 8>"${rb_log%.log}.err"
    else
        rb_output_location=memory
        item=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d)
        exec 6>>"$item/log" 7>"$item/out" 8>"$item/err"
        [ "$rb_log" = /dev/null ] || exec 6>>"$rb_log"
        rm -r -- "$item"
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
rb_read_command_log() {
    local file="$1" word value
    rb_shell_status='' rb_errno='' rb_drained='' rb_events='' rb_log_message='' rb_ending='' rb_masked=''
    while read -r word value; do
        case $word in
            begun) rb_log_message='' rb_events=begun ;;
            # The user of the command can write to the log, and bash executes what it finds in arithmetic.
            status) case $value in *[!0-9]*) ;; *) rb_shell_status=$value ;; esac ;;
            errno) case $value in 2 | 13) rb_errno=$value ;; esac ;;
            drained) rb_drained=$rb_drained+ ;;
            signalled | incomplete) rb_events="$rb_events $word" ;;
            masked) rb_masked=masked ;;
            result) rb_ending=${value%% *} rb_sizes=${value#* } ;;
            *) rb_log_message="$word $value" ;;
        esac
    done <"$file"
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
    local pause_length
    rb_read_command_log /dev/fd/6
    for pause_length in 0.001 0.004 0.02 0.05 0.1 0.2 0.3 0.3 0.5 0.5; do
        if [ "$rb_drained" = ++ ] || [ "$rb_code" != 0 ]; then return 0; fi
        sleep "$pause_length"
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
    local entry
    case $rb_events in *signalled*) ;; *) return 1 ;; esac
    [ -n "$rb_run" ] && { rb_is_cancelled || { read -r entry <"$rb_run/session" && [ "$entry" != "$rb_session" ]; }; }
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
    local item size word
    rb_sizes=
    for item in 7 8; do
        size=0
        if [ -s "/dev/fd/$item" ]; then
            read -r word size <"/proc/self/fdinfo/$item" && [ "$word" = pos: ] && [ "$size" != 0 ] || return 1
        fi
        rb_sizes=${rb_sizes:+$rb_sizes }$size
    done
}

# Nothing reads the output of an undo command, or output that is discarded.
rb_require_whole_output() {
    local size
    case $rb_ending in timeout | unstarted | unknown | stopped) return 0 ;; esac
    if rb_is_undo || [ "$rb_mask/$rb_command_kind" = d/command ]; then return 0; fi
    case $rb_events in *incomplete*) rb_ending=incomplete ;; esac
    for size in $rb_sizes; do
        [ "$size" -le "$rb_output_limit" ] || rb_ending=long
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
    local output_file="$1" error_file="$2" extent="$3"
    [ -z "$rb_masked" ] || rb_print_mark masked
    # Each write can become an SSH packet, so the usual short result is sent with one write.
    rb_line=
    if [ "$rb_sizes" = '0 0' ] || { [ "${rb_sizes#* }" = 0 ] && rb_read_short_text "$output_file" "${rb_sizes% *}"; }; then
        printf '%s\n%s %s\n' '' "$rb_nonce" text "$rb_line" "$rb_nonce" "stdout ${#rb_line} ${#rb_line}" \
            '' "$rb_nonce" 'stderr 0 0' '' "$rb_nonce" "result $rb_ending" >&4 2>/dev/null || :
        return 0
    fi
    rb_send_stream stdout "$output_file" "${rb_sizes% *}" "$extent" && rb_send_stream stderr "$error_file" "${rb_sizes#* }" "$extent" || return 0
    rb_print_mark result "$rb_ending"
}

rb_send_stream() { # name file bytes whole|end
    local name="$1" file="$2" size="$3" bytes="$3" extent="$4"
    case $bytes in '' | *[!0-9]*) return 1 ;; esac
    [ "$extent" = whole ] || [ "$bytes" -le 32768 ] || size=32768
    rb_print_mark reserve "$size"
    if [ "$bytes" != 0 ]; then
        dd if="$file" bs=65536 skip=$((bytes - size)) count="$size" iflag=skip_bytes,count_bytes status=none >&4 2>/dev/null || return 1
    fi
    rb_print_mark "$name" "$size" "$bytes"
}

# Sets rb_line if the output consists of a few lines of ASCII text, which can be sent without starting a process. `read` drops
# null bytes. The length reveals that, unless the file is still growing.
rb_read_short_text() {
    local file="$1" bytes="$2" value
    case $bytes in '' | *[!0-9]*) return 1 ;; esac
    [ "$rb_drained" = ++ ] && [ "$bytes" -le 512 ] || return 1
    rb_line=
    {
        while [ "${#rb_line}" -lt "$bytes" ] && IFS= read -r value; do
            case $value in *[![:print:]]*) return 1 ;; esac
            rb_line="$rb_line$value
"
        done <"$file"
    } 2>/dev/null || return 1
    [ "${#rb_line}" = "$bytes" ]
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
rb_report_result() {
    local program="$1"
    case ${rb_output_location:-earlier} in
        earlier) rb_send_stored_result "$rb_run_id" "$rb_number" end ;;
        stored) rb_send_result /dev/fd/7 /dev/fd/8 end ;;
        memory) rb_send_result /dev/fd/7 /dev/fd/8 whole ;;
    esac
    if [ "$rb_code" = 0 ]; then
        [ "${rb_drained-++}" = ++ ] || rb_note "a background process keeps the output open, so its later output is not part of the result"
        return 0
    fi
    if rb_is_cancelled; then rb_fail "cancelled while $program was running"; fi
    case $rb_ending in
        timeout) rb_fail_as timed-out "$program timed out after $rb_seconds s" ;;
        unstarted)
            # An empty log proves nothing, because the disk may have become full.
            [ -n "$rb_log_message" ] || rb_fail "$program could not be executed: timeout or /bin/sh is missing"
            rb_fail_as not-started "$program could not be executed: $rb_log_message"
            ;;
        unknown | stopped) rb_fail_as status-lost "$program was terminated externally; its outcome is unknown" ;;
        long) rb_fail "$program printed more than $((rb_output_limit / 1048576)) MiB. Redirect the output to a file" ;;
        incomplete) rb_fail "$program has run, but its output could not be stored. Check the free space in $rb_root and /dev/shm" ;;
        -*) rb_fail "$program was terminated by signal ${rb_ending#-}" ;;
        0) rb_fail "$program exited with status 0, but the accepted statuses are: $rb_ok_codes" ;;
    esac
    [ -z "${rb_errno:-}" ] || rb_fail_as not-started "$program could not be executed (is it installed?)"
    if [ "$rb_command_kind" = request ] && [ "$rb_code" -ge 200 ]; then
        rb_fail "the server responded with HTTP status $rb_code, but the accepted statuses are: $rb_ok_codes"
    fi
    rb_exit_with_program_status "$rb_code" "$program"
}

# Lets the batch continue after a failed attempt, and waits before the next attempt.
rb_pause_before_retry() { # index seconds
    rb_stopped=
    rb_run_action "$1" - Pause read-only rb_pause "$2"
}

rb_pause() { # seconds
    local tries
    tries=$(($1 * 2))
    until rb_must_stop; do
        [ "$tries" -gt 0 ] || return 0
        tries=$((tries - 1))
        sleep 0.5
    done
    rb_fail "$rb_stop_reason before the next attempt"
}
