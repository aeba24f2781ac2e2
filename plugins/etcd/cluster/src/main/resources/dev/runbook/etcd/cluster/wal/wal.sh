# Inspects the WAL files of the host's etcd processes.

# Errors are ignored, because processes exit and close files while they are listed.
rb_list_open_wal_files() {
    local name_file
    grep -lsx etcd /proc/[0-9]*/comm | while read -r name_file; do
        find "${name_file%/comm}/fd" -type l -exec readlink {} + 2>/dev/null || :
    done | grep -E '[.]wal( [(]deleted[)])?$' || :
}
