# shellcheck shell=sh disable=SC2154,SC2034 # variables are shared with the engine
# Writes the backups of BackupStep.java. A backup has an ordinary path record, so it is undone like any new file.
# Globals: rb_record system_directory system_write

# Prints the usual directories, and those that the configuration or the flags of a kubelet name, also without links.
system_list_static_pod_directories() {
    local flags file path
    set +f
    flags=$(grep -lsx kubelet /proc/[0-9]*/comm | while read -r file; do
        tr '\000' '\n' <"${file%comm}cmdline" | sed -E '/^--(config|pod-manifest-path)$/ { N; s/\n/=/; }'
    done 2>/dev/null)
    {
        printf '%s\n' /etc/kubernetes/manifests /var/lib/rancher/k3s/agent/pod-manifests /var/lib/rancher/rke2/agent/pod-manifests
        printf '%s\n' "$flags" | sed -n 's/^--pod-manifest-path=//p'
        printf '%s\n' "$flags" --config=/var/lib/kubelet/config.yaml --config=/etc/kubernetes/kubelet-config.yaml |
            sed -n 's/^--config=//p' | while IFS= read -r file; do
            sed -nE 's,.*staticPodPath"?: *["'\'']?(/[^"'\'' ]*).*,\1,p' "$file" 2>/dev/null || :
        done
    } | while IFS= read -r path; do
        printf '%s\n' "${path%/}"
        realpath -q -m -- "$path" || :
    done
}

# Succeeds if the newest earlier path record of the step has replaced the file. Sets system_write to that record.
system_find_replacement() {
    local record="$1" file="$2" index
    index=${record##*.}
    while index=$((index - 1)) && [ "$index" != 0 ]; do
        system_write=$rb_run/path-${record%.*}.$index
        [ -e "$system_write" ] || continue
        # shellcheck disable=SC3013,SC2030 # -ef is in dash, bash and busybox
        (rb_record=$system_write && rb_read_path_record && [ "${rb_details%% *}" = replaced ] && [ "$rb_path" -ef "$file" ])
        return
    done
    return 1
}

system_write_backup() { # record path name-in-directory suffix directory
    local record="$1" original="$2" destination="$2" name="$3" suffix="$4" path
    rb_begin_path_change "$record"
    if [ -d "$destination" ] && [ -n "$name" ]; then original=$destination/$name; fi
    system_find_replacement "$record" "$original" || rb_exit_already_done
    system_directory=${5:-${original%/*}}
    # The plan cannot know a kubelet that an earlier step has configured.
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if system_list_static_pod_directories | (while IFS= read -r path; do [ ! "$path" -ef "$system_directory" ] || exit 0; done; exit 1); then
        system_directory=${system_directory%/*}
        rb_note "The backup of $original is in ${system_directory:-/}, because the kubelet could run it in place of the manifest."
    fi
    rb_require_parent "$system_directory/${original##*/}$suffix"
    rb_require_removable_names
    rb_create_holding
    (
        exec 8<"$rb_held/."
        rb_record=$system_write
        rb_find_holding
        cp -a -T -- "$rb_held/original$rb_slot" /proc/self/fd/8/new
    )
    # The directory of the original may be what has kept other users from reading the file.
    [ "$system_directory" = "${original%/*}" ] || [ -L "$rb_held/new" ] || chmod go-rwx -- "$rb_held/new"
    rb_install_staged_path public
}
