# shellcheck shell=sh disable=SC2154 # the engine sets rb_run
# Globals: haproxy_reply haproxy_state

haproxy_set_state() {
    local socket="$1" server="$2" state="$3" record="$4"
    haproxy_read_state "$socket" "$server" || rb_refuse "cannot read the state of $server: $haproxy_reply"
    [ "$haproxy_state" != "$state" ] || rb_exit_already_done
    # A repeated attempt keeps the first record.
    [ -s "$rb_run/haproxy-$record" ] || printf '%s\n' "$haproxy_state" >"$rb_run/haproxy-$record"
    sync -- "$rb_run/haproxy-$record" "$rb_run"
    haproxy_write_state "$socket" "$server" "$state"
}

haproxy_restore_state() { # socket server record
    [ -s "$rb_run/haproxy-$3" ] || rb_exit_already_done
    haproxy_write_state "$1" "$2" "$(cat -- "$rb_run/haproxy-$3")"
    rm -- "$rb_run/haproxy-$3"
}

# HAProxy reports errors only in the text of its reply, so the state is read back.
haproxy_write_state() { # socket server state
    local error
    error=$(haproxy_send "$1" "set server $2 state $3") || :
    if ! haproxy_read_state "$1" "$2" || [ "$haproxy_state" != "$3" ]; then
        rb_fail "cannot set $2 to $3: $error"
    fi
}

# Sets haproxy_state, or fails with the reason in haproxy_reply. In the field srv_admin_state, 0x01 is forced
# maintenance and 0x08 is forced drain (HAProxy Management Guide, "show servers state").
haproxy_read_state() {
    local socket="$1" server="$2" backend name flags
    haproxy_reply=$(haproxy_send "$socket" "show servers state ${server%/*}") || return 1
    while read -r _ backend _ name _ _ flags _; do
        [ "$backend/$name" = "$server" ] || continue
        case $((flags & 9)) in
            0) haproxy_state=ready ;;
            8) haproxy_state=drain ;;
            *) haproxy_state=maint ;;
        esac
        return 0
    done <<END
$haproxy_reply
END
    if [ -n "$haproxy_reply" ]; then haproxy_reply="HAProxy has no such server"; else haproxy_reply="no reply"; fi
    return 1
}

haproxy_send() { # socket command
    printf '%s\n' "$2" | timeout 6 socat -t 5 - "UNIX-CONNECT:$1" 2>&1
}
