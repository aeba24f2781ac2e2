# shellcheck shell=sh
# Unpacks binaries from another Debian release without installing them. Requires apt, but not root.

# shellcheck disable=SC2034 # read by the scripts that source this file
cache=${RUNBOOK_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/runbook}

# unpack SUITE DIRECTORY PACKAGE...: extracts the packages and all their dependencies into the directory, and sets $root.
unpack() {
    suite=$1 directory=$2
    shift 2
    root=$directory/root
    mkdir -p "$directory/state/lists/partial" "$directory/cache/archives/partial" "$root"
    # Skip the expiry check, because the mirror of an unreleased suite may be out of date.
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg check-valid-until=no] http://deb.debian.org/debian $suite main" \
        >"$directory/sources.list"
    # Without a status file, apt treats no package as installed and also downloads the libraries that the binaries need.
    apt() {
        apt-get -q -q -o Acquire::Retries=3 -o Dir::Etc::sourcelist="$directory/sources.list" -o Dir::Etc::sourceparts=/dev/null \
            -o Dir::State="$directory/state" -o Dir::Cache="$directory/cache" -o Dir::State::status=/dev/null \
            -o Debug::NoLocking=1 "$@" >&2
    }
    apt update
    apt install -y --no-install-recommends --download-only "$@"
    for package in "$directory"/cache/archives/*.deb; do
        dpkg-deb -x "$package" "$root"
    done
    rm -r "$directory/state" "$directory/cache"
    loader=$(find "$root" -type f -name 'ld-linux*' | head -n 1)
    libraries=$(dirname "$(find "$root" -name libc.so.6 | head -n 1)")
}

# write_wrapper FILE COMMAND: writes a script that runs the command with the unpacked C library. Child processes are not
# affected.
write_wrapper() {
    printf '#!/bin/sh\nexec %s --library-path %s %s "$@"\n' "$loader" "$libraries" "$2" >"$1.new"
    chmod 755 "$1.new"
    mv "$1.new" "$1"
}
