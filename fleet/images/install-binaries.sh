# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables
# Installs the binaries of one version of a product into the cache. Does not need root.
# Uses conda-forge if micromamba is installed. Otherwise, downloads the official binaries and verifies their checksums.
# Exits with status 3 if neither source is available, and with status 1 on other errors, such as a wrong checksum. The last line
# on stderr gives the reason.

fail() { # reason [status]
    echo "$product $version is not available: $1" >&2
    exit "${2:-1}"
}

is_complete() { # directory
    for binary in $binaries; do
        [ -x "$1/bin/$binary" ] || return 1
    done
}

# Each install function writes the binaries to $partial. On failure, it sets $problem to the reason and returns non-zero.
install_from_conda_forge() { # package...
    problem="micromamba is not installed"
    command -v micromamba >/dev/null || return 1
    echo "installing $product $version from conda-forge into $target" >&2
    output=$(micromamba create -q -y -p "$partial" --override-channels -c conda-forge "$@" 2>&1) && is_complete "$partial" && return
    problem="micromamba failed ($(printf '%s\n' "$output" | tail -n 1))"
    return 1
}

install_from_downloads() {
    problem="there is no other source"
    [ -n "$downloads" ] || return 1
    # shellcheck disable=SC2034 # read by download_binary
    case $(uname -m) in
    x86_64) architecture=amd64 ;;
    aarch64) architecture=arm64 ;;
    *) architecture=$(uname -m) ;;
    esac
    echo "downloading $product $version from $downloads into $target" >&2
    rm -rf "$partial"
    mkdir -p "$partial/bin"
    for binary in $binaries; do
        download_binary "$binary" || return 1
    done
    rm "$partial/checksum"
}

download() { # url file
    output=$(curl -fsSL --connect-timeout 10 --speed-limit 1000 --speed-time 30 -o "$2" "$1" 2>&1) && return
    problem="cannot download $1 ($(printf '%s\n' "$output" | head -n 1))"
    return 1
}

download_verified() { # url binary sha256
    download "$1" "$partial/bin/$2" || return 1
    [ "$(sha256sum <"$partial/bin/$2" | cut -c1-64)" = "$3" ] || fail "$1 does not match its SHA-256 checksum"
    chmod 0755 "$partial/bin/$2"
}

# install_binaries CACHE-ENTRY CONDA-PACKAGE...: prints the directory of the binaries, and installs them first if needed.
# Reads $product, $version, $downloads and $binaries. Sets $architecture and $partial for the caller's function
# "download_binary NAME", which downloads the checksum to $partial/checksum and then calls download_verified.
install_binaries() {
    cache=${RUNBOOK_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/runbook}
    target=$cache/$1
    shift
    mkdir -p "$cache"
    exec 8>"$target.lock"
    flock -w 900 8 || fail "another installation has held $target.lock for 15 minutes"
    if ! is_complete "$target"; then
        partial=$target.partial
        trap 'rm -rf "$partial"' EXIT
        rm -rf "$partial" "$target"
        if ! install_from_conda_forge "$@"; then
            conda_problem=$problem
            install_from_downloads || fail "$conda_problem, and $problem" 3
        fi
        mv "$partial" "$target"
    fi
    echo "$target/bin"
}
