# Stages a new file in the holding directory, and installs it with one rename while retaining the original.
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.

# Fails in a directory with the append-only attribute, from which not even root could remove a new name again.
# Reads: rb_parent, rb_path
# Sets: nothing
rb_require_removable_names() {
    rb_has_command lsattr || return 0
    rb_text=$(lsattr -d . 2>/dev/null) || return 0
    case ${rb_text%% *} in *a*)
        rb_fail "$rb_parent is append-only, so a rollback could not remove $rb_path. Run \`chattr -a $rb_parent\` first"
        ;;
    esac
}

# Creates the empty file "new" in the holding directory. The file starts in the destination directory, so that it
# inherits that directory's group, default ACL and SELinux label. Other users can open it there, so only a file without
# a requested mode may start with the default mode. Sets rb_staged_mode to the mode that the file must still get.
# Reads: rb_held, rb_parent, rb_path, rb_staging_prefix
# Sets: rb_staged_mode
rb_stage_new_file() { # private|default mode
    rb_require_removable_names
    [ -z "$2" ] || set -- private "$2"
    rb_mode=$((0666 & ~0$rb_umask))
    case $1:$2 in default:* | *:[0-7]*) rb_staged_mode=$2 ;; *) rb_staged_mode=$((rb_mode / 64))$((rb_mode / 8 % 8))$((rb_mode % 8))${2:+,$2} ;; esac
    rb_staged=./${rb_staging_prefix##*/}.file
    if [ "$1" = private ]; then
        rb_staged=$(mktemp -- "$rb_staged.XXXXXX")
    else
        (
            umask "$rb_umask"
            set -C
            : >"$rb_staged"
        )
    fi
    rb_rename "$rb_staged" "$rb_held/new"
    # shellcheck disable=SC3067 # -O is in dash, bash and busybox
    if [ -L "$rb_held/new" ] || [ ! -f "$rb_held/new" ] || [ -s "$rb_held/new" ] || [ ! -O "$rb_held/new" ] ||
        { [ "$1" = private ] && ! rb_is_private "$rb_held/new" && rb_is_shared_directory .; }; then
        rb_fail_because_replaced "the temporary file for $rb_path"
    fi
}

# Retains rb_path without removing it. Some file systems have no hard links, and only root may link to the files of
# other users.
# Reads: rb_held, rb_leaf
# Sets: nothing
rb_link_original() {
    ln -P -T -- "$rb_leaf" "$rb_held/original" 2>/dev/null || rb_exists "$rb_held/original" ||
        cp -a -T -- "$rb_leaf" "$rb_held/original"
}

# Moves the staged file or link to the entry with one rename, and retains what it replaces.
# Reads: rb_edited_sum, rb_held, rb_keeps_used_directory, rb_leaf, rb_other, rb_other_parent, rb_parent, rb_path,
#   rb_record, rb_secrecy, rb_work_path
# Sets: nothing
rb_install_staged_path() { # secret|public
    rb_change=created
    if rb_exists "$rb_leaf"; then
        rb_change=replaced
        rb_link_original
    fi
    rb_read_version "$rb_held/new"
    rb_change="$rb_change $rb_version"
    [ "$1 $rb_secrecy" = 'public public' ] || rb_change="$rb_change secret"
    set -- "$rb_held"
    if [ ! -L "$rb_held/new" ] && [ -r "$rb_held/new" ]; then set -- "$@" "$rb_held/new"; fi
    rb_write_path_record "$rb_change" "${rb_work_path:--}" "$@"
    set -- .
    if [ -n "$rb_work_path" ] && rb_exists "$rb_held/original"; then
        ln -P -T -- "$rb_held/original" "$rb_other.before"
        set -- . "$rb_other_parent"
    fi
    rb_require_edited_version "$rb_leaf"
    rb_retain_concurrent_file
    rb_replace_path_with "$rb_held/new" rb_rename
    # A write between the check and the rename has gone to the retained file.
    rb_require_edited_version "$rb_held/original"
    rb_finish_path_change "$rb_version" "$@"
}

# Another program may have saved a file under this name while the record was being synced.
rb_retain_concurrent_file() {
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if [ -L "$rb_leaf" ] || [ ! -f "$rb_leaf" ] || [ "$rb_leaf" -ef "$rb_held/original" ]; then return 0; fi
    [ "$(stat -c %s:%.9Y -- "$rb_leaf")" = "$(stat -c %s:%.9Y -- "$rb_held/original" 2>/dev/null)" ] || rb_retain_foreign_data link
}

# mv refuses to replace a file with a link that leads to it. In a holding directory, that is true of an ordinary link
# such as "conf -> ../conf". ln replaces the file atomically too, but leaves the old name.
# Reads: rb_leaf
# Sets: nothing
rb_replace_path_with() { # source rename-command...
    rb_replacement=$1
    shift
    if [ -L "$rb_replacement" ] && [ -e "$rb_replacement" ] && [ -e "$rb_leaf" ] &&
        [ "$(stat -L -c %d:%i -- "$rb_replacement")" = "$(stat -c %d:%i -- "$rb_leaf")" ]; then
        ln -f -P -T -- "$rb_replacement" "$rb_leaf"
        rm -f -- "$rb_replacement"
    else
        "$@" "$rb_replacement" "$rb_leaf"
    fi
}
