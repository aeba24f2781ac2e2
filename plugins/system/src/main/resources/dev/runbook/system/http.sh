# shellcheck shell=sh
# The HTTP check of wait-for. Like the HTTPS check, it uses no proxy and follows no redirect.

system_is_url_healthy() { # url
    local reply
    if reply=$(curl -q --silent --show-error --globoff --noproxy '*' --max-time 10 --output /dev/null \
        --write-out '%{http_code}' --url "$1" </dev/null 2>&1); then
        [ "$reply" != 200 ] || return 0
        printf 'the server returned HTTP %s' "$reply"
    else
        printf '%s\n' "$reply" | head -n 1
    fi
    return 1
}
