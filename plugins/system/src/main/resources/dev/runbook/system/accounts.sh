# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Manages local users and groups. The undo restores the lines of the account files, because the opposite command would
# lose the password, its age and the subordinate IDs.

system_print_account_scope() {
    for system_item in passwd shadow group gshadow subuid subgid; do
        printf 'content 0 %s\n' "/etc/$system_item" "/etc/$system_item-"
    done
}

# Prints "uid pid" for each process. Unlike userdel, this includes processes with another root directory.
system_list_process_owners() {
    (set +f && printf '%s\n' /proc/[0-9]*/status) | xargs grep -sHE '^(State|Uid):' |
        awk '/:State:/ { state = $2; next } state != "Z" { split($1, path, "/"); print $2, path[3]; if ($3 != $2) print $3, path[3] }'
}

system_require_no_process() { # user uid
    system_pid=$(system_list_process_owners | awk -v uid="$2" '$1 == uid && !found++ { print $2 }')
    [ -z "$system_pid" ] || system_refuse "cannot remove the user $1, because process $system_pid runs with its UID $2. Stop that process first"
}

# The next account gets the UID of a removed one, and would take over its processes and files. A UID that was in use
# before the account existed, for example in a container, says nothing about the account.
system_release_new_users() { # snapshot
    [ -e "$1/new/etc/passwd" ] || return 0
    awk -F '[: ]' 'FILENAME == ARGV[1] { used[$1]; next } FILENAME == ARGV[2] { known[$1]; used[$3]; next }
        !($1 in known) && !($3 in used) { print $1, $3 }' "$1/processes" "$1/old/etc/passwd" "$1/new/etc/passwd" >"$1/users"
    while read -r system_name system_uid; do
        system_require_no_process "$system_name" "$system_uid"
        system_list_scope "$1" >"$1/now"
        awk -F '\t' -v uid="$system_uid" 'FILENAME == ARGV[1] { old[$1]; if ($5 == uid) exit; next }
            $5 == uid && $2 != "content" && !($1 in old) { print $1 }' "$1/before" "$1/now" | sort -u |
            while IFS= read -r system_path; do system_move_away "$system_path"; done
    done <"$1/users"
}

# Reverts the recorded change of an account file, and keeps what others have changed since, such as a password.
system_restore_account_file() ( # snapshot path
    # The tools of the shadow suite use this lock file, and break the lock if its process has ended.
    system_tries=15
    until (set -C && printf '%s' $$ >"$2.lock") 2>/dev/null; do
        [ $((system_tries -= 1)) != 0 ] || rb_fail "cannot create the lock file $2.lock"
        sleep 1
        [ -d "/proc/$(tr -dc 0-9 <"$2.lock")/fd" ] || rm -f -- "$2.lock"
    done
    system_lock=$2.lock
    trap 'rm -f -- "$system_lock"' EXIT
    cp -a -T --remove-destination -- "$1/old$2" /etc/.runbook-new
    awk -F : -v OFS=: -v file="$2" '
        function has(list, member) { return index("," list ",", "," member ",") }
        function revert_members(was, became, is,    all, count, i, result) {
            count = split(was "," is, all, ",")
            for (i = 1; i <= count; i++) {
                if (all[i] == "" || has(result, all[i])) continue
                if (has(became, all[i]) && !(has(was, all[i]) && has(is, all[i]))) continue
                result = result (result == "" ? "" : ",") all[i]
            }
            return result
        }
        function print_removed_after(key) {
            while ((key in following) && !((key = following[key]) in new) && !(key in current) && !printed[key]++) print old[key]
        }
        { key = $1 ":" (++occurrences[FILENAME, $1]) }
        FILENAME == ARGV[1] { old[key] = $0; following[previous] = key; previous = key; next }
        FILENAME == ARGV[2] { new[key] = $0; next }
        (key in new) && !(key in old) { next }
        (key in new) && old[key] != new[key] {
            split(old[key], old_fields, ":")
            split(new[key], new_fields, ":")
            for (field = 2; field <= NF; field++) {
                if ($field "" == new_fields[field] "") $field = old_fields[field]
                else if (field == 4 && file ~ /group|gshadow/) $field = revert_members(old_fields[4], new_fields[4], $4)
            }
        }
        { current[key] = $0; order[++lines] = key }
        END {
            print_removed_after("")
            for (line = 1; line <= lines; line++) { print current[order[line]]; print_removed_after(order[line]) }
            for (key in old) print_removed_after(key)
        }' "$1/old$2" "$1/new$2" "$2" >/etc/.runbook-new
    system_install_new_file "$2"
    # nscd fails if its daemon is not running, and then there is no cache.
    case $2 in /etc/passwd | /etc/group) nscd -i "${2##*/}" >/dev/null 2>&1 || : ;; esac
)

system_require_free_id() { # passwd|group id
    system_item=$(getent "$1" "$2") || return 0
    system_refuse "the ID $2 already belongs to ${system_item%%:*}. Choose another ID"
}

system_group_plan() {
    if ! system_entry=$(getent group "$system_opt_name"); then
        [ "$system_opt_state" = present ] || return 0
        [ -z "${system_opt_gid-}" ] || system_require_free_id group "$system_opt_gid"
        echo "create the group${system_opt_gid+ with GID $system_opt_gid}"
        return
    fi
    system_gid=$(printf '%s\n' "$system_entry" | cut -d : -f 3)
    if [ "$system_opt_state" = absent ]; then
        system_item=$(awk -F : -v gid="$system_gid" '$4 == gid { print $1; exit }' /etc/passwd)
        [ -z "$system_item" ] || system_refuse "$system_opt_name is the primary group of $system_item. Change or remove that user first"
        echo "remove the group with GID $system_gid"
    elif [ "${system_opt_gid-$system_gid}" != "$system_gid" ]; then
        system_require_free_id group "$system_opt_gid"
        echo "gid: $system_gid -> $system_opt_gid"
    fi
}

system_group_apply() {
    system_await_program
    system_differences=$(system_group_plan)
    system_exit_if_unchanged "$system_differences"
    system_begin_snapshot "$system_record/change" "$(system_print_account_scope)"
    case $system_differences in
        create*) system_run groupadd ${system_opt_gid+-g "$system_opt_gid"} ${system_opt_system+-r} -- "$system_opt_name" ;;
        remove*) system_run groupdel -- "$system_opt_name" ;;
        gid*) system_run groupmod -g "$system_opt_gid" -- "$system_opt_name" ;;
    esac
}

system_group_undo() {
    system_user_undo
}

# Sets the system_user_ variables, and fails if the user does not exist.
system_read_user() {
    system_entry=$(getent passwd "$system_opt_name") || return 1
    IFS=: read -r _ _ system_user_uid system_user_gid system_user_comment system_user_home system_user_shell <<END
$system_entry
END
}

system_print_group_field() { # group field
    system_entry=$(getent group "$1") || system_refuse "the group $1 does not exist. Create it in an earlier \`group\` step"
    printf '%s\n' "$system_entry" | cut -d : -f "$2"
}

system_print_difference() { # option current wanted
    [ "$2" = "$3" ] || printf '%s\n' "$1: ${2:-(none)} -> ${3:-(none)}"
}

system_print_sorted_list() { # item...
    printf '%s\n' "$@" | sort -u | paste -s -d ,
}

# shellcheck disable=SC2086 # group names contain no spaces
system_user_plan() {
    if [ "$system_opt_state" = absent ]; then
        system_read_user || return 0
        system_require_no_process "$system_opt_name" "$system_user_uid"
        echo "remove the user with UID $system_user_uid, and keep its files"
        return
    fi
    system_gid='' system_groups=''
    [ -z "${system_opt_group-}" ] || system_gid=$(system_print_group_field "$system_opt_group" 3)
    for system_item in ${system_opt_groups-}; do system_groups="$system_groups $(system_print_group_field "$system_item" 1)"; done
    if ! system_read_user; then
        [ -z "${system_opt_uid-}" ] || system_require_free_id passwd "$system_opt_uid"
        echo "create the user${system_opt_uid+ with UID $system_opt_uid}"
        return
    fi
    [ "${system_opt_uid-$system_user_uid}" = "$system_user_uid" ] || system_require_free_id passwd "$system_opt_uid"
    system_print_difference uid "$system_user_uid" "${system_opt_uid-$system_user_uid}"
    system_print_difference group "$system_user_gid" "${system_gid:-$system_user_gid}"
    system_print_difference comment "$system_user_comment" "${system_opt_comment-$system_user_comment}"
    system_print_difference home "$system_user_home" "${system_opt_home-$system_user_home}"
    system_print_difference shell "$system_user_shell" "${system_opt_shell-$system_user_shell}"
    if [ -n "${system_opt_groups+set}" ]; then
        system_current=$(awk -F : -v user="$system_opt_name" 'index("," $4 ",", "," user ",") { print $1 }' /etc/group)
        system_print_difference groups "$(system_print_sorted_list $system_current)" \
            "$(system_print_sorted_list $system_groups ${system_opt_append+$system_current})"
    fi
    if system_password_differs; then echo "set the password"; fi
    [ -z "${system_opt_create_home-}" ] || [ -e "${system_opt_home-$system_user_home}" ] || echo "create the home directory"
}

system_password_differs() {
    [ -n "${system_opt_password+set}" ] && [ "$(getent shadow "$system_opt_name" | cut -d : -f 2)" != "$system_opt_password" ]
}

system_print_user_scope() { # home
    system_print_account_scope
    system_root=$(realpath -m -- "$1")
    until [ -e "${system_root%/*}/" ]; do system_root=${system_root%/*}; done
    printf 'names 0 %s\n' "$system_root" "/var/mail/$system_opt_name"
    # usermod also gives the new IDs to the files in the home directory.
    case $system_differences in uid:* | group:*) printf '%s\n' "attributes 1000 $system_root" ;; esac
    system_print_data_scope "$system_opt_name"
}

system_user_apply() {
    system_await_program
    case ${system_opt_password-x} in '' | *[:[:space:]]*) system_refuse "\`password\` must be a hash, as \`openssl passwd -6\` prints it" ;; esac
    system_differences=$(system_user_plan)
    system_exit_if_unchanged "$system_differences"
    system_read_user || system_user_home=$(useradd -D | sed -n 's/^HOME=//p')/$system_opt_name
    system_home=${system_opt_home-$system_user_home}
    system_begin_snapshot "$system_record/change" "$(system_print_user_scope "$system_home")"
    if [ "$system_opt_state" = absent ]; then
        [ -z "$system_differences" ] || system_run userdel -- "$system_opt_name"
        return
    fi
    set -- ${system_opt_uid+-u "$system_opt_uid"} ${system_opt_group+-g "$system_opt_group"} \
        ${system_opt_home+-d "$system_opt_home"} ${system_opt_shell+-s "$system_opt_shell"}
    [ -z "${system_opt_comment+set}" ] || set -- "$@" -c "$system_opt_comment"
    [ -z "${system_opt_groups+set}" ] || set -- "$@" -G "$(printf '%s' "$system_opt_groups" | tr ' ' ,)"
    [ -z "${system_opt_create_home-}" ] || (umask 022 && mkdir -p -- "$(dirname -- "$system_home")")
    if system_read_user; then
        [ $# = 0 ] || system_run usermod "$@" ${system_opt_append+-a} -- "$system_opt_name"
        [ -z "${system_opt_create_home-}" ] || [ -e "$system_home" ] || system_create_home "$system_home"
    else
        # useradd fails if the group that it would create exists.
        if getent group "$system_opt_name" >/dev/null; then set -- "$@" -N; fi
        if [ -n "${system_opt_create_home-}" ]; then set -- "$@" -m; else set -- "$@" -M; fi
        system_run useradd "$@" ${system_opt_system+-r} -- "$system_opt_name"
    fi
    if system_password_differs; then printf '%s\n' "$system_opt_name:$system_opt_password" | chpasswd -e; fi
}

system_create_home() { # path
    system_mode=$(awk '$1 == "HOME_MODE" { print $2 }' /etc/login.defs)
    system_mask=$(awk '$1 == "UMASK" { print $2 }' /etc/login.defs)
    if [ -d /etc/skel ]; then cp -R -P -T --preserve=mode -- /etc/skel/. "$1"; else mkdir -- "$1"; fi
    chmod -- "${system_mode:-$(printf %o $((0777 & ~0${system_mask:-22})))}" "$1"
    chown -R -h -- "$system_opt_name:" "$1"
}

system_user_undo() {
    system_await_program
    system_finish_snapshot "$system_record/change"
    system_release_new_users "$system_record/change"
    system_revert_snapshot "$system_record/change"
}
