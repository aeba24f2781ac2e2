# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Manages local users and groups. The undo restores the lines of the account files, because the opposite command would
# lose the password, its age and the subordinate IDs.
# Globals: rb_path system_differences system_entry system_lock system_tries system_user_comment system_user_gid system_user_home
#   system_user_shell system_user_uid

system_print_account_scope() {
    local item
    for item in passwd shadow group gshadow subuid subgid; do
        printf 'content 0 %s\n' "/etc/$item" "/etc/$item-"
    done
}

# Prints "uid pid" for each process. Unlike userdel, this includes processes with another root directory.
system_list_process_owners() {
    (set +f && printf '%s\n' /proc/[0-9]*/status) | xargs grep -sHE '^(State|Uid):' |
        awk '/:State:/ { state = $2; next } state != "Z" { split($1, path, "/"); print $2, path[3]; if ($3 != $2) print $3, path[3] }'
}

system_require_no_process() { # user uid
    local pid
    pid=$(system_list_process_owners | awk -v uid="$2" '$1 == uid && !found++ { print $2 }')
    [ -z "$pid" ] || rb_refuse "cannot remove the user $1, because process $pid runs with its UID $2. Stop that process first"
}

# Prints "name uid" for the users that the program created. A UID that was in use before the account existed, for
# example in a container, says nothing about the account. Neither does a UID that another account has by now.
system_list_new_users() { # snapshot
    [ -e "$1/new/etc/passwd" ] || return 0
    awk -F '[: ]' 'FILENAME == ARGV[1] { used[$1]; next } FILENAME == ARGV[2] { known[$1]; used[$3]; next }
        FILENAME == ARGV[3] { if (!($1 in known) && !($3 in used)) new[$3] = $1; next }
        ($3 in new) && new[$3] != $1 { delete new[$3] }
        END { for (uid in new) print new[uid], uid }' "$1/processes" "$1/old/etc/passwd" "$1/new/etc/passwd" /etc/passwd
}

# An account must not get its ID back if the ID or the name belongs to somebody else by now, because the two accounts
# would then share their files or groups.
system_require_free_old_ids() { # snapshot
    local file name id other_name other_id
    system_list_taken_ids "$1" >"$1/taken"
    read -r file name id other_name other_id <"$1/taken" || return 0
    rb_fail "cannot restore $name with the ID $id, because $file now has $other_name with the ID" \
        "$other_id. Change or remove the newer entry, and then continue the rollback"
}

# Prints "file name id other-name other-id" for each entry that is in the way of an earlier entry.
system_list_taken_ids() {
    local snapshot="$1" item
    for item in passwd group subuid subgid; do
        if [ ! -f "$snapshot/old/etc/$item" ] || [ ! -f "$snapshot/new/etc/$item" ]; then continue; fi
        awk -F : -v file="$item" '
            { id = file ~ /^sub/ ? $2 : $3 }
            FILENAME == ARGV[1] { old[$1, id]; names[++count] = $1; ids[count] = id; next }
            FILENAME == ARGV[2] { new[$1, id]; remained[$1]; next }
            !(($1, id) in old) && !(($1, id) in new) {
                for (i = 1; i <= count; i++) {
                    if ((names[i], ids[i]) in new) continue
                    if (ids[i] != id && (names[i] != $1 || ($1 in remained) || file ~ /^sub/)) continue
                    print "/etc/" file, names[i], ids[i], $1, id
                }
            }' "$snapshot/old/etc/$item" "$snapshot/new/etc/$item" "/etc/$item"
    done
}

# Brings removed accounts back before their package, whose scripts would otherwise create them with other IDs. A snapshot
# that has also added an account must wait, because the installed packages may still need that account.
system_restore_removed_accounts() {
    local snapshot number
    for number in $(system_list_snapshots); do
        snapshot=$system_record/$number
        if [ -e "$snapshot/reverted" ] || [ "$(system_compare_account_names "$snapshot")" != removed ]; then continue; fi
        system_require_free_old_ids "$snapshot"
        system_restore_account_files "$snapshot"
    done
}

# Prints a line "added" if the snapshot has new users or groups, and a line "removed" if it has lost some.
system_compare_account_names() { # snapshot
    local item
    for item in passwd group; do
        if [ ! -f "$1/old/etc/$item" ] || [ ! -f "$1/new/etc/$item" ]; then continue; fi
        awk -F : 'FILENAME == ARGV[1] { old[$1]; next } { new[$1] } !($1 in old) { print "added" }
            END { for (name in old) if (!(name in new)) print "removed" }' "$1/old/etc/$item" "$1/new/etc/$item"
    done | sort -u
}

# The users come first, because the groups depend on them.
system_restore_account_files() { # snapshot
    local item
    for item in passwd shadow group gshadow subuid subgid; do
        if [ -f "$1/old/etc/$item" ] && [ -f "$1/new/etc/$item" ]; then
            system_restore_account_file "$1" "/etc/$item"
        fi
    done
}

# Reverts the recorded change of an account file, and keeps what others have changed since, such as a password.
system_restore_account_file() (
    local snapshot="$1" path="$2"
    # The tools of the shadow suite use this lock file, and break the lock if its process has ended.
    system_tries=15
    # On a full disk, an empty lock file would remain, and those tools never break a lock without a process ID.
    system_lock=$path.$$
    trap 'rm -f -- "$system_lock"' EXIT
    printf '%s' $$ >"$system_lock" || rb_fail "cannot write $system_lock. Is its file system full?"
    until ln -T -- "$system_lock" "$path.lock" 2>/dev/null; do
        [ $((system_tries -= 1)) != 0 ] || rb_fail "cannot create the lock file $path.lock"
        sleep 1
        [ -d "/proc/$(tr -dc 0-9 <"$path.lock")/fd" ] || rm -f -- "$path.lock"
    done
    system_lock=$path.lock
    rm -- "$path.$$"
    rb_enter_recorded_parent "$path"
    # An entry that the step created must go, even if somebody has edited it since.
    if awk -F : 'FILENAME == ARGV[1] { old[$1]; next } FILENAME == ARGV[2] { lines[$0]; if (!($1 in old)) created[$1]; next }
        ($1 in created) && !($0 in lines) { edited = 1 } END { exit !edited }' "$snapshot/old$path" "$snapshot/new$path" "$path"; then system_retain_copy; fi
    system_edit_toward "$snapshot/old$path" system_merge_account_file "$snapshot" "$path"
    # nscd fails if its daemon is not running, and then there is no cache.
    case $path in /etc/passwd | /etc/group) nscd -i "${path##*/}" >/dev/null 2>&1 || : ;; esac
)

# Prints the groups that the step created, and that are now the primary group of a user.
system_list_adopted_groups() { # snapshot
    [ -f "$1/new/etc/group" ] || return 0
    awk -F : 'FILENAME == ARGV[1] { old[$1]; next } FILENAME == ARGV[2] { if (!($1 in old)) created[$3] = $1; next }
        $4 in created { print created[$4] }' "$1/old/etc/group" "$1/new/etc/group" /etc/passwd | sort -u
}

system_merge_account_file() { # snapshot path; reads the current file
    local snapshot="$1" path="$2" adopted='' removed
    case $path in /etc/group | /etc/gshadow) adopted=$(system_list_adopted_groups "$snapshot" | paste -s -d ,) ;; esac
    [ -z "$adopted" ] || system_note "The group $adopted stays, because it has become the primary group of a user."
    removed=$(awk -F : 'FILENAME == ARGV[1] { exists[$1]; next } !($1 in exists) { print $1 }' /etc/passwd "$snapshot/old/etc/passwd" | paste -s -d ,)
    ADOPTED=$adopted REMOVED=$removed NOTES=$system_record/notes awk -F : -v OFS=: -v file="$path" -v kind="$system_kind" '
        function has(list, member) { return index("," list ",", "," member ",") }
        function revert_members(was, became, is,    all, count, i, result) {
            count = split(was "," is, all, ",")
            for (i = 1; i <= count; i++) {
                if (all[i] == "" || has(result, all[i]) || (has(ENVIRON["REMOVED"], all[i]) && !has(is, all[i]))) continue
                if (has(became, all[i]) && !(has(was, all[i]) && has(is, all[i]))) continue
                result = result (result == "" ? "" : ",") all[i]
            }
            return result
        }
        function print_removed_after(key) {
            while ((key in following) && !((key = following[key]) in new) && !(key in current) && !printed[key]++) {
                $0 = old[key]
                if (kind == "package" && file == "/etc/passwd")
                    print "The user " $1 " was removed while the package manager ran, and has been restored." >>ENVIRON["NOTES"]
                if (file ~ /group|gshadow/ && $4 != "") $4 = revert_members($4, "", "")
                print
            }
        }
        { key = $1 ":" (++occurrences[FILENAME, $1]) }
        FILENAME == ARGV[1] { old[key] = $0; following[previous] = key; previous = key; next }
        FILENAME == ARGV[2] { new[key] = $0; next }
        (key in new) && !(key in old) && !has(ENVIRON["ADOPTED"], $1) { next }
        (key in new) && (key in old) && old[key] != new[key] {
            split(old[key], old_fields, ":")
            split(new[key], new_fields, ":")
            for (field = 2; field <= NF; field++) {
                if (field == 4 && file ~ /group|gshadow/) $field = revert_members(old_fields[4], new_fields[4], $4)
                else if ($field "" == new_fields[field] "") $field = old_fields[field]
                else if (old_fields[field] "" != new_fields[field] "" && $field "" != old_fields[field] "")
                    print "The entry of " $1 " in " file " was changed again after the step, and keeps that change." >>ENVIRON["NOTES"]
            }
        }
        { current[key] = $0; order[++lines] = key }
        END {
            print_removed_after("")
            for (line = 1; line <= lines; line++) { print current[order[line]]; print_removed_after(order[line]) }
            for (key in old) print_removed_after(key)
        }' "$snapshot/old$path" "$snapshot/new$path" -
}

system_require_free_id() { # passwd|group id
    local item
    item=$(getent "$1" "$2") || return 0
    rb_refuse "the ID $2 already belongs to ${item%%:*}. Choose another ID"
}

system_group_plan() {
    local gid item
    if ! system_entry=$(getent group "$system_opt_name"); then
        [ "$system_opt_state" = present ] || return 0
        [ -z "${system_opt_gid-}" ] || system_require_free_id group "$system_opt_gid"
        echo "create the group${system_opt_gid+ with GID $system_opt_gid}"
        return
    fi
    gid=$(printf '%s\n' "$system_entry" | cut -d : -f 3)
    if [ "$system_opt_state" = absent ]; then
        item=$(awk -F : -v gid="$gid" '$4 == gid { print $1; exit }' /etc/passwd)
        [ -z "$item" ] || rb_refuse "$system_opt_name is the primary group of $item. Change or remove that user first"
        echo "remove the group with GID $gid"
    elif [ "${system_opt_gid-$gid}" != "$gid" ]; then
        system_require_free_id group "$system_opt_gid"
        echo "gid: $gid -> $system_opt_gid"
    fi
}

system_group_apply() {
    local differences
    differences=$(system_group_plan)
    system_exit_if_unchanged "$differences"
    system_begin_snapshot "$(system_print_account_scope)"
    case $differences in
        create*) system_run groupadd ${system_opt_gid+-g "$system_opt_gid"} ${system_opt_system+-r} -- "$system_opt_name" ;;
        remove*) system_run groupdel -- "$system_opt_name" ;;
        gid*) system_run groupmod -g "$system_opt_gid" -- "$system_opt_name" ;;
    esac
}

system_group_undo() {
    system_revert_snapshots
}

# Sets the system_user_ variables, and fails if the user does not exist.
system_read_user() {
    system_entry=$(getent passwd "$system_opt_name") || return 1
    IFS=: read -r _ _ system_user_uid system_user_gid system_user_comment system_user_home system_user_shell <<END
$system_entry
END
}

system_print_group_field() { # group field
    local entry
    entry=$(getent group "$1") || rb_refuse "the group $1 does not exist. Create it in an earlier \`group\` step"
    printf '%s\n' "$entry" | cut -d : -f "$2"
}

system_print_difference() { # option current wanted
    [ "$2" = "$3" ] || printf '%s\n' "$1: ${2:-(none)} -> ${3:-(none)}"
}

system_print_sorted_list() { # item...
    printf '%s\n' "$@" | sort -u | paste -s -d ,
}

# shellcheck disable=SC2086 # group names contain no spaces
system_user_plan() {
    local gid groups item current
    if [ "$system_opt_state" = absent ]; then
        system_read_user || return 0
        system_require_no_process "$system_opt_name" "$system_user_uid"
        echo "remove the user with UID $system_user_uid, and keep its files"
        return
    fi
    gid='' groups=''
    [ -z "${system_opt_group-}" ] || gid=$(system_print_group_field "$system_opt_group" 3)
    for item in ${system_opt_groups-}; do groups="$groups $(system_print_group_field "$item" 1)"; done
    if ! system_read_user; then
        [ -z "${system_opt_uid-}" ] || system_require_free_id passwd "$system_opt_uid"
        echo "create the user${system_opt_uid+ with UID $system_opt_uid}"
        return
    fi
    [ "${system_opt_uid-$system_user_uid}" = "$system_user_uid" ] || system_require_free_id passwd "$system_opt_uid"
    system_print_difference uid "$system_user_uid" "${system_opt_uid-$system_user_uid}"
    system_print_difference group "$system_user_gid" "${gid:-$system_user_gid}"
    system_print_difference comment "$system_user_comment" "${system_opt_comment-$system_user_comment}"
    system_print_difference home "$system_user_home" "${system_opt_home-$system_user_home}"
    system_print_difference shell "$system_user_shell" "${system_opt_shell-$system_user_shell}"
    if [ -n "${system_opt_groups+set}" ]; then
        current=$(awk -F : -v user="$system_opt_name" 'index("," $4 ",", "," user ",") { print $1 }' /etc/group)
        system_print_difference groups "$(system_print_sorted_list $current)" \
            "$(system_print_sorted_list $groups ${system_opt_append+$current})"
        if [ "$system_opt_name" = "${SUDO_USER:-}" ] && [ -z "${system_opt_append+set}" ]; then
            for item in $current; do
                case "$groups " in
                    *" $item "*) ;;
                    *) system_warn "$system_opt_name is the user of this connection, and leaves the group $item, which a new login or sudo may need" ;;
                esac
            done
        fi
    fi
    if [ -z "${system_opt_keep_password-}" ] && system_password_differs; then echo "set the password"; fi
    system_print_lock_difference
    system_print_expiry_differences
    [ -z "${system_opt_create_home-}" ] || [ -e "${system_opt_home-$system_user_home}" ] || echo "create the home directory"
}

system_print_shadow_field() { # number
    getent shadow "$system_opt_name" | cut -d : -f "$1"
}

# A leading "!" locks a password. Setting the same password again must not unlock it.
system_password_differs() {
    [ -n "${system_opt_password+set}" ] || return 1
    case $(system_print_shadow_field 2) in "$system_opt_password" | "!$system_opt_password") return 1 ;; esac
}

system_print_lock_difference() {
    [ -n "${system_opt_lock-}" ] || return 0
    case $system_opt_lock:$(system_print_shadow_field 2) in
        # usermod does not unlock an account that would then need no password.
        'true:!'* | 'false:!' | 'false:!!') ;;
        true:*) echo "lock the password" ;;
        'false:!'*) echo "unlock the password" ;;
    esac
}

system_print_expiry_differences() {
    set -- 4 password_expire_min "${system_opt_min_days-}" 5 password_expire_max "${system_opt_max_days-}" \
        6 password_expire_warn "${system_opt_warn_days-}" 7 password_expire_account_disable "${system_opt_inactive_days-}" \
        8 expiry_day "${system_opt_expiry_day-}"
    while [ $# != 0 ]; do
        # chage stores -1 as an empty field.
        [ -z "$3" ] || system_print_difference "$2" "$(system_print_shadow_field "$1")" "${3#-1}"
        shift 3
    done
}

system_update_shadow_entry() {
    local lock
    if system_password_differs; then
        # A password that must be locked is never valid in between.
        case ${system_opt_lock-}:$system_opt_password in true:[!!]*) lock='!' ;; *) lock='' ;; esac
        printf '%s\n' "$system_opt_name:$lock$system_opt_password" | chpasswd -e
    fi
    case $(system_print_lock_difference) in
        lock*) system_run usermod -L -- "$system_opt_name" ;;
        unlock*) system_run usermod -U -- "$system_opt_name" ;;
    esac
    [ -n "$(system_print_expiry_differences)" ] || return 0
    system_run chage ${system_opt_min_days+-m "$system_opt_min_days"} ${system_opt_max_days+-M "$system_opt_max_days"} \
        ${system_opt_warn_days+-W "$system_opt_warn_days"} ${system_opt_inactive_days+-I "$system_opt_inactive_days"} \
        ${system_opt_expiry_day+-E "$system_opt_expiry_day"} -- "$system_opt_name"
}

system_print_user_scope() { # home
    local root
    system_print_account_scope
    root=$(realpath -m -- "$1")
    until [ -e "${root%/*}/" ]; do root=${root%/*}; done
    [ "$root" = / ] || printf '%s\n' "names 0 $root"
    printf '%s\n' "names 0 /var/mail/$system_opt_name"
    # usermod also gives the new IDs to the files in the home directory.
    case $system_differences in uid:* | group:*) printf '%s\n' "attributes 1000 $root" ;; esac
    system_print_data_scope "$system_opt_name"
}

system_user_apply() {
    local home physical_home
    case ${system_opt_password-x} in '' | *[:[:space:]]*) rb_refuse "\`password\` must be a hash, as \`openssl passwd -6\` prints it" ;; esac
    system_differences=$(system_user_plan)
    system_exit_if_unchanged "$system_differences"
    system_read_user || system_user_home=$(useradd -D | sed -n 's/^HOME=//p')/$system_opt_name
    home=${system_opt_home-$system_user_home}
    # useradd and usermod follow links to the home directory and the mail spool, and change their owner.
    physical_home=$home
    case $system_differences in *create* | uid:* | group:*)
        rb_enter_target "/var/mail/$system_opt_name" || :
        if [ "$home" != / ]; then
            rb_enter_target "$home" || :
            physical_home=$(realpath -m -s -- "$rb_path$rb_unwalked")
        fi
        ;;
    esac
    system_begin_snapshot "$(system_print_user_scope "$physical_home")"
    if [ "$system_opt_state" = absent ]; then
        [ -z "$system_differences" ] || system_run userdel -- "$system_opt_name"
        return
    fi
    set -- ${system_opt_uid+-u "$system_opt_uid"} ${system_opt_group+-g "$system_opt_group"} \
        ${system_opt_home+-d "$system_opt_home"} ${system_opt_shell+-s "$system_opt_shell"}
    [ -z "${system_opt_comment+set}" ] || set -- "$@" -c "$system_opt_comment"
    [ -z "${system_opt_groups+set}" ] || set -- "$@" -G "$(printf '%s' "$system_opt_groups" | tr ' ' ,)"
    if system_read_user; then
        # A user that an interrupted attempt of this step has created still needs its password.
        [ -z "${system_opt_keep_password-}" ] || [ -e "$system_record/new-user" ] || unset system_opt_password
        [ $# = 0 ] || system_run usermod "$@" ${system_opt_append+-a} -- "$system_opt_name"
    else
        # useradd fails if the group that it would create exists.
        if getent group "$system_opt_name" >/dev/null; then set -- "$@" -N; fi
        # useradd creates the directory and then changes its owner by name, which is safe only in a protected directory.
        if [ -n "${system_opt_create_home-}" ] && rb_enter_recorded_parent "$home" && system_is_protected; then
            set -- "$@" -m
        else
            set -- "$@" -M
        fi
        : >"$system_record/new-user"
        system_run useradd "$@" ${system_opt_system+-r} -- "$system_opt_name"
    fi
    [ -z "${system_opt_create_home-}" ] || [ -e "$home" ] || system_create_home "$physical_home"
    system_update_shadow_entry
}

system_create_home() ( # physical-path
    local path="$1" physical_path="$1" missing='' mode mask skeleton
    mode=$(awk '$1 == "HOME_MODE" { print $2 }' /etc/login.defs)
    mask=$(awk '$1 == "UMASK" { print $2 }' /etc/login.defs)
    skeleton=$(useradd -D | sed -n 's/^SKEL=//p')
    until rb_enter_recorded_parent "$path"; do
        [ $? = 1 ] || rb_fail "cannot create $physical_path, because $rb_parent is not a directory"
        missing=${path##*/}/$missing path=${path%/*}
    done
    system_enter_new_directory "$rb_leaf"
    while [ -n "$missing" ]; do
        chmod 755 .
        system_enter_new_directory "./${missing%%/*}"
        missing=${missing#*/}
    done
    # Nobody else can enter the directory until its mode is set.
    [ ! -d "$skeleton" ] || find "$skeleton/" -mindepth 1 -maxdepth 1 -exec cp -R -P --preserve=mode -t . -- {} +
    rb_path=$PWD
    rb_label_staged_tree .
    chown -R -h -- "$system_opt_name:" .
    chmod -- "${mode:-$(printf %o $((0777 & ~0${mask:-22})))}" .
)

system_user_undo() {
    system_revert_snapshots
}
