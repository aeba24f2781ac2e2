# Reads the limits and the extent of the continuous backup.

rb_read_installed_etcd_archive() {
    local directory="$1" settings_file="$2" timer_file="$3" missing_tools
    [ ! -e "$timer_file" ] || echo timer=1
    [ ! -f "$directory/limits" ] || sed 's/^/last_/' <"$directory/limits" || return
    [ ! -f "$settings_file" ] || cat -- "$settings_file" || return
    missing_tools=$(rb_list_missing_archiver_tools)
    [ -z "$missing_tools" ] || printf '\n%s\n' "$missing_tools"
    [ -z "$missing_tools" ] && [ -d "$directory" ] || return 0
    (
        cd -- "$directory" || exit
        # Errors are ignored, because the archiver deletes files while they are listed.
        printf '\nsize_mb=%s\n' "$(du -s -B 1000000 . 2>/dev/null | cut -f 1)"
        find . -mindepth 2 -maxdepth 2 -name 'snapshot-*' -printf '%f\n' 2>/dev/null | cut -d - -f 3 | sort -n |
            awk -v now="$(date +%s)" 'NR == 1 { printf "age=%d\n", (now - $1) / 86400 }'
    )
}

rb_list_missing_archiver_tools() {
    local tool
    for tool in base64 flock grep ionice nice od sed sha256sum xargs; do
        command -v "$tool" >/dev/null || echo "missing=$tool"
    done
    command -v zstd >/dev/null || command -v gzip >/dev/null || echo 'missing=zstd or gzip'
    command -v curl >/dev/null || command -v etcdctl >/dev/null || echo missing=curl
    awk 'function f() { return 1 } BEGIN { exit !f() }' 2>/dev/null || echo missing=awk
    find / -maxdepth 0 -printf '' 2>/dev/null || echo 'missing=GNU find'
}
