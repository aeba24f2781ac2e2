# The queries of the steps that download, extract or transfer files.

# Prints the digest and the SHA-256 of a file, or nothing if there is no such file.
system_print_digests() { # path name-in-directory algorithm
    [ ! -d "$1" ] || set -- "$1/$2" "$2" "$3"
    [ -f "$1" ] || return 0
    system_sha256=$(sha256sum <"$1")
    system_digest=$system_sha256
    [ "$3" = sha256 ] || system_digest=$("$3sum" <"$1")
    printf '%s %s' "${system_digest%% *}" "${system_sha256%% *}"
}

# The size is limited, because the URL may lead to the download itself by mistake.
system_print_checksum_list() { # argument-of-env...
    command -v curl >/dev/null || rb_refuse "curl is not installed on this host"
    timeout 90 env "$@" --max-filesize 1000000 </dev/null
}

system_print_extracted_archive() { # destination receipt-name
    rb_print_extracted_archive "$1" "$2"
}
