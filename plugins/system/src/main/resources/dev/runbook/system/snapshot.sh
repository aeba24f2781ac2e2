# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Finds out what a program has changed by listing paths before and after it runs, and reverts those changes.
#
# A snapshot is a directory. Its scope has lines "class depth root", and the first line that covers a path applies:
# - content: files are copied, so any change can be reverted
# - alternatives: like content, but only for links into /etc/alternatives
# - names: new paths are moved away, and directories, owners and modes are restored
# - attributes: only owners and modes are restored, because other programs create paths here all the time

# Prints the fields path, class, type, mode, user, group, inode and change time of each path, separated by tabs.
system_list_scope() { # snapshot
    while read -r system_class system_depth system_root; do
        [ -e "$system_root" ] || [ -L "$system_root" ] || continue
        set -- -true
        if [ "$system_class" = alternatives ]; then
            system_class=content
            set -- -lname '/etc/alternatives/*'
        fi
        # The history of the package managers, and of etckeeper, must also show the rollback.
        find "$system_root" -maxdepth "$system_depth" -xdev -ignore_readdir_race -regextype posix-extended \
            \( -name '*[[:cntrl:]]*' -o -name '.runbook-*' -o -path "${rb_run%/runs/*}" -o -path /etc/.git -o -path /etc/.pwd.lock \
            -o -regex '/var/(lib|log|cache)/(apt|rpm|ldconfig|(lib)?dnf[^/]*|(dpkg|hawkey|alternatives)\.log)' \) -prune \
            -o "$@" -printf "%p\t$system_class\t%y\t%m\t%U\t%G\t%i\t%C@\n" ||
            # Even root cannot inspect the FUSE mount of another user.
            [ "$system_class" != content ]
    done <"$1/scope"
}

system_copy_paths() { # directory cp-option...; reads absolute paths, which are taken as relative to the working directory
    mkdir -p -- "$1"
    sed 's,^,.,' | xargs -r -d '\n' cp -a --remove-destination --parents -t "$@" --
}

# A repeated attempt keeps the first snapshot.
system_begin_snapshot() { # snapshot scope
    mkdir -p -- "$1"
    echo $(($(date +%s) + 3 * system_opt_timeout)) >"$1/deadline"
    [ ! -e "$1/before" ] || return 0
    printf '%s\n' "$2" >"$1/scope"
    system_list_process_owners >"$1/processes"
    system_list_scope "$1" >"$1/before.part"
    awk -F '\t' '$2 == "content" && $3 != "d" && !seen[$1]++ { print $1 }' "$1/before.part" | (cd / && system_copy_paths "$1/all")
    command sync -f "$1"
    system_commit_file "$1/before"
}

# Writes the file "changes", and drops the copies of unchanged files. After a power failure, this may happen much later,
# so paths that changed after the deadline of the action are left out.
system_finish_snapshot() { # snapshot
    [ ! -e "$1/changes" ] || return 0
    system_list_scope "$1" >"$1/after"
    awk -F '\t' -v deadline="$(cat "$1/deadline")" '
        seen[FILENAME, $1]++ { next }
        FILENAME == ARGV[1] { before[$1] = $0; next }
        !($1 in before) { if ($2 != "attributes" && $8 <= deadline) print $0 "\tcreated"; next }
        {
            split(before[$1], old, "\t")
            differs = $3 != old[3] || $4 != old[4] || $5 != old[5] || $6 != old[6]
            if ($2 == "content" && $3 != "d") differs = $0 != before[$1]
            if (differs && $8 <= deadline) print before[$1] "\tchanged"
            delete before[$1]
        }
        END {
            for (path in before) {
                split(before[path], old, "\t")
                if (old[2] == "content" || (old[2] == "names" && old[3] == "d")) print before[path] "\tchanged"
            }
        }' "$1/before" "$1/after" >"$1/changes.part"
    sort -o "$1/changes.part" "$1/changes.part"
    awk -F '\t' '$2 == "content" && $3 != "d" && $9 == "changed" { print $1 }' "$1/changes.part" >"$1/copied"
    (cd "$1/all" && system_copy_paths "$1/old" -l) <"$1/copied"
    grep -xE '/etc/(passwd|group|g?shadow|sub[ug]id)' "$1/copied" | (cd / && system_copy_paths "$1/new")
    command sync -f "$1"
    system_commit_file "$1/changes"
    rm -rf -- "$1/all" "$1/after"
}

system_revert_snapshot() { # snapshot [snapshot-whose-paths-are-skipped]
    awk -F '\t' 'FILENAME == ARGV[1] { skipped[$1]; next } !($1 in skipped)' "${2:-/dev/null}${2:+/changes}" "$1/changes" >"$1/pending"
    sort -r "$1/pending" | while IFS=$system_tab read -r system_path system_class _ _ _ _ _ _ system_event; do
        [ "$system_event" = created ] || continue
        if [ "$system_class" = content ] && ! system_is_directory "$system_path"; then
            system_keep_replaced_file "$1" "$system_path"
            rm -f -- "$system_path"
        else
            system_move_away "$system_path"
        fi
    done
    while IFS=$system_tab read -r system_path system_class system_type system_mode system_uid system_gid system_inode _ system_event; do
        [ "$system_event" = changed ] || continue
        if [ "$system_class" = content ] && [ "$system_type" != d ]; then
            system_restore_file "$1" "$system_path"
            continue
        elif [ "$system_class" != attributes ] && [ "$system_type" = d ]; then
            system_is_directory "$system_path" || system_move_away "$system_path"
            mkdir -p -- "$system_path"
        elif [ "$(stat -c %i -- "$system_path" 2>/dev/null)" != "$system_inode" ]; then
            continue
        fi
        chown -h -- "+$system_uid:+$system_gid" "$system_path"
        [ -L "$system_path" ] || chmod -- "00$system_mode" "$system_path"
    done <"$1/pending"
    command sync -f /etc "$1"
}

system_is_directory() {
    [ -d "$1" ] && [ ! -L "$1" ]
}

system_move_away() { # path
    [ -e "$1" ] || [ -L "$1" ] || return 0
    if rmdir -- "$1" 2>/dev/null; then return 0; fi
    system_location=$(rb_retain_path "$1")
    printf '%s\n' "$1 is now in $system_location." >>"$system_record/retained"
}

# Another program may have written the file in the meantime.
system_keep_replaced_file() { # snapshot path
    if [ ! -f "$2" ] || [ -L "$2" ] || [ -e "$1/replaced$2" ]; then return 0; fi
    mkdir -p -- "$1/replaced${2%/*}"
    cp -a -T -- "$2" "$1/replaced$2"
}

system_restore_file() { # snapshot path
    if [ -e "$1/new$2" ]; then
        system_restore_account_file "$1" "$2"
        return
    fi
    if system_is_directory "$2"; then system_move_away "$2"; fi
    system_keep_replaced_file "$1" "$2"
    mkdir -p -- "${2%/*}/"
    cp -a -T --remove-destination -- "$1/old$2" "${2%/*}/.runbook-new"
    system_install_new_file "$2"
}

# Replaces a file with the file .runbook-new in the same directory.
system_install_new_file() { # path
    [ ! -f "${1%/*}/.runbook-new" ] || [ -L "${1%/*}/.runbook-new" ] || sync "${1%/*}/.runbook-new"
    mv -f -T -- "${1%/*}/.runbook-new" "$1"
}

# Prints the scope for the places where software and its accounts usually keep data.
system_print_data_scope() { # name...
    printf 'attributes 1 %s\n' /var/lib /var/log /var/cache /var/mail /run /tmp /var/tmp /srv /opt
    for system_item; do
        for system_root in /var/lib /var/log /var/cache /srv /opt; do printf '%s\n' "attributes 4 $system_root/$system_item"; done
    done
}
