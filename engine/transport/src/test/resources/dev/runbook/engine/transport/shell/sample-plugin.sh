sample_write() { # path text
    [ ! -e "$1" ] || rb_exit_already_done
    printf '%s' "$2" >"$1"
}

sample_refuse() { # message
    rb_refuse "rejected $1"
}

sample_exists() { # path
    [ -e "$1" ]
}

sample_kill_shell() {
    kill -KILL $$
}

sample_start_daemon() { # pid-file
    sleep 100 </dev/null >/dev/null 2>&1 &
    printf '%s' "$!" >"$1"
}
