# shellcheck shell=sh disable=SC2034,SC2154
# The commands that read a snapshot file.
prerequisites="space=4*$size"

set_up() {
    database=$("$top/fleet/database" "$size")
    etcd=$("$top/fleet/etcd" trixie)
    cd "$work" || exit
    export RUNBOOK_CACHE="$work/cache"
    ln -s "$database" backup.db
    # Read the file, so that the first row does not pay for the disk.
    cat backup.db >/dev/null
}

# Removes the index of the snapshot, which an earlier row may have left.
without_cache() { # command...
    rm -rf "$RUNBOOK_CACHE"
    "$@"
}

declare_rows() {
    row 'snapshot status' "$size" versus etcdutl "$etcd/etcdutl snapshot status backup.db" snapshot status backup.db
    row 'snapshot ls' "$size" without_cache measure snapshot ls backup.db
    row 'snapshot get' "$size" without_cache measure snapshot get backup.db configmap/team000/shop-00000000
    row 'snapshot diff' "$size" without_cache measure snapshot diff backup.db backup.db
    row 'snapshot export' "$size" without_cache measure snapshot export backup.db -o keys.jsonl
    row 'snapshot extract' "$size" without_cache measure snapshot extract backup.db -n team000 -o team000
    row 'inventory discover --from' "$size" measure inventory discover --from backup.db
    row 'plan --simulate, restore' "$size" without_cache measure plan restore -i simulated -e snapshot=backup.db -e allow=snapshot-member-mismatch
}
