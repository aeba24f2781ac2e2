# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Finds out what a program has changed, by listing paths before it starts and when it ends. revert.sh uses the result.
#
# Others may work on the host between two attempts, so each attempt of an action or its undo takes its own snapshot. A
# snapshot is a numbered directory in the record. Its scope has lines "class depth root", and the first line that covers
# a path applies:
# - content: files are copied, so any change can be reverted
# - alternatives: like content, but only for links into /etc/alternatives
# - names: new paths are moved away, and directories, owners and modes are restored
# - attributes: only owners and modes are restored, because other programs create paths here all the time
#
# The file "own" in the record lists the paths, or the last parts of paths, that are known to belong to the step.
# Globals: system_path system_snapshot

# Prints a script, because the second listing must also be taken by a process that outlives this shell. The script
# writes the fields path, class, "type mode user group inode link-target" and change time, separated by tabs.
system_print_lister() {
    cat <<'END'
set -eu
umask 077
snapshot=${0%/*} listing=${0%/*}/$1
while read -r class depth root; do
    [ -e "$root" ] || [ -L "$root" ] || continue
    set -- -true
    if [ "$class" = alternatives ]; then
        class=content
        set -- -lname '/etc/alternatives/*'
    fi
    # The history of the package managers, and of etckeeper, must also show the rollback.
    find "$root" -maxdepth "$depth" -xdev -ignore_readdir_race -regextype posix-extended \
        \( -name '*[[:cntrl:]]*' -o -lname '*[[:cntrl:]]*' -o -name '.runbook-*' -o -path "${snapshot%/runs/*}" \
        -o -path /etc/.git -o -path /etc/.pwd.lock \
        -o -regex '/var/(lib|log|cache)/(apt|rpm|ldconfig|(lib)?dnf[^/]*|(dpkg|hawkey|alternatives)\.log)' \) -prune \
        -o "$@" -printf "%p\t$class\t%y %m %U %G %i %l\t%C@\n" ||
        # Even root cannot inspect the FUSE mount of another user.
        [ "$class" != content ]
done <"$snapshot/scope" >"$listing.part"
# A parent that does not exist yet needs no identity.
xargs -r -d '\n' stat --printf '%n\tparent\td %a %u %g %i \t-\n' -- <"$snapshot/parents" >>"$listing.part" 2>/dev/null || :
if [ "${listing##*/}" = after ]; then
    cut -f 1 "$listing.part" | grep -xE '/etc/(passwd|group|g?shadow|sub[ug]id)' | xargs -r cp -a -t "$snapshot/accounts" --
fi
sync "$listing.part"
mv -T -- "$listing.part" "$listing"
END
}

system_write_listing() { # snapshot name
    sh "$1/list" "$2"
}

# Prints the snapshots of the record, newest first.
system_list_snapshots() {
    set -- 1
    while [ -e "$system_record/$1/before" ]; do set -- $(($1 + 1)) "$@"; done
    shift
    echo "$@"
}

# Copies the paths that it reads into a private directory, without following a link.
system_copy_paths() { # directory
    local destination="$1" directory names
    mkdir -p -- "$destination"
    awk '{ name = $0; sub(/.*\//, "", name); parent = substr($0, 1, length($0) - length(name)); names[parent] = names[parent] "\t./" name }
        END { for (parent in names) print parent names[parent] }' >"$destination.list"
    # The directories come first, so that no copied link can take the place of a directory.
    cut -f 1 "$destination.list" | (cd -- "$destination" && sed 's,^,.,' | xargs -r -d '\n' mkdir -p --)
    while IFS=$system_tab read -r directory names; do
        rb_enter_recorded_parent "${directory}name" || rb_fail "another process has just replaced the directory $directory"
        # shellcheck disable=SC2086 # split at tabs on purpose
        (IFS=$system_tab && exec cp -a -t "$destination$directory" -- $names)
    done <"$destination.list"
    cd /
    rm -- "$destination.list"
}

# Sets system_snapshot, which stays set until system_end_snapshot.
system_begin_snapshot() {
    local scope="$1" snapshot class depth root
    snapshot=$system_record/$(($(system_list_snapshots | wc -w) + 1))
    rm -rf -- "$snapshot"
    mkdir -- "$snapshot" "$snapshot/accounts"
    system_print_lister >"$snapshot/list"
    printf '%s\n' "$scope" | while read -r class depth root; do
        if rb_enter_parent "$root"; then root=$rb_path; fi
        printf '%s\n' "$class $depth $root"
    done >"$snapshot/scope"
    cut -d ' ' -f 3- "$snapshot/scope" | sed 's,/[^/]*$,,; s,^$,/,' | sort -u >"$snapshot/parents"
    system_list_process_owners >"$snapshot/processes"
    system_write_listing "$snapshot" first
    awk -F '\t' '!seen[$1]++ && $2 == "content" && $3 !~ /^d/ { print $1 }' "$snapshot/first" | system_copy_paths "$snapshot/all"
    command sync -f "$snapshot"
    mv -T -- "$snapshot/first" "$snapshot/before"
    sync "$snapshot"
    system_snapshot=$snapshot
    rb_mark_changed
    # A program that is still running takes the listing itself.
    trap 'flock -n -E 0 "$system_record/lock" sh "$system_snapshot/list" after' EXIT
}

system_end_snapshot() {
    system_write_listing "$system_snapshot" after
    trap - EXIT
    system_compare_listings "$system_snapshot" after
    system_snapshot=
}

# Completes the snapshot of an attempt that failed or was interrupted.
system_close_last_snapshot() {
    local snapshot
    system_has_begun || return 0
    snapshot=$system_record/$(system_list_snapshots | cut -d ' ' -f 1)
    [ ! -e "$snapshot/changes" ] || return 0
    system_write_listing "$snapshot" now
    system_compare_listings "$snapshot" now
}

# Writes the file "changes", and keeps the old and new versions of the changed files. A line has these fields:
# - the path and its class
# - "own" or "shared". Without the second listing, only own paths are reverted, and they are marked as "unsure"
# - the attributes before and after the program, or "-" for a missing path
# - the attributes of the parent directory, "new" if the program created it, or "-" if the program removed it.
#   For a saved file whose directory has changed, this field is "old mode user group"
system_compare_listings() { # snapshot current-listing
    local snapshot="$1" current="$2" second item
    if [ -e "$snapshot/after" ]; then second=after; else second=now; fi
    if [ "$second" = after ]; then touch -r "$snapshot/after" "$snapshot/ended"; else touch -r "$snapshot/before" "$snapshot/ended"; fi
    : >>"$system_record/own"
    awk -F '\t' -v OFS='\t' -v second="$second" '
        function owner(path,    name) {
            sub(/\.(dpkg-[a-z]+|ucf-[a-z]+|rpmnew|rpmsave|rpmorig)$/, "", path)
            name = path
            sub(/.*\//, "", name)
            if (!(path in own) && !(name in own)) return second == "after" ? "shared" : "unknown"
            return second == "after" ? "own" : "unsure"
        }
        function report(path, was, is,    parent) {
            parent = path
            sub(/\/[^\/]*$/, "", parent)
            if (parent == "") parent = "/"
            state = !(parent in new) ? "-" : (parent in old) ? new[parent] : "new"
            if (class[path] == "content" && was != "-" && (parent in old) && old[parent] != state) {
                split(old[parent], earlier, " ")
                # An inode number is reused, so it does not prove that the directory is the same.
                state = "old " earlier[2] " " earlier[3] " " earlier[4]
            }
            print path, class[path], owner(path), was, is, state
        }
        FILENAME == ARGV[1] { own[$1]; next }
        seen[FILENAME, $1]++ { next }
        !($1 in class) { class[$1] = $2 }
        FILENAME == ARGV[2] { old[$1] = $3; old_time[$1] = $4; next }
        { new[$1] = $3; new_time[$1] = $4 }
        END {
            for (path in class) {
                if (class[path] == "parent") continue
                if (!(path in old)) {
                    if (class[path] != "attributes") report(path, "-", new[path])
                } else if (!(path in new)) {
                    if (class[path] == "content" || (class[path] == "names" && old[path] ~ /^d/)) report(path, old[path], "-")
                } else if (class[path] == "content" && old[path] !~ /^d/) {
                    if (old[path] != new[path] || old_time[path] "" != new_time[path] "") report(path, old[path], new[path])
                } else {
                    split(old[path], a, " ")
                    split(new[path], b, " ")
                    if (a[1] == "d" ? class[path] == "attributes" && b[1] != "d" : a[1] a[5] != b[1] b[5]) continue
                    if (a[1] != b[1] || a[2] != b[2] || a[3] != b[3] || a[4] != b[4]) report(path, old[path], new[path])
                }
            }
        }' "$system_record/own" "$snapshot/before" "$snapshot/$second" >"$snapshot/differences"
    sort -o "$snapshot/differences" "$snapshot/differences"
    awk -F '\t' '$3 == "unknown" { print $1 }' "$snapshot/differences" >"$snapshot/unknown"
    awk -F '\t' '$3 != "unknown"' "$snapshot/differences" >"$snapshot/changes.part"
    rm -rf -- "$snapshot/old" "$snapshot/new"
    mkdir -- "$snapshot/old"
    {
        awk -F '\t' '$2 == "content" && $4 !~ /^[d-]/ { print "." $1 }' "$snapshot/differences"
        [ ! -f "$snapshot/all/etc/passwd" ] || echo ./etc/passwd
    } | sort -u | (cd -- "$snapshot/all" && xargs -r -d '\n' cp -al --parents -t "$snapshot/old" --)
    # A file that has changed again since the second listing gets no copy, and therefore counts as somebody's later work.
    awk -F '\t' 'FILENAME == ARGV[1] { if ($2 == "content" && $5 !~ /^[d-]/) wanted[$1]; next } $1 in wanted' "$snapshot/changes.part" "$snapshot/$second" |
        grep -xF -f - "$snapshot/$current" | cut -f 1 | sort -u | system_copy_paths "$snapshot/new"
    for item in passwd shadow group gshadow subuid subgid; do
        if [ -f "$snapshot/accounts/$item" ] && grep -q "^/etc/$item$system_tab" "$snapshot/changes.part"; then
            mkdir -p -- "$snapshot/new/etc"
            ln -f -- "$snapshot/accounts/$item" "$snapshot/new/etc/"
        fi
    done
    system_sync_changes "$snapshot" "$snapshot/differences"
    system_commit_file "$snapshot/changes"
    rm -rf -- "$snapshot/all" "$snapshot/accounts" "$snapshot/after" "$snapshot/differences"
}

# Writes the file "remaining" of the record, with the unknown paths that are not back in their earlier state. Inodes and
# times do not count, because a repair by hand changes them.
system_find_remaining_paths() {
    local snapshot number state
    : >"$system_record/remaining"
    for number in $(system_list_snapshots); do
        snapshot=$system_record/$number
        [ -s "$snapshot/unknown" ] || continue
        system_write_listing "$snapshot" now
        awk -F '\t' -v OFS='\t' 'FILENAME == ARGV[3] { print old[$1] == new[$1] ? "same" : "changed", $1; next }
            seen[FILENAME, $1]++ { next }
            { split($3, a, " "); sub(/^[^ ]+ [^ ]+ [^ ]+ [^ ]+ [^ ]+/, a[1] " " a[2] " " a[3] " " a[4], $3) }
            FILENAME == ARGV[1] { old[$1] = $3; next }
            { new[$1] = $3 }' "$snapshot/before" "$snapshot/now" "$snapshot/unknown" >"$snapshot/compared"
        # The oldest snapshot that names a path has its original state.
        awk 'FILENAME == ARGV[1] { named[$0]; next } !($0 in named)' "$snapshot/unknown" "$system_record/remaining" >"$snapshot/remaining"
        while IFS=$system_tab read -r state system_path; do
            if [ "$state" = changed ] || ! system_has_earlier_content "$snapshot"; then printf '%s\n' "$system_path"; fi
        done <"$snapshot/compared" >>"$snapshot/remaining"
        cd /
        sort -u -o "$system_record/remaining" "$snapshot/remaining"
    done
}

# Succeeds if system_path has its content from before the snapshot, or if the snapshot does not cover its content.
system_has_earlier_content() { # snapshot
    case $system_path in
        /proc/sys/*) grep -qsxF -e "$system_path:$(cat -- "$system_path")" "$1/kernel-original" ;;
        *) [ ! -f "$1/old$system_path" ] || { rb_enter_recorded_parent "$system_path" && system_matches_copy "$1/old$system_path"; } ;;
    esac
}

# Syncs each file system that has the snapshot or a changed path, because programs such as useradd and rpm leave that to
# the kernel. The listings do not cover the files of a package, which are mostly in /usr, and which "own" names.
system_sync_changes() { # snapshot file-with-paths
    # A directory that no longer exists has nothing to sync.
    awk -F '\t' -v snapshot="$1" 'BEGIN { print snapshot; print "/usr" } { sub(/[^\/]*$/, "", $1) } !seen[$1]++ { print $1 }' \
        "$2" "$system_record/own" |
        { xargs -d '\n' stat -L -c '%d %n' -- 2>/dev/null || :; } |
        awk '!seen[$1]++ { sub(/^[0-9]+ /, ""); print }' | xargs -d '\n' sync -f --
}

# Prints the scope for the places where software and its accounts usually keep data.
system_print_data_scope() { # name...
    local item root
    printf 'attributes 1 %s\n' /var/lib /var/log /var/cache /var/mail /run /tmp /var/tmp /srv /opt
    for item; do
        for root in /var/lib /var/log /var/cache /srv /opt; do printf '%s\n' "attributes 4 $root/$item"; done
    done
}
