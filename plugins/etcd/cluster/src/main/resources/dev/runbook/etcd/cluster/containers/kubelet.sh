# Checks the settings that the running kubelet has not loaded. See KubeletSettingsQuery.java. Changes nothing.

rb_check_kubelet_settings() { # unit files flag...
    local unit="$1" files="$2"
    shift 2
    rb_read_unit_needs "$unit" || rb_exit_not_found
    [ -d "/proc/$rb_need_pid" ] || rb_exit_not_found
    rb_has_kubelet_changed "$files" || rb_exit_not_found
    # A wrapper might ignore the flag that ends the trial.
    if [ "${rb_need_binary##*/}" = kubelet ] && ! head -c 2 -- "$rb_need_binary" | grep -q '#!'; then
        rb_print_kubelet_error "$rb_need_binary" "$@"
    fi
}

# Succeeds if the binary or a file with settings is newer than the process. Uses the time of the last status change,
# because a copy or a move can keep an old modification time.
rb_has_kubelet_changed() { # files
    local files="$1" ticks uptime started file changed
    ticks=$(sed 's/.*) //' "/proc/$rb_need_pid/stat" | cut -d ' ' -f 20)
    read -r uptime _ </proc/uptime
    # Both values are in hundredths of a second. The leading 1 keeps the fraction from being read as octal.
    started=$((($(date +%s%N) / 10000000 - (${uptime%.*} * 100 + 1${uptime#*.} - 100) + ticks) / 100))
    for changed in $(
        # shellcheck disable=SC2086 # each path is a separate word
        printf '%s\n' "$files" "$rb_need_binary" "$rb_need_fragment" $rb_need_files | while IFS= read -r file; do
            [ -n "$file" ] || continue
            set +f
            stat -c %Z -- "$file" || :
            stat -L -c %Z -- "$file" "$file"/*.conf "$file"/*/*.conf || :
        done 2>/dev/null
    ); do
        [ "$changed" -le "$started" ] || return 0
    done
    return 1
}

# Prints the reason why the kubelet rejects its settings, or nothing. The kubelet validates them, and then exits because
# it cannot create its lock file. That is before it opens a port or contacts the runtime or an API server (Kubernetes:
# cmd/kubelet/app/server.go, run). It runs as nobody, with only the right to read every file, so it could not reach the
# runtime's socket or change a file even if it went on. If setpriv cannot do that, there is no verdict.
rb_print_kubelet_error() { # binary flag...
    local binary="$1" error='(failed to (load|merge|validate|set feature)|initialize logging:|panic: unrecognized)'
    shift
    # An error can end with the whole configuration, which may contain credentials.
    (
        cd "/proc/$rb_need_pid/cwd" &&
            timeout 20 setpriv --reuid 65534 --regid 65534 --clear-groups --no-new-privs --inh-caps +dac_read_search \
                --ambient-caps +dac_read_search -- "$binary" "$@" --lock-file=/dev/null/runbook </dev/null 2>&1
    ) | grep -E -o "$error.*" | sed -E -n '1 {
        s/, path: &.*//; s/( is missing) in .*/\1/; s/"}?$//; s/\\"/"/g; s/^panic: //
        s/.*error failed to decode: //; s/^failed to validate kubelet configuration, error: //
        p
    }' | cut -c 1-400
}
