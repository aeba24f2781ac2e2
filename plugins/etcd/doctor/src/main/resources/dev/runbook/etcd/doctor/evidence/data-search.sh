# Searches a host for etcd data that no process uses (DataSearch.java).

# Prints "root PATH" before each directory is searched, "found PATH" for each database, and "done"
# if the time was sufficient. The places near the data directory come first, and then all local disks.
# The first line is "created TIME", with the birth time of the member's own data, or 0 if that time is unknown.
doctor_search_data() {
    local data_directory="$1" seconds="$2" depth="$3" owner
    owner=$(stat -L -c %u -- "$data_directory" 2>/dev/null) || owner=0
    echo "created $(stat -L -c %W -- "$data_directory/member" 2>/dev/null || echo 0)"
    # Any user could plant data in /tmp, so only the files of root and of the member's user count. etcd locks its database.
    # shellcheck disable=SC2016 # the inner shell expands the variables
    {
        printf '%s\n' "$data_directory" "$(dirname -- "$data_directory")" /var/lib /srv /mnt
        awk '$3 ~ /^(ext[234]|xfs|btrfs|zfs|f2fs)$/ && $2 !~ /^\/(run|var\/lib\/(kubelet|docker|containerd|containers))\// {
            gsub(/\\040/, " ", $2); print $2 }' /proc/self/mounts
        printf '%s\n' /tmp /
    } | awk '!seen[$0]++' | timeout -s KILL "$seconds" sh -c '
        while IFS= read -r root; do
            [ -d "$root" ] || continue
            printf "root %s\n" "$root"
            find -H "$root" -xdev -maxdepth "$2" \( -name "*.runbook-*" -o -name "*
*" -o -path /usr/lib -o -path /usr/share -o -path /usr/src -o -path /var/cache -o -path /var/log \
                -o -path /var/lib/kubelet -o -path /var/lib/docker -o -path /var/lib/containerd \
                -o -path /var/lib/containers -o -path /var/lib/runbook \) -prune \
                -o -path "*/snap/db" -type f \( -user 0 -o -user "$1" \) \
                -exec flock -n -s {} printf "found %s\n" {} \; </dev/null
        done
        echo done' sh "$owner" "$((depth + 3))" 2>/dev/null || :
}
