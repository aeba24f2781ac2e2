# Calls a KMS plugin through its Unix socket. sshd cannot forward to such a socket for a user who needs sudo.

# Prints curl's output and a last line with its exit status, in base64. The status is a word if curl was not started.
# The response may contain a data key, so it passes only through pipes.
# shellcheck disable=SC2154 # the engine sets rb_uid
rb_call_kms_plugin() { # socket seconds method request-in-base64
    local socket="$1" seconds="$2" method="$3" request="$4" option=--unix-socket status
    case $socket in
        @*) option=--abstract-unix-socket socket=${socket#@} ;;
        *)
            if [ "$rb_uid" != 0 ] && [ ! -w "$socket" ]; then
                printf denied | base64
                return 0
            elif [ ! -S "$socket" ]; then
                printf missing | base64
                return 0
            fi
            ;;
    esac
    # -q ignores .curlrc, which could name a trace file.
    {
        status=0
        printf '%s' "$request" | base64 -d |
            curl -q --silent --include --noproxy '*' --http2-prior-knowledge --max-time "$seconds" "$option" "$socket" \
                --header 'content-type: application/grpc' --header 'te: trailers' --data-binary @- \
                "http://localhost/$method" 2>/dev/null || status=$?
        printf '\n%s' "$status"
    } | base64
}
