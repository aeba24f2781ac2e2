# The queries of the steps that download, extract or transfer files.
# Globals: system_key

# Prints the digest and the SHA-256 of a file, or nothing if there is no such file.
system_print_digests() { # path name-in-directory algorithm
    local path="$1" name="$2" algorithm="$3" sha256 digest
    [ ! -d "$path" ] || path=$path/$name
    [ -f "$path" ] || return 0
    sha256=$(sha256sum <"$path")
    digest=$sha256
    [ "$algorithm" = sha256 ] || digest=$("${algorithm}sum" <"$path")
    printf '%s %s' "${digest%% *}" "${sha256%% *}"
}

# The size is limited, because the URL may lead to the download itself by mistake.
system_print_checksum_list() { # argument-of-env...
    command -v curl >/dev/null || rb_refuse "curl is not installed on this host"
    timeout 90 env "$@" --max-filesize 1000000 </dev/null
}

system_print_extracted_archive() { # destination receipt-name
    rb_print_extracted_archive "$1" "$2"
}

system_describe_repository_key() { # [variable=value]... curl argument...
    local format
    system_key=$(mktemp)
    trap 'rm -f -- "$system_key"' EXIT
    env "$@" --max-time 20 --max-filesize 16777216 >"$system_key" || return
    if grep -q 'BEGIN PGP PUBLIC KEY BLOCK' "$system_key"; then format=armored; else format=binary; fi
    printf '%s %s' "$(sha256sum <"$system_key" | cut -c -64)" "$format"
}
