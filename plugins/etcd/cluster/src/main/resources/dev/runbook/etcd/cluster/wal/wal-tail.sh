# Shows whether the part of a WAL segment that the controller has already read is unchanged. See RemoteWalTail.java.

rb_print_prefix_sha256() { # path bytes
    head -c "$2" -- "$1" | sha256sum
}
