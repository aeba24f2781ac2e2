# Reads the limits and the extent of the continuous backup.

rb_read_installed_etcd_archive() { # directory settings-file timer-file
    [ ! -e "$3" ] || echo timer=1
    [ ! -f "$1/limits" ] || sed 's/^/last_/' <"$1/limits" || return
    [ ! -f "$2" ] || cat -- "$2" || return
    rb_missing_tools=$(rb_list_missing_archiver_tools)
    [ -z "$rb_missing_tools" ] || printf '\n%s\n' "$rb_missing_tools"
    [ -z "$rb_missing_tools" ] && [ -d "$1" ] || return 0
    (
        cd -- "$1" || exit
        # Errors are ignored, because the archiver deletes files while they are listed.
        printf '\nsize_mb=%s\n' "$(du -s -B 1000000 . 2>/dev/null | cut -f 1)"
        find . -mindepth 2 -maxdepth 2 -name 'snapshot-*' -printf '%f\n' 2>/dev/null | cut -d - -f 3 | sort -n |
            awk -v now="$(date +%s)" 'NR == 1 { printf "age=%d\n", (now - $1) / 86400 }'
    )
}

rb_list_missing_archiver_tools() {
    for rb_tool in base64 flock grep ionice nice od sed sha256sum xargs; do
        command -v "$rb_tool" >/dev/null || echo "missing=$rb_tool"
    done
    command -v zstd >/dev/null || command -v gzip >/dev/null || echo 'missing=zstd or gzip'
    command -v curl >/dev/null || command -v etcdctl >/dev/null || echo missing=curl
    awk 'function f() { return 1 } BEGIN { exit !f() }' 2>/dev/null || echo missing=awk
    find / -maxdepth 0 -printf '' 2>/dev/null || echo 'missing=GNU find'
}
