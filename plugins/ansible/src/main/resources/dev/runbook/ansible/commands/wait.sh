# shellcheck shell=sh
# Waits for a condition. The arguments are the delay, the time limit and the interval in seconds, the message for a
# timeout, and a call of one of the functions below. Prints the elapsed seconds, followed by the output of that function.
# A function returns 1 while the condition does not hold. Any higher status ends the wait.
set -eu
export LC_ALL=C

require() {
    command -v "$1" >/dev/null || { echo "this wait needs $1, which is not installed" >&2 && exit 2; }
}

# Unlike the time of day, the uptime does not jump when the clock is set.
read_centiseconds() {
    read -r now _ </proc/uptime
    now=$((${now%.*} * 100 + 1${now#*.} - 100))
}

exists() { [ -e "$1" ]; }

is_absent() { [ ! -e "$1" ]; }

contains() { # path pattern prints-match
    grep -qzP -e "$2" </dev/null || [ $? = 1 ] || exit 2
    if [ "$3" = false ]; then
        grep -qsazP -e "$2" -- "$1" || return 1
    else
        match=$(grep -sazoP -m 1 -e "$2" -- "$1" | head -z -n 1 | tr '\0' .)
        [ -n "$match" ] && printf %s "$match"
    fi
}

# shellcheck disable=SC2016 # bash expands the variables
is_open() { # host port seconds
    require bash
    timeout "$3" bash -c ': <"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null || return 1
}

is_closed() { ! is_open "$@"; }

# shellcheck disable=SC2016 # bash expands the variables
sends() { # host port seconds pattern
    grep -qzP -e "$4" </dev/null || [ $? = 1 ] || exit 2
    is_open "$@" || return 1
    timeout $((limit > elapsed ? limit - elapsed : 1)) bash -c '
        exec <"/dev/tcp/$0/$1" || exit
        text=
        while part=$(dd bs=65536 count=1 | tr "\0" "\1"; echo .) && [ "$part" != . ] && [ ${#text} -lt 1048576 ]; do
            text=$text${part%.}
            if printf %s "$text" | grep -qazP -e "$2"; then exit 0; fi
        done
        exit 1' "$1" "$2" "$4" >/dev/null 2>&1 || return 1
}

is_drained() { # filter...
    require ss
    connections=$(ss -Htn -- "$@") || exit 2
    [ -z "$connections" ]
}

delay=$1 limit=$2 interval=$3 message=$4
shift 4
# A resume only asks whether the condition still holds.
[ -z "${RUNBOOK_NO_WAIT:-}" ] || delay=0 limit=0
read_centiseconds
start=$now elapsed=$delay
sleep "$delay"
while :; do
    status=0
    output=$("$@") || status=$?
    read_centiseconds
    elapsed=$(((now - start) / 100))
    if [ "$status" != 1 ] || [ "$elapsed" -ge "$limit" ]; then break; fi
    sleep $((interval < limit - elapsed ? interval : limit - elapsed))
done
printf 'waited %s s\n%s' "$elapsed" "$output"
if [ "$status" = 1 ]; then printf '%s\n' "$message" >&2; fi
[ "$status" -le 1 ] || exit 2
[ "$status" = 0 ]
