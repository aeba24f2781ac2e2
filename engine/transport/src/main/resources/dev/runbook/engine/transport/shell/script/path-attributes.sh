# Reads, compares, records and changes the mode, the owner and the other attributes of a path.
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_mode rb_new_mode rb_new_owner rb_old_accessed rb_old_gid rb_old_identity rb_old_links rb_old_mode rb_old_modified
#   rb_old_size rb_old_uid rb_sum rb_text

# Reads: nothing
# Sets: rb_old_accessed, rb_old_gid, rb_old_identity, rb_old_links, rb_old_mode, rb_old_modified, rb_old_size,
#   rb_old_uid
rb_read_attributes() { # path
    local path="$1"
    rb_text=$(rb_stat_entry '%a %u %g %s %.9X %.9Y %h %i:%.9W' "$path")
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $rb_text
    rb_old_mode=$1 rb_old_uid=$2 rb_old_gid=$3 rb_old_size=$4 rb_old_accessed=$5 rb_old_modified=$6 rb_old_links=$7
    rb_old_identity=$8
}

# Sets rb_new_owner and rb_new_mode to the arguments of chown and chmod, or to nothing if rb_read_attributes found the
# requested values. Even a chown to the current owner would clear the setuid bit and the capabilities.
# Reads: rb_old_gid, rb_old_mode, rb_old_uid
# Sets: rb_new_mode, rb_new_owner
rb_compare_attributes() { # path mode uid gid
    local compared="$1"
    shift
    rb_new_owner=
    rb_new_mode=
    if [ "${2:-$rb_old_uid}:${3:-$rb_old_gid}" != "$rb_old_uid:$rb_old_gid" ]; then
        rb_new_owner=+${2:-$rb_old_uid}:+${3:-$rb_old_gid}
    fi
    [ -n "$1" ] || return 0
    rb_evaluate_mode "$1" "$rb_old_mode" "$compared"
    # Some file systems refuse every chmod, so an equal mode is set again only if chown clears some of its bits.
    if [ "$((0$rb_mode))" != "$((0$rb_old_mode))" ] || { [ -n "$rb_new_owner" ] && [ $((0$rb_old_mode & 06000)) != 0 ]; }; then
        rb_new_mode=$1
    fi
}

# Several paths must be regular files, and need an octal mode.
# Reads: rb_new_mode, rb_new_owner
# Sets: nothing
rb_apply_attributes() { # pinned-or-private-path...
    if [ -n "$rb_new_owner" ]; then
        if rb_is_link "$1"; then chown -h -- "$rb_new_owner" "$1"; else chown -- "$rb_new_owner" "$@"; fi
    fi
    case $rb_new_mode in *[!0-7]*)
        rb_mode=$(rb_stat_entry %a "$1")
        rb_evaluate_mode "$rb_new_mode" "$rb_mode" "$1"
        rb_new_mode=$rb_mode
        ;;
    esac
    # Without the leading zeros, chmod would keep the setuid and setgid bits of a directory.
    [ -z "$rb_new_mode" ] || chmod -- "00$rb_new_mode" "$@"
}

# Reads: nothing
# Sets: nothing
rb_apply_attributes_to_new_path() { # path mode uid gid
    rb_new_mode=$2
    rb_new_owner=${3:++$3}${4:+:+$4}
    rb_apply_attributes "$1"
}

# Changes the attributes of the pinned entry in place.
# Reads: rb_leaf, rb_parent, rb_path, rb_pinned, rb_record
# Sets: nothing
rb_change_in_place() { # mode uid gid touch|keep [accessed modified]
    local mode="$1" uid="$2" gid="$3"
    if [ -n "$mode" ] || [ "$4" = touch ]; then ! rb_is_link "$rb_pinned" || rb_fail_because_replaced "$rb_path"; fi
    rb_read_attributes "$rb_pinned"
    rb_compare_attributes "$rb_pinned" "$mode" "$uid" "$gid"
    rb_compare_label
    [ -n "$rb_new_owner$rb_new_mode$rb_new_label" ] || [ "$4" = touch ] || rb_exit_already_done
    # Anyone who may write to a file can set its times to the present, but only its owner can set them back.
    [ "$4" = keep ] || [ "$rb_uid" = 0 ] || [ "$rb_uid" = "$rb_old_uid" ] ||
        rb_refuse "$rb_path belongs to user ID $rb_old_uid, and only that user or root could restore its times"
    if [ "$rb_uid" != 0 ] && { [ -n "$rb_new_owner" ] || { [ -n "$rb_new_mode" ] && [ -g "$rb_pinned" ]; }; }; then
        case " $(id -G) " in
            *" $rb_old_gid "*) ;;
            *) rb_refuse "only a member of group $rb_old_gid or root could restore the group and setgid bit of $rb_path" ;;
        esac
    fi
    rb_require_user_can_change "$uid" "$gid" "${5:-now}" "${6:-now}"
    rb_record_attributes "$4" ${rb_new_label:+"$rb_old_label $rb_new_label"}
    rb_set_label "$rb_pinned" "$rb_new_label"
    rb_apply_attributes "$rb_pinned"
    if [ $# = 6 ]; then
        [ "$5" = preserve ] || touch -c -a -d "$5" -- "$rb_pinned"
        [ "$6" = preserve ] || touch -c -m -d "$6" -- "$rb_pinned"
    elif [ "$4" = touch ]; then
        touch -c -- "$rb_pinned"
    fi
    rb_sync_attributes
    rb_read_version "$rb_pinned"
    rb_finish_path_change "$rb_version"
}

# Succeeds if a time of a path needs no change.
# Reads: nothing
# Sets: nothing
rb_has_time() { # path stat-format now|preserve|local-time
    case $3 in preserve) return 0 ;; now) return 1 ;; esac
    [ "$(stat -L -c "$2" -- "$1")" = "$(date -d "$3" +%s).000000000" ]
}

# Writes the record for the pinned entry, after rb_read_attributes and rb_compare_attributes.
# Reads: rb_leaf, rb_new_owner, rb_old_accessed, rb_old_gid, rb_old_identity, rb_old_mode, rb_old_modified, rb_old_size,
#   rb_old_uid, rb_parent, rb_path, rb_pinned, rb_record
# Sets: nothing
rb_record_attributes() { # touch|keep ["old-label new-label"]
    local saved='' details
    details="attributes $rb_old_mode $rb_old_uid $rb_old_gid $1 $rb_old_accessed $rb_old_modified $rb_old_identity${2:+ $2}"
    rb_sum=-
    if [ -f "$rb_pinned" ] && ! rb_is_link "$rb_pinned"; then
        if [ -n "$rb_new_owner" ] && [ "$rb_uid" = 0 ]; then
            # chown clears the capabilities, and cp is the only tool on every host that can save them.
            saved=$rb_record.attributes
            rb_copy_attributes from "$saved" all
            [ $((0$rb_old_mode & 06000)) = 0 ] || chmod ug-s -- "$saved"
        fi
        # The undo must notice other content, above all in a program with privileges. The owner can forge size and time.
        if [ -r "$rb_pinned" ] && { [ $((0$rb_old_mode & 06000)) != 0 ] ||
            { [ -n "$saved" ] && { [ -x "$rb_pinned" ] || [ "$rb_old_size" -le 1048576 ]; }; }; }; then
            rb_compute_sha256 "$rb_pinned"
        fi
    elif [ -n "$rb_new_owner" ] && [ -d "$rb_pinned" ] && ! rb_is_link "$rb_pinned"; then
        if ! rb_has_acl "$rb_pinned"; then
            rb_sum=no-acl
        elif rb_has_command getfacl; then
            rb_sum=acl saved=$rb_record.attributes
            getfacl -cnpE -- "$rb_pinned" >"$saved"
        fi
    fi
    rb_write_path_record "$details" "$rb_sum" ${saved:+"$saved"}
}

# Copies attributes from or to the pinned file. The cp of the Rust coreutils takes the name of a descriptor for a link,
# so it needs another name that cannot be replaced.
# Reads: rb_leaf, rb_parent, rb_path, rb_pinned
# Sets: nothing
rb_copy_attributes() { # from|to file attributes
    if [ -z "$rb_datasync" ] || [ "$rb_pinned" != /proc/self/fd/7 ]; then
        rb_copy_attributes_by_name "$rb_pinned" "$@"
    elif rb_is_shared_directory .; then
        (rb_with_hard_link rb_copy_attributes_by_link "$@" 8<&7)
    else
        rb_copy_attributes_by_name "$rb_leaf" "$@"
    fi
}

rb_copy_attributes_by_link() { # from|to file attributes
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if [ -L "$rb_pinned" ] || [ ! "$rb_pinned" -ef /proc/self/fd/8 ]; then rb_fail_because_replaced "$rb_path"; fi
    rb_copy_attributes_by_name "$rb_pinned" "$@"
}

rb_copy_attributes_by_name() { # name from|to file attributes
    local name="$1" direction="$2" file="$3" attributes="$4"
    if [ "$direction" = from ]; then set -- "$name" "$file"; else set -- "$file" "$name"; fi
    cp -L --attributes-only --preserve="$attributes" ${rb_no_label:+"$rb_no_label"} -T -- "$@"
}

# Reads: nothing
# Sets: nothing
rb_has_acl() { # path
    case $(ls -ldL -- "$1") in ??????????+*) ;; *) return 1 ;; esac
}

# Reads: rb_pinned
# Sets: nothing
rb_sync_attributes() {
    if ! rb_is_link "$rb_pinned" && { [ -f "$rb_pinned" ] || [ -d "$rb_pinned" ]; } && [ -r "$rb_pinned" ]; then
        sync "$rb_pinned"
    elif [ -r . ]; then
        # The entry cannot be opened, and a sync of its directory would not include its attributes.
        command sync -f .
    fi
}

# Reads: rb_is_tree_member, rb_record
# Sets: nothing
rb_change_target_in_place() { # path mode uid gid touch|keep [accessed modified]
    rb_require_target "$1"
    shift
    rb_with_pinned_entry rb_change_in_place "$@"
}
