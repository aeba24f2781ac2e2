# Finds what a reboot of the host would break (BootCollector.java). Changes nothing.
# Globals: doctor_visited

# Prints one line "FINDING SUBJECT" for each fault.
doctor_check_boot() { # units directories file...
    local units="$1" directories="$2" unit directory
    shift 2
    for unit in $units; do
        doctor_visited=
        if ! doctor_starts_at_boot "$unit" && timeout 10 systemctl is-active --quiet -- "$unit"; then
            echo "UNIT_NOT_STARTED $unit"
        fi
    done
    printf '%s\n' "$directories" | while IFS= read -r directory; do
        [ ! -d "$directory" ] || doctor_check_mount "$directory"
    done
    # A link is resolved, so that a file below /run is recognized.
    [ $# = 0 ] || realpath -z -- "$@" 2>/dev/null | xargs -0 -r stat -f -c '%T %n' -- 2>/dev/null |
        sed -n -E 's/^(tmpfs|ramfs) /FILE_IN_MEMORY /p'
    case $units in *kubelet*) doctor_print_boot_swap ;; esac
}

# Follows the units that start a unit, up to a link in a target of every boot. The state "enabled" would not tell: it
# also holds for a mere alias, and a disabled unit starts if another one wants it. If systemd does not answer, the
# function succeeds, because nothing is known.
doctor_starts_at_boot() { # unit
    local unit="$1" properties name
    case $doctor_visited in *" $unit "*) return 1 ;; esac
    doctor_visited="$doctor_visited $unit "
    case $unit in
        multi-user.target | graphical.target | default.target | basic.target | sysinit.target | sockets.target | \
            timers.target | paths.target | local-fs.target) return 1 ;;
    esac
    ! doctor_is_wanted_by_boot_target "$unit" || return 0
    properties=$(timeout 10 systemctl show -p Names,WantedBy,RequiredBy,BoundBy,UpheldBy,TriggeredBy -- "$unit") || return 0
    for name in $(printf '%s\n' "$properties" | sed 's/^[A-Za-z]*=//'); do
        if doctor_starts_at_boot "$name"; then return 0; fi
    done
    return 1
}

# Looks at the disk, because systemd also remembers links in /run, and links that were removed without a reload.
doctor_is_wanted_by_boot_target() { # unit
    local root target path
    for target in multi-user graphical default basic sysinit sockets timers paths local-fs; do
        for root in /etc/systemd/system /usr/lib/systemd/system /lib/systemd/system /usr/local/lib/systemd/system \
            /run/systemd/generator /run/systemd/generator.early /run/systemd/generator.late; do
            path=$root/$target.target
            if [ -L "$path.wants/$1" ] || [ -L "$path.requires/$1" ] || [ -L "$path.upholds/$1" ]; then return 0; fi
            # A system extension, as on Flatcar, starts its units from a drop-in.
            [ -d "$path.d" ] || continue
            if grep -RhsE '^ *(Wants|Requires|Upholds|BindsTo) *=' "$path.d" | tr '= \t' '[\n*]' | grep -qxF -- "$1"; then
                return 0
            fi
        done
    done
    return 1
}

# Reports the file system of a directory if somebody has mounted it after the boot, and nothing will mount it again.
doctor_check_mount() { # directory
    local target unit properties mounted booted
    target=$(findmnt -n -f -o TARGET -T "$1") || return 0
    [ "$target" != / ] || return 0
    case $(stat -f -c %T -- "$1") in tmpfs | ramfs | zfs) return 0 ;; esac
    if properties=$(findmnt -n --fstab -o OPTIONS --mountpoint "$target" 2>/dev/null); then
        case ,$properties, in *,x-systemd.automount,*) return 0 ;; *,noauto,*) ;; *) return 0 ;; esac
    fi
    unit=$(systemd-escape --path --suffix=mount -- "$target") || return 0
    properties=$(timeout 10 systemctl show -p FragmentPath,ActiveEnterTimestampMonotonic -- "$unit") || return 0
    doctor_visited=
    case $properties in *FragmentPath=/*) ! doctor_starts_at_boot "$unit" || return 0 ;; esac
    mounted=$(printf '%s\n' "$properties" | sed -n 's/^ActiveEnterTimestampMonotonic=//p')
    booted=$(timeout 10 systemctl show --value -p ActiveEnterTimestampMonotonic multi-user.target) || return 0
    if [ "${booted:-0}" != 0 ] && [ "${mounted:-0}" -gt "$booted" ]; then echo "DISK_NOT_MOUNTED $target"; fi
}

doctor_print_boot_swap() {
    local source unit
    [ "$(readlink /etc/systemd/system/swap.target)" != /dev/null ] || return 0
    # Many hosts keep the entry, and turn swap off again from a unit or a cron job.
    ! grep -rqs '^[^#]*swapoff' /etc/systemd/system /usr/lib/systemd/system/kubelet.service.d /etc/rc.local \
        /etc/rc.d/rc.local /etc/crontab /etc/cron.d /var/spool/cron || return 0
    awk '$1 !~ /^#/ && $3 == "swap" && $4 !~ /(^|,)noauto(,|$)/ { print $1 }' /etc/fstab 2>/dev/null | while read -r source; do
        case $source in
            UUID=*) source=/dev/disk/by-uuid/${source#*=} ;;
            LABEL=*) source=/dev/disk/by-label/${source#*=} ;;
            PARTUUID=*) source=/dev/disk/by-partuuid/${source#*=} ;;
        esac
        [ -e "$source" ] || continue
        unit=$(systemd-escape --path --suffix=swap -- "$source") || continue
        [ "$(readlink "/etc/systemd/system/$unit")" = /dev/null ] || echo "SWAP_ENABLED $source"
    done
}
