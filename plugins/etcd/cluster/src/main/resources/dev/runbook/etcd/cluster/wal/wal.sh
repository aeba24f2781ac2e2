# Inspects the WAL files of the host's etcd processes.

# Errors are ignored, because processes exit and close files while they are listed.
rb_list_open_wal_files() {
    grep -lsx etcd /proc/[0-9]*/comm | while read -r rb_name_file; do
        find "${rb_name_file%/comm}/fd" -type l -exec readlink {} + 2>/dev/null || :
    done | grep -E '[.]wal( [(]deleted[)])?$' || :
}
