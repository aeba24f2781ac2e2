# Transfers a large file between two hosts of a run over TLS. Both hosts share a key that is generated for this transfer
# only. The key is passed to openssl through pipes and is never stored. A peer with a different key or no key is
# rejected.
# Only the validity dates of the key are not checked, because the key exists only during the transfer and the clocks of
# the hosts may differ by seconds.
# Globals: rb_compression rb_first_report_time rb_key rb_name rb_server

# Serves a file to other hosts, and reports the port, the compression, the file name and the key. If this host is still
# receiving the file, the data is forwarded as it arrives. The server stops when the controller's connection closes.
rb_serve_file() {
    local path="$1" seconds="$2" deadline follower label value
    rb_key=$(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=runbook \
        -keyout - 2>/dev/null) || rb_fail "openssl is not installed on this host or failed to generate a key"
    rb_read_uptime
    deadline=$((rb_uptime + 10))
    until rb_open_compressed_copy "$path" || [ -f "$path" ]; do
        rb_read_uptime
        [ "$rb_uptime" -lt "$deadline" ] || rb_fail "$path does not exist"
        sleep 0.1
    done
    rb_require_private_parent "$path"
    rb_name=${path##*/}
    follower=
    if [ "$rb_compression" != none ]; then
        rb_name=$rb_name.part.pipe$$
        mkfifo -m 600 "$rb_name"
        rb_follow "$path.part.$rb_compression" <&5 >"$rb_name" 3<&- 4>&- &
        follower=$!
    fi
    rb_start_tls_server "$seconds" 2>/dev/null | {
        while read -r label value; do
            case $label in
                PROCESS) rb_server=$value ;;
                ACCEPT)
                    rb_send_message offered "${value##*:} $rb_compression $rb_name $rb_key"
                    cat <&3 >/dev/null
                    break
                    ;;
            esac
        done
        kill "$rb_server" 2>/dev/null || :
    }
    if [ -n "$follower" ]; then
        kill "$follower" 2>/dev/null || :
        rm -f -- "$rb_name"
    fi
}

# Opens the compressed copy of a running upload as descriptor 5, and sets rb_compression. Fails if there is no such copy.
# The upload can end and remove the copy at any time, so only an open descriptor guarantees that the data can be read.
rb_open_compressed_copy() { # path
    for rb_compression in zstd gzip; do
        if [ -f "$1.part.$rb_compression" ] && { command exec 5<"$1.part.$rb_compression"; } 2>/dev/null; then
            return 0
        fi
    done
    rb_compression=none
    return 1
}

# Prints a growing file, and follows the file until it is removed.
rb_follow() { # path
    while [ -e "$1" ]; do
        cat
        sleep 0.3
    done
    cat
}

# Starts the TLS server. The process that prints its PID is the process that then runs the server.
rb_start_tls_server() { # seconds
    # shellcheck disable=SC2016 # the inner shell expands these parameters
    sh -c 'echo "PROCESS $$"; exec "$@"' sh timeout "$1" openssl s_server -HTTP -accept 0 -Verify 1 \
        -verify_return_error -no_check_time -cert /dev/fd/5 -key /dev/fd/6 -CAfile /dev/fd/7 \
        </dev/null 3<&- 4>&- 5<<CERTIFICATE 6<<KEY 7<<CA
$rb_key
CERTIFICATE
$rb_key
KEY
$rb_key
CA
}

# Downloads a file from another host into the .part file. The controller handles a failed download, so this function
# gives up early: after 5 s without a connection, or after 30 s without data.
rb_download_from_peer() { # path seconds address compression name size key
    local path="$1" address="$3" compression="$4" size="$6" file
    if [ "$compression" != none ] && ! rb_has_command "$compression"; then rb_fail "$compression is not installed on this host"; fi
    rb_require_private_parent "$path"
    shift
    file=$rb_leaf
    rb_fetch_from_peer "$file" "$@" 2>"$file.part.stderr" 3<&- 4>&- | rb_decompress_limited "$compression" "$size" >"$file.part" 3<&- 4>&- &
    rb_await_download "$file" $! 5 'verify return:1'
    rb_reject_oversized "$file" "$size"
    # Check the size, because the server sends an error message instead of the content if it cannot read the file.
    [ "$(stat -c %s -- "$file.part")" = "$size" ] || rb_fail "the download from $address is incomplete"
}

# Downloads a zstd-compressed file from a store into the .part file. Anyone who knows the URL can read the file, so the
# URL is passed to curl through a pipe and curl's messages are never shown.
rb_download_from_store() {
    local path="$1" seconds="$2" size="$3" url="$4" ca_certificate="$5" file item
    for item in curl zstd; do
        rb_has_command "$item" || rb_fail "$item is not installed on this host"
    done
    rb_require_private_parent "$path"
    file=$rb_leaf
    rb_download "$seconds" "$url" "$ca_certificate" 2>/dev/null 3<&- 4>&- | rb_decompress_limited zstd "$size" >"$file.part" 2>/dev/null 3<&- 4>&- &
    rb_await_download "$file" $! 30
    rb_reject_oversized "$file" "$size"
    [ "$(stat -c %s -- "$file.part")" = "$size" ] || rb_fail "this host cannot reach the store, or the download was interrupted"
}

# Stops just after the expected size, because the file is written to a disk that services use. Unlike a pipe through head,
# a file size limit does not copy the data again. POSIX counts the limit in blocks of 512 bytes.
# Like rb_decompress, this function replaces its shell.
rb_decompress_limited() { # zstd|gzip|none size
    trap '' XFSZ
    ulimit -f "$(($2 / 512 + 1))"
    rb_decompress "$1"
}

rb_reject_oversized() { # path size
    [ "$(stat -c %s -- "$1.part")" -gt "$2" ] || return 0
    rm -f -- "$1.part"
    rb_fail "the download expands to more than the expected $2 bytes, and was stopped"
}

rb_download() {
    local seconds="$1" url="$2" ca_certificate="$3"
    printf 'url = "%s"\n' "$url" |
        curl -q --config - --fail --silent --connect-timeout 5 --speed-limit 1 --speed-time 30 --max-time "$seconds" \
            ${ca_certificate:+--cacert /dev/fd/5} 5<<CA
$ca_certificate
CA
}

# Waits for the process that writes the .part file, and reports its progress. Terminates the process if no data arrives.
rb_await_download() { # path process seconds connected-pattern
    local path="$1" process="$2" idle_timeout="$3" size last_data_time previous_size
    # On a busy host, the process may not have created the file by the first check.
    : >>"$path.part"
    size=0
    rb_read_uptime
    last_data_time=$rb_uptime
    while [ -e "/proc/$process/cwd" ]; do
        sleep 0.3
        rb_read_uptime
        if [ "$idle_timeout" = 5 ] && grep -q "$4" "$path.part.stderr"; then
            rb_print_mark reached
            idle_timeout=30
            last_data_time=$rb_uptime
        fi
        previous_size=$size
        size=$(stat -c %s -- "$path.part")
        # Keep reporting every 2 s, however long the transfer takes, because the transfer rate is calculated from the
        # reports.
        rb_first_report_time=$rb_uptime
        rb_report_progress "$size"
        [ "$size" = "$previous_size" ] || last_data_time=$rb_uptime
        if [ $((rb_uptime - last_data_time)) -gt "$idle_timeout" ]; then
            kill "$process" 2>/dev/null || :
            break
        fi
    done
    rm -f -- "$path.part.stderr"
}

rb_fetch_from_peer() { # path seconds address compression name size key
    local seconds="$2" address="$3" name="$5" key="$7"
    timeout "$seconds" openssl s_client -quiet -connect "$address" -verify_return_error -no_check_time \
        -cert /dev/fd/5 -key /dev/fd/6 -CAfile /dev/fd/7 <<REQUEST 5<<CERTIFICATE 6<<KEY 7<<CA
GET /$name HTTP/1.0

REQUEST
$key
CERTIFICATE
$key
KEY
$key
CA
}
