# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Mounts, remounts and unmounts a file system. MountStep.java edits fstab afterwards, so that options which the kernel
# rejects never reach that file.
# Globals: system_current system_options system_source system_target system_type

# Sets system_target to the mount point without links. mount(8) takes a name, so no other user may control that name.
system_mount_find_target() {
    system_target=/
    [ "$system_opt_name" != / ] || return 0
    if rb_enter_target "$system_opt_name"; then system_target=$rb_path; else system_target=$rb_path$rb_unwalked; fi
    if rb_is_replaceable "$rb_path" || { rb_is_shared_directory . && ! rb_is_trusted_user "$(rb_print_leaf_owner)"; }; then
        rb_refuse "another user could replace the mount point $system_target. Use a path whose parent directories only root can change"
    fi
    cd /
}

# Prints "source type options" for each mount at the target, with the escapes of proc_pid_mountinfo(5). If an earlier mount
# shows the same directory, the type is "bind", and the source is the path in that mount.
system_mount_read() {
    system_mount_find_target
    TARGET=$(printf '%s\n' "$system_target" | sed 's/\\/\\134/g; s/ /\\040/g') awk '
        { device[NR] = $3; root[NR] = $4 == "/" ? "" : $4; target[NR] = $5 == "/" ? "" : $5 }
        $5 == ENVIRON["TARGET"] {
            for (i = 1; i < NR; i++) {
                if ($(NF - 2) == "btrfs" || device[i] != $3 || index(root[NR] "/", root[i] "/") != 1) continue
                source = target[i] substr(root[NR], length(root[i]) + 1)
                print source == "" ? "/" : source, "bind", $6
                next
            }
            print $(NF - 1), $(NF - 2) ($4 == "/" ? "" : ":" $4), $6 substr($NF, 3)
        }' /proc/self/mountinfo
}

# Sets system_source, system_type and system_options from the topmost mount.
system_mount_parse() { # state
    read -r system_source system_type system_options <<END
$(printf '%s\n' "$1" | tail -n 1)
END
    system_source=$(printf %b "$(printf '%s\n' "$system_source" | sed 's/\\/\\0/g')")
}

system_mount_require_no_data_in_memory() { # advice
    case $system_type in tmpfs | ramfs) ;; *) return 0 ;; esac
    [ -z "$(find "$system_target" -mindepth 1 -print -quit)" ] ||
        rb_refuse "unmounting $system_target would lose files that exist only in memory. Move or delete those files, $1"
}

# Refuses to mount or unmount above data that is in use. The kernel lets a mount hide open files, and an etcd in a container
# does not keep the mount of the host busy. That etcd would continue, and find other data or none at its next start.
system_mount_require_no_live_data() {
    local text item file
    # Binding a directory to itself hides nothing.
    [ "${system_opt_src-}" != "$system_target" ] || return 0
    case $(readlink -m -- "$rb_root")/ in "$system_target"/*)
        rb_refuse "$rb_root has the records for a rollback, and would be hidden. Change only fstab, and reboot after the run"
        ;;
    esac
    # Processes end during the search.
    text=$(set +f && find /proc/[0-9]*/fd -lname '*/member/wal/*.wal' -printf '%p %l\n' 2>/dev/null) || :
    while read -r item file; do
        case $(readlink -e -- "$file" || :) in "$system_target"/*)
            # In a container, the same path may name another file.
            [ "$(stat -L -c %d:%i -- "$item" 2>/dev/null)" != "$(stat -c %d:%i -- "$file")" ] ||
                rb_refuse "a running etcd would lose its data in ${file%/member/wal/*}. Stop etcd first"
            ;;
        esac
    done <<END
$text
END
}

system_mount_write() { # state
    local current
    system_mount_find_target
    current=$(system_mount_read) || return 1
    system_mount_parse "${1:-$current}"
    if [ -z "$1" ] || [ -z "$current" ]; then system_mount_require_no_live_data; fi
    if [ -z "$1" ]; then
        system_mount_require_no_data_in_memory 'and then continue'
        system_call umount -- "$system_target"
        return
    fi
    # The kernel does not list the options that have their default value.
    system_options=exec,suid,dev,$system_options
    [ "$system_type" != bind ] || system_options=bind,$system_options
    if [ -n "$current" ]; then
        system_call mount -o "remount,$system_options" -- "$system_source" "$system_target"
    elif [ "$system_opt_state" = mounted ] || [ "$system_opt_state" = ephemeral ]; then
        system_mount_as_requested ''
    else
        system_call mount -t "$system_type" -o "$system_options" -- "$system_source" "$system_target"
    fi
}

system_mount_as_requested() { # option-prefix
    system_call mount -t "$system_opt_fstype" -o "$1$system_opt_opts" -- "$system_opt_src" "$system_target"
}

system_mount_is_in_fstab() {
    [ -f "$system_opt_fstab" ] && ENTRY=$system_opt_entry awk -v state="$system_opt_state" '
        BEGIN { split(ENVIRON["ENTRY"], wanted, " ") }
        $1 ~ /^#/ || $2 != wanted[2] { next }
        state == "absent" || ($1 == wanted[1] && $3 == wanted[3] && $4 == wanted[4]) { found = 1 }
        END { exit !found }' "$system_opt_fstab"
}

# A remount succeeds whatever the source is, and the host would then mount something else at its next boot.
system_mount_require_same_source() {
    local source
    case $system_opt_src in *=*) source=$(findfs "$system_opt_src" || :) ;; *) source=$system_opt_src ;; esac
    case ,$system_opt_opts, in
        *,bind,* | *,rbind,*) [ "$(stat -L -c %d:%i -- "$source")" = "$(stat -c %d:%i -- "$system_target")" ] ;;
        *) if [ -b "$source" ]; then
            [ "$(mountpoint -x -- "$source")" = "$(mountpoint -d -- "$system_target")" ] ||
                [ "$(readlink -f -- "$source")" = "$(readlink -f -- "$system_source")" ]
        else
            case $system_source in
                /dev/loop*) [ -f "$source" ] ;;
                *:/* | //*) [ "${source%/}" = "${system_source%/}" ] ;;
                *) findmnt -n -o FSTYPE -M "$system_target" | grep -qF -e "$system_opt_fstype" && [ ! -b "$system_source" ] ;;
            esac
        fi ;;
    esac || rb_refuse "$system_source is already mounted on $system_target. Unmount it in an earlier step"
}

# The table of mounts lacks the file of a loop device, the program behind FUSE, and passwords.
system_mount_require_reversible() {
    [ "$(printf '%s\n' "$system_current" | wc -l)" = 1 ] ||
        rb_refuse "several file systems are mounted on $system_target. Unmount them with a \`command\` step"
    [ -z "${system_opt_irreversible-}" ] || return 0
    system_mount_require_no_data_in_memory "or set \`irreversible: true\`"
    case "$system_type $system_source" in
        'bind '* | 'tmpfs '* | 'ramfs '* | 'nfs '* | 'nfs4 '*) return 0 ;;
        fuse* | *:* | *' /dev/loop'*) ;;
        *' /dev/'*) return 0 ;;
    esac
    rb_refuse "a rollback could not mount $system_source again. Set \`irreversible: true\`"
}

system_mount_plan() {
    system_mount_find_target
    system_current=$(system_mount_read)
    system_mount_parse "$system_current"
    case $system_opt_state/$system_current in
        absent/ | unmounted/) ;;
        absent/* | unmounted/*)
            # As in Ansible, `absent` leaves a mount that has no entry.
            [ "$system_opt_state" = unmounted ] || system_mount_is_in_fstab || return 0
            system_mount_require_reversible
            system_mount_require_no_live_data
            printf '%s\n' "unmount $system_source"
            ;;
        remounted/) rb_refuse "nothing is mounted on $system_target. Use \`state: mounted\`" ;;
        remounted/*) printf '%s\n' "remount $system_source" ;;
        mounted/ | ephemeral/)
            system_mount_require_no_live_data
            printf '%s\n' "mount $system_opt_src"
            if [ "$system_opt_src" != "$system_target" ] && [ -d "$system_target" ]; then
                find "$system_target" -maxdepth 0 ! -empty -printf 'the mount hides the files that are now in %p\n'
            fi
            ;;
        *)
            system_mount_require_same_source
            if [ "$system_opt_state" = ephemeral ] || ! system_mount_is_in_fstab; then printf '%s\n' "remount $system_source"; fi
            ;;
    esac
}

system_mount_apply() {
    local options
    system_begin_change ''
    system_mount_find_target
    case $system_opt_state/$system_differences in
        remounted/*)
            if [ "$system_opt_opts" = defaults ]; then options=remount; else options=remount,$system_opt_opts; fi
            system_change_setting system_call mount -T "$system_opt_fstab" -o "$options" --target "$system_target"
            ;;
        absent/?* | unmounted/?*) system_change_setting system_call umount -- "$system_target" ;;
        "$system_opt_state"/remount*) system_change_setting system_mount_as_requested remount, ;;
        */?*)
            system_change_setting system_mount_as_requested ''
            # With the option nofail, mount succeeds without the device.
            [ -s "$system_snapshot/setting-after" ] || rb_fail "$system_opt_src was not mounted. Check that it exists"
            ;;
        *) system_record_setting after ;;
    esac
}

system_mount_undo() {
    system_restore_setting
}
