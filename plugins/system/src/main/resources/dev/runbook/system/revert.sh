# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Reverts the changes that snapshot.sh has recorded. An entry that is not what the step left is somebody's later work.
# If the entry belongs to the step, that version is retained. If other software shares the entry, it stays in place,
# unless it is a configuration file that a command of the run has changed.
#
# Other users may be able to write to any directory, so each function acts on rb_leaf in the working directory.
# Globals: system_gid system_location system_new system_now_uid system_old system_owner system_parent system_path system_target
#   system_uid

system_is_directory() { # path
    [ -d "$1" ] && [ ! -L "$1" ]
}

# Succeeds if no other user can rename anything in or above the working directory.
system_is_protected() {
    ! rb_is_shared_directory . && ! rb_is_replaceable "$PWD"
}

# Enters the parent of a recorded path, and returns 1 if that directory is missing. Programs also create a directory
# anew, so another directory is accepted if no user can have put it there to gain anything.
system_enter_parent() { # physical-path "type mode user group inode"|new|-
    local path="$1" state="$2" code=0
    rb_enter_recorded_parent "$path" || code=$?
    # Whatever has replaced a new directory is moved away in one piece.
    case $code/$state in 1/* | 2/new) return 1 ;; 0/new | 0/-) return 0 ;; esac
    if [ "$code" = 0 ]; then
        # The fields are "old mode user group" or "type mode user group inode", and then the current user and inode.
        # shellcheck disable=SC2046,SC2086 # split into fields on purpose
        set -- $state $(stat -c '%u %i' .)
        if ! rb_is_replaceable "$PWD"; then return 0; fi
        if [ "$1" = old ]; then
            # A saved file must not return to a directory that is more open than the one that it came from.
            if [ "$3" = "$5" ] && { [ "$3" != 0 ] || [ "$2 $4" = "$(stat -c '%a %g' .)" ]; }; then return 0; fi
        elif [ "$5" = "$7" ] || { [ "$3" = "$6" ] && { [ "$6" != 0 ] || rb_is_copy_by_revert .; }; }; then
            return 0
        fi
    fi
    rb_fail "cannot restore $path, because its directory has been replaced with a link or another directory since the step." \
        "Move the original directory back, and then continue the rollback"
}

# Creates a directory with mode 0, and makes it the working directory.
system_enter_new_directory() { # relative-name
    local name="$1" expected
    rb_make_directory "$name" -m 0
    expected=${PWD%/}/${name#./}
    cd -P -- "$name" || exit 1
    if [ "$PWD" != "$expected" ] || [ -z "$(find . -maxdepth 0 -empty -uid 0 ! -perm /777)" ]; then
        rb_fail "another process has just replaced the new directory $expected"
    fi
}

# Succeeds if rb_leaf has the type, mode, owner and content of a private copy.
system_matches_copy() { # copy
    rb_exists "$1" && rb_exists "$rb_leaf" && [ "$(stat -c '%f %u %g %s' -- "$1")" = "$(stat -c '%f %u %g %s' -- "$rb_leaf")" ] || return 1
    if [ -L "$1" ]; then
        [ "$(readlink -- "$1")" = "$(readlink -- "$rb_leaf")" ]
    elif [ -f "$1" ]; then
        [ "$(sha256sum <"$1")" = "$(rb_print_entry | sha256sum)" ]
    fi
}

# Copies the regular file rb_leaf to a private name.
system_copy_file() { # copy
    rm -rf -- "$1"
    cp -a -T -- "$rb_leaf" "$1"
    if [ -L "$1" ] || [ ! -f "$1" ]; then rb_fail "$rb_path is not a regular file"; fi
}

# Replaces the regular file rb_leaf with the output of a command that reads the file.
system_edit_entry() { # command...
    system_edit_toward '' "$@"
}

# Like system_edit_entry. If the result is a saved version, it also gets the times of that version, by which the undo of an
# earlier step recognizes its file.
system_edit_toward() { # saved-version command...
    local saved_version="$1"
    shift
    system_copy_file "$system_record/unedited"
    cp -a -T --remove-destination -- "$system_record/unedited" "$system_record/edited"
    "$@" <"$system_record/unedited" >"$system_record/edited"
    if [ -f "$saved_version" ] && [ "$(sha256sum <"$saved_version")" = "$(sha256sum <"$system_record/edited")" ]; then
        touch -r "$saved_version" -- "$system_record/edited"
    fi
    rb_install_copy "$system_record/edited"
    rm -f -- "$system_record/unedited" "$system_record/edited"
}

# Like system_edit_entry, for a path. A missing file is created.
system_edit_file() { # path command...
    rb_require_target "$1"
    shift
    system_create_missing_file
    system_edit_entry "$@"
}

# A new file starts in its directory, from which it inherits the group and the default ACL.
system_create_missing_file() {
    ! rb_exists "$rb_leaf" || return 0
    (umask "$rb_umask" && dd if=/dev/null of="$rb_leaf" conv=excl status=none)
    rb_label_staged_path "$rb_leaf"
}

system_retain_copy() {
    system_copy_file "$system_record/edited"
    system_location=$(rb_retain_path "$(realpath -- "$system_record")/edited")
    system_note "$rb_path was changed after the step. That version is now in $system_location."
}

# Retains the files as the step left them. This precedes the undo, whose own snapshots must not be retained.
system_retain_step_versions() {
    local copies number path
    [ -n "${system_opt_retain-}" ] || return 0
    if [ ! -e "$system_record/retained" ]; then
        for number in $(system_list_snapshots); do
            copies=$system_record/$number/new
            find "$copies" \( -type f -o -type l \) -printf '/%P\n' | while IFS= read -r path; do
                rb_retain_version "$copies$path" "$path" ||
                    rb_fail "cannot retain $path in $rb_run. Free some space there, and then continue the rollback"
                printf '%s\n' "$path"
            done
        done >"$system_record/retained.part"
        system_commit_file "$system_record/retained"
    fi
    [ ! -s "$system_record/retained" ] || rb_note_retained_versions
}

system_note_later_change() {
    local change
    if rb_exists "$rb_leaf"; then change=changed; else change=removed; fi
    system_note "$rb_path was $change after the step, and the rollback left it that way."
}

system_revert_snapshots() {
    local snapshot number name uid
    for number in $(system_list_snapshots); do
        snapshot=$system_record/$number
        [ ! -e "$snapshot/reverted" ] || continue
        if [ ! -e "$snapshot/emptied" ]; then
            system_require_free_old_ids "$snapshot"
            system_list_new_users "$snapshot" >"$snapshot/users"
            while read -r name uid; do system_require_no_process "$name" "$uid"; done <"$snapshot/users"
            # A new directory goes first, so that it takes its data along in one piece.
            system_remove_created_paths "$snapshot"
            system_settle_later_data "$snapshot"
            : >"$snapshot/emptied"
        fi
        system_restore_account_files "$snapshot"
        system_restore_changed_paths "$snapshot"
        cd /
        system_sync_changes "$snapshot" "$snapshot/changes"
        : >"$snapshot/reverted"
    done
    system_return_moved_paths
}

# Deals with the files that accounts have written since the step. In a directory that returns to its previous owner, they
# go to that owner. The other files of a new user are moved away, because the next account gets the same UID.
system_settle_later_data() { # snapshot
    local snapshot="$1" type mode uid gid
    system_write_listing "$snapshot" now
    awk -F '\t' -v OFS='\t' '
        FILENAME == ARGV[1] { split($0, a, " "); removed[a[2]]; next }
        FILENAME == ARGV[2] { split($3, a, " "); owner[$1] = a[3]; delete removed[a[3]]; next }
        FILENAME == ARGV[3] {
            split($4, a, " ")
            split($5, b, " ")
            recorded[$1] = $4 == "-" || $2 == "content" ? "any" : b[5]
            if (a[1] b[1] == "dd" && a[3] != b[3] && b[3] != 0) { from[$1] = b[3]; to[$1] = a[3]; from_group[$1] = b[4]; to_group[$1] = a[4] }
            next
        }
        $2 == "parent" || seen[$1]++ { next }
        {
            split($3, a, " ")
            if (($1 in owner) && owner[$1] == a[3]) next
            if (($1 in recorded) && (recorded[$1] == "any" || recorded[$1] == a[5])) next
            for (parent = $1; sub(/\/[^\/]*$/, "", parent) && !(parent in from);) continue
            # The owner of a link decides whether a step follows it.
            if ((parent in from) && from[parent] == a[3] && a[1] != "l") {
                print $1, a[1] " " a[2] " " to[parent] " " (a[4] == from_group[parent] ? to_group[parent] : a[4]), $3
            } else if ((a[3] in removed) && $2 != "content" && !($1 in owner)) {
                print $1, "-", $3
            }
        }' "$snapshot/users" "$snapshot/before" "$snapshot/changes" "$snapshot/now" | sort >"$snapshot/later"
    while IFS=$system_tab read -r system_path system_old system_new; do
        rb_enter_recorded_parent "$system_path" || continue
        if [ "$system_old" = - ]; then
            system_move_away
            continue
        fi
        # shellcheck disable=SC2086 # split into fields on purpose
        set -- $system_old
        type=$1 mode=$2 uid=$3 gid=$4
        if [ "$uid" = 0 ]; then
            system_old="$type $(printf %o $((0$mode & ~022))) $uid $gid"
            system_note "$rb_path was written by another account after the step, and now belongs to root."
        fi
        system_restore_attributes
    done <"$snapshot/later"
}

# A package that the undo installs again brings back paths that existed before the step.
system_remove_created_paths() {
    local snapshot="$1" class
    awk -F '\t' 'FILENAME == ARGV[1] { if ($2 != "content" || $3 ~ /^d/) existed[$1]; next } $4 == "-" && !($1 in existed)' \
        "$system_record/1/before" "$snapshot/changes" | sort -r >"$snapshot/pending"
    while IFS=$system_tab read -r system_path class system_owner _ _ system_parent; do
        system_enter_parent "$system_path" "$system_parent" || continue
        if [ "$class" = content ] && ! system_is_directory "$rb_leaf" && system_is_as_left "$snapshot"; then
            rm -f -- "$rb_leaf"
        elif [ "$class" = content ] && system_is_directory "$rb_leaf" && [ "$(stat -c %u:%g -- "$rb_leaf")" = 0:0 ]; then
            # Others have come to use a directory such as sockets.target.wants.
            rmdir -- "$rb_leaf" 2>/dev/null || system_note "$rb_path stays, because it has files that the step did not create."
        else
            system_move_away
        fi
    done <"$snapshot/pending"
}

system_is_as_left() { # snapshot
    [ "$system_owner" != unsure ] && system_matches_copy "$1/new$system_path"
}

system_restore_changed_paths() {
    local snapshot="$1" class
    while IFS=$system_tab read -r system_path class system_owner system_old system_new system_parent; do
        [ "$system_old" != - ] || continue
        case $system_path in /etc/passwd | /etc/shadow | /etc/group | /etc/gshadow | /etc/sub[ug]id) [ "$system_new" = - ] || continue ;; esac
        if ! system_enter_parent "$system_path" "$system_parent"; then
            [ "$class" = attributes ] || system_note "${system_path%/*} was removed after the step, and the rollback left it that way."
            continue
        fi
        case $class/$system_old/${system_new%% *} in
            content/d*/d) if system_was_recreated; then system_restore_directory "$snapshot"; else system_restore_attributes; fi ;;
            */d*/d) system_restore_attributes ;;
            content/d* | names/d*) system_restore_directory "$snapshot" ;;
            content/*) system_restore_file "$snapshot" ;;
            *) system_restore_attributes ;;
        esac
    done <"$snapshot/changes"
}

# Succeeds if the directory got another inode during the step, in a place where another user can have caused that.
system_was_recreated() {
    [ "$(echo "$system_old" | cut -d ' ' -f 5)" != "$(echo "$system_new" | cut -d ' ' -f 5)" ] && ! system_is_protected
}

system_restore_directory() { # snapshot
    if system_is_directory "$rb_leaf"; then
        if system_is_protected; then
            system_apply_old_attributes "$rb_leaf"
            return 0
        fi
        [ "$(stat -c %u -- "$rb_leaf")" != "$(echo "$system_old" | cut -d ' ' -f 3)" ] || return 0
    fi
    if system_is_as_left "$1"; then rm -f -- "$rb_leaf"; else system_move_away; fi
    system_enter_new_directory "$rb_leaf"
    system_apply_old_attributes .
}

system_apply_old_attributes() { # directory
    local directory="$1" mode uid gid
    # shellcheck disable=SC2086 # split into fields on purpose
    set -- $system_old
    mode=$2 uid=$3 gid=$4
    chown -- "+$uid:+$gid" "$directory"
    chmod -- "00$mode" "$directory"
}

system_restore_file() { # snapshot
    # Another process has replaced the file while it was copied.
    if system_is_directory "$1/old$system_path"; then rb_fail "the saved copy of $system_path is not a file"; fi
    if system_is_as_left "$1" || { [ "$system_new" = - ] && ! rb_exists "$rb_leaf"; }; then
        :
    elif system_matches_copy "$1/old$system_path"; then
        return 0
    elif rb_exists "$rb_leaf" && { [ "$system_owner" != shared ] || [ "${system_new%% *}" = d ]; }; then
        system_move_away
    else
        system_keep_later_version "$1"
        return 0
    fi
    rb_install_copy "$1/old$system_path"
    # The listings cannot tell the work of a package's script from that of an administrator at the same time.
    if [ "$system_kind $system_owner $system_new" = 'package shared -' ] && [ "${system_old%% *}" = f ]; then
        system_note "$rb_path was removed while the package manager ran, and has been restored."
    fi
}

system_keep_later_version() { # snapshot
    case $system_path in
        # The tools of the shadow suite, debconf and ucf replace their backups at every change.
        /etc/passwd- | /etc/*shadow- | /etc/group- | /etc/sub[ug]id- | /var/cache/debconf/*-old | /var/lib/ucf/*.[0-9]) return 0 ;;
        # Each line of these files stands alone. A line that remained would break a later installation.
        /var/lib/dpkg/statoverride | /var/lib/ucf/hashfile | /var/lib/ucf/registry | /etc/shells)
            if [ -f "$rb_leaf" ] && [ -f "$1/new$system_path" ]; then
                system_edit_toward "$1/old$system_path" system_merge_lines "$1/old$system_path" "$1/new$system_path"
                return 0
            fi
            ;;
    esac
    if system_is_configuration_file && system_is_work_of_command; then
        system_move_away
        rb_install_copy "$1/old$system_path"
    else
        system_note_later_change
    fi
}

# Succeeds if rb_leaf is a text file in /etc. Caches and databases also hold the entries of other packages.
system_is_configuration_file() {
    case $system_path in /etc/*) [ -f "$rb_leaf" ] && [ ! -L "$rb_leaf" ] && rb_print_entry | grep -I '' >/dev/null ;; *) return 1 ;; esac
}

# Succeeds if rb_leaf was last written before the end of the last command of the run or of its revert. The change time
# cannot decide, because the undo of a later step may have renamed the file.
system_is_work_of_command() {
    local newest
    newest=$(find "${system_earlier:-$system_record}/.." ${rb_run:+"$rb_run"} -maxdepth 1 -name 'program-*.status' -printf '%T@ %p\n' |
        sort -n | tail -n 1 | cut -d ' ' -f 2-)
    [ -n "$newest" ] && [ -z "$(find "$rb_leaf" -maxdepth 0 -newer "$newest")" ]
}

# Prints the shared configuration files that must stay because others have changed them, and that still have a word that
# the step added, such as the name of a PAM module. The saved original follows each path after a tab.
system_list_files_that_use_step() {
    local old_copy new_copy number
    for number in $(system_list_snapshots); do
        sed "s/^/$number$system_tab/" "$system_record/$number/changes"
    done | awk -F '\t' '!seen[$2]++ && $3 == "content" && $4 == "shared" && $5 ~ /^f/ && $6 ~ /^f/' |
        while IFS=$system_tab read -r number system_path _; do
            # The undo merges these files.
            case ${system_path%-} in /etc/passwd | /etc/shadow | /etc/group | /etc/gshadow | /etc/sub[ug]id | /etc/shells) continue ;; esac
            old_copy=$system_record/$number/old$system_path new_copy=$system_record/$number/new$system_path
            if [ -f "$new_copy" ] && rb_enter_recorded_parent "$system_path" && system_is_configuration_file &&
                ! system_matches_copy "$new_copy" && ! system_is_work_of_command && rb_print_entry | system_has_added_word "$old_copy" "$new_copy"; then
                printf '%s\t%s\n' "$system_path" "$old_copy"
            fi
        done
}

system_has_added_word() { # old new; reads the current file
    awk '$1 !~ /^#/ {
            for (i = 1; i <= NF; i++) {
                if (FILENAME == ARGV[1]) old[$i]
                else if (FILENAME == ARGV[2]) new[$i]
                else if (($i in new) && !($i in old)) found = 1
            }
        }
        END { exit !found }' "$1" "$2" -
}

system_merge_lines() { # old new; reads the current file
    awk 'FILENAME == ARGV[1] { old[$0]; next } FILENAME == ARGV[2] { new[$0]; next }
        ($0 in old) || !($0 in new) { print; current[$0] }
        END { for (line in old) if (!(line in new) && !(line in current)) print line }' "$1" "$2" -
}

# Changes the attributes of rb_leaf from system_new to system_old.
system_restore_attributes() {
    rb_exists "$rb_leaf" || return 0
    rb_with_pinned_entry system_restore_pinned_attributes
}

# Succeeds if system_uid and system_gid are the earlier IDs of the account of a user step. That step changes the IDs of
# an account, but not who is behind it.
system_is_for_same_account() {
    [ "$system_kind" = user ] && [ -f "$system_record/1/old/etc/passwd" ] &&
        cut -d : -f 1,3,4 "$system_record/1/old/etc/passwd" | grep -qxF -e "$system_opt_name:$system_uid:$system_gid" &&
        cut -s -d : -f 1,3 "$system_record/1/old/etc/passwd" "$system_record/1/new/etc/passwd" 2>/dev/null |
        grep -qxF -e "$system_opt_name:$system_now_uid"
}

system_restore_pinned_attributes() {
    local link_option mode type new_mode new_uid new_gid inode now_type now_mode now_gid now_inode now_target
    read -r _ mode system_uid system_gid _ <<END
$system_old
END
    read -r type new_mode new_uid new_gid inode system_target <<END
$system_new
END
    if rb_is_link "$rb_pinned"; then link_option=-P; else link_option=-H; fi
    read -r now_type now_mode system_now_uid now_gid now_inode now_target <<END
$(find "$link_option" "$rb_pinned" -maxdepth 0 -printf '%y %m %U %G %i %l')
END
    [ "$now_mode $system_now_uid $now_gid" != "$mode $system_uid $system_gid" ] || return 0
    if [ "$now_type $now_target" != "$type $system_target" ] ||
        { [ "$system_now_uid" != "$new_uid" ] && [ "$system_now_uid $now_mode" != "$system_uid $new_mode" ]; } ||
        { [ "$now_inode" != "$inode" ] && ! system_is_protected; }; then
        system_note_later_change
        return 0
    fi
    if [ "$new_uid" != "$system_uid" ] && ! rb_is_trusted_user "$new_uid" && ! system_is_for_same_account; then
        # A user to whom the step gave the path must not keep access to it.
        [ "$now_mode $now_gid" = "$new_mode $new_gid" ] ||
            system_note "$rb_path had mode $now_mode and group $now_gid after the step. The rollback has restored both."
        [ "$type" = l ] || ! rb_has_acl "$rb_pinned" ||
            system_note "$rb_path has an ACL, which user ID $new_uid could change. It was not restored."
        new_mode=$now_mode new_gid=$now_gid
    fi
    if [ "$now_gid" != "$new_gid" ] && [ "$now_gid" != "$system_gid" ]; then
        system_gid=$now_gid
        system_note "The group of $rb_path was changed after the step, and stays."
    fi
    if [ "$now_mode" != "$new_mode" ] && [ "$now_mode" != "$mode" ]; then
        mode=$now_mode
        system_note "The mode of $rb_path was changed after the step, and stays."
    fi
    if [ "$type" = f ] && [ $((0$mode & 06000)) != 0 ] && ! system_is_for_same_account &&
        { [ "$system_now_uid" != "$system_uid" ] || ! rb_is_trusted_user "$system_now_uid" ||
            [ $(((0$new_mode | 0$now_mode) & 022)) != 0 ]; }; then
        mode=$(printf %o $((0$mode & 01777)))
        system_note "$rb_path did not get its setuid or setgid bit back, because another account could write to the file."
    fi
    if [ "$type" = l ]; then
        chown -h -- "+$system_uid:+$system_gid" "$rb_pinned"
    else
        chown -- "+$system_uid:+$system_gid" "$rb_pinned"
        chmod -- "00$mode" "$rb_pinned"
    fi
}
