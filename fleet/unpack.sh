# shellcheck shell=sh
# Programs of another Debian release beside this machine's own. Needs apt, no root, and changes nothing that is installed.

# shellcheck disable=SC2034 # read by the scripts that source this file
cache=${RUNBOOK_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/runbook}

# unpack SUITE FOLDER PACKAGE...: puts the packages there with all that they depend on, and sets root.
unpack() {
    suite=$1 folder=$2
    shift 2
    root=$folder/root
    mkdir -p "$folder/state/lists/partial" "$folder/cache/archives/partial" "$root"
    # The mirror of a release in the making may be old.
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg check-valid-until=no] http://deb.debian.org/debian $suite main" \
        >"$folder/sources.list"
    # Without a status file apt takes nothing for installed, so that the programs' own libraries come, too.
    apt() {
        apt-get -q -q -o Acquire::Retries=3 -o Dir::Etc::sourcelist="$folder/sources.list" -o Dir::Etc::sourceparts=/dev/null \
            -o Dir::State="$folder/state" -o Dir::Cache="$folder/cache" -o Dir::State::status=/dev/null \
            -o Debug::NoLocking=1 "$@" >&2
    }
    apt update
    apt install -y --no-install-recommends --download-only "$@"
    for package in "$folder"/cache/archives/*.deb; do
        dpkg-deb -x "$package" "$root"
    done
    rm -r "$folder/state" "$folder/cache"
    loader=$(find "$root/usr" -name 'ld-linux*' | head -n 1)
    libraries=$(dirname "$(find "$root/usr" -name libc.so.6 | head -n 1)")
}

# program FILE COMMAND: a script that starts the command, and only that, with the newer C library.
program() {
    printf '#!/bin/sh\nexec %s --library-path %s %s "$@"\n' "$loader" "$libraries" "$2" >"$1.new"
    chmod 755 "$1.new"
    mv "$1.new" "$1"
}
