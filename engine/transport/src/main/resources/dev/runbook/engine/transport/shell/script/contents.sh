# The options of the actions in path-actions.sh, and the actions that take their content from a file on the host.

# Prints the ID of a user or group, or nothing if the name is unknown. Only getent knows the accounts of a directory
# service such as LDAP, but it is not on every host.
rb_print_account_id() { # passwd|group name
    if rb_has_command getent; then
        rb_text=$(getent -- "$1" "$2") || [ $? = 2 ] || return 1
        rb_text=${rb_text#*:*:}
        printf '%s' "${rb_text%%:*}"
        return 0
    fi
    while IFS=: read -r rb_name _ rb_item _; do
        [ "$rb_name" = "$2" ] || continue
        printf '%s' "$rb_item"
        return 0
    done <"/etc/$1"
}

# Calls the function of a path action with IDs in place of the names of the owner and group.
rb_with_account_ids() { # function number path mode owner group argument...
    rb_owner_id=$5 rb_group_id=$6
    case $5 in *[!0-9]*)
        rb_owner_id=$(rb_print_account_id passwd "$5")
        [ -n "$rb_owner_id" ] || rb_fail "user $5 does not exist"
        ;;
    esac
    case $6 in *[!0-9]*)
        rb_group_id=$(rb_print_account_id group "$6")
        [ -n "$rb_group_id" ] || rb_fail "group $6 does not exist"
        ;;
    esac
    rb_path_function=$1 rb_change_number=$2 rb_wanted=$3 rb_mode=$4
    shift 6
    "$rb_path_function" "$rb_change_number" "$rb_wanted" "$rb_mode" "$rb_owner_id" "$rb_group_id" "$@"
}

# Sets rb_mode to the octal result of clauses such as "u=rw,g+X". Each clause is an octal mode, or has one class and one
# operator (FileMode.java). chmod cannot do this work, because it treats the setgid bit of a directory unlike Ansible.
rb_evaluate_mode() { # clauses current-mode path
    rb_mode=$((0$2))
    rb_clauses=$1,
    while [ -n "$rb_clauses" ]; do
        rb_clause=${rb_clauses%%,*}
        rb_clauses=${rb_clauses#*,}
        case $rb_clause in
            u*) rb_class=04700 ;;
            g*) rb_class=02070 ;;
            o*) rb_class=01007 ;;
            *)
                rb_mode=$((0$rb_clause))
                continue
                ;;
        esac
        rb_bits=0
        case $rb_clause in *r*) rb_bits=$((rb_bits | 0444)) ;; esac
        case $rb_clause in *w*) rb_bits=$((rb_bits | 0222)) ;; esac
        case $rb_clause in *x*) rb_bits=$((rb_bits | 0111)) ;; esac
        case $rb_clause in *X*) if [ -d "$3" ] || [ $((rb_mode & 0111)) != 0 ]; then rb_bits=$((rb_bits | 0111)); fi ;; esac
        case $rb_clause in *s*) rb_bits=$((rb_bits | 06000)) ;; esac
        case $rb_clause in *t*) rb_bits=$((rb_bits | 01000)) ;; esac
        case $rb_clause in ?*u*) rb_bits=$((rb_bits | (rb_mode >> 6 & 7) * 0111)) ;; esac
        case $rb_clause in ?*g*) rb_bits=$((rb_bits | (rb_mode >> 3 & 7) * 0111)) ;; esac
        case $rb_clause in ?*o*) rb_bits=$((rb_bits | (rb_mode & 7) * 0111)) ;; esac
        case $rb_clause in
            ?+*) rb_mode=$((rb_mode | rb_bits & rb_class)) ;;
            ?-*) rb_mode=$((rb_mode & ~(rb_bits & rb_class))) ;;
            *) rb_mode=$((rb_mode & ~rb_class | rb_bits & rb_class)) ;;
        esac
    done
    rb_mode=$((rb_mode >> 9))$((rb_mode >> 6 & 7))$((rb_mode >> 3 & 7))$((rb_mode & 7))
}

# The validator is a shell command that finds the name of the staged file in $1.
rb_with_write_options() { # keep|replace validator seconds expected-sha256|missing work-path function argument...
    rb_if_exists=$1 rb_validator=$2 rb_validator_seconds=$3 rb_expected_sum=$4 rb_work_path=$5
    shift 5
    "$@"
}

rb_with_concealed_content() { # function argument...
    rb_is_concealed=yes
    "$@"
}

# Enters the directory of a file that is about to be written. With a work path, also sets rb_other to its name.
rb_enter_destination() { # path
    if [ -n "$rb_work_path" ]; then
        rb_require_private_parent "$rb_work_path"
        rb_keep_parent_open
        rb_work_path=$rb_path
        rb_require_work_parent "$1"
        rb_is_same_mount . "$rb_other_parent" || rb_refuse "$1 and $rb_work_path are on different file systems or mounts"
    elif [ -n "$rb_expected_sum" ]; then
        rb_require_work_parent "$1"
    else
        rb_require_parent "$1"
    fi
}

# Refuses if the entry is not as the plan saw it. rb_require_edited_version then guards the rest of the write.
rb_require_expected_version() { # sha256-of-new-content
    [ -n "$rb_expected_sum" ] || return 0
    rb_sum=missing
    if rb_exists "$rb_leaf"; then
        { [ -f "$rb_leaf" ] && rb_open_entry; } || rb_refuse "$rb_path is not a readable regular file"
        rb_compute_sha256 "$rb_pinned"
    fi
    case $rb_expected_sum:$rb_sum in
        "$rb_sum:$rb_sum") rb_edited_sum=$rb_sum ;;
        *":$1") rb_exit_already_done ;;
        missing:*) rb_refuse "$rb_path already exists with different content" ;;
        *) rb_refuse "$rb_path has changed since the plan was created: its SHA-256 is $rb_sum, expected $rb_expected_sum" ;;
    esac
}

# Installs the file or link at the work path. That name stays until the run ends, so a retry needs no new upload.
rb_install_work_file() { # record path
    rb_begin_path_change "$1"
    rb_enter_destination "$2"
    [ -f "$rb_other" ] || [ -L "$rb_other" ] || rb_refuse "$rb_work_path does not exist or is not a regular file"
    # Only a link may replace a link, because a file was probably meant to replace the link's target.
    if [ -L "$rb_leaf" ]; then [ -L "$rb_other" ]; else [ -f "$rb_leaf" ] || [ ! -e "$rb_leaf" ]; fi ||
        rb_refuse "$2 exists but is not a regular file"
    rb_create_holding
    ln -P -T -- "$rb_other" "$rb_held/new"
    rb_label_staged_path "$rb_held/new" "$rb_leaf"
    rb_install_staged_path public
}

# Deletes a path in a working directory if it is only a second name of rb_path.
rb_remove_second_name() { # second-name
    local second_name="$1" path="$rb_path"
    (
        if rb_enter_recorded_parent "$second_name" && rb_exists "$rb_leaf" && rb_exists "$path" && rb_is_same_inode "$rb_leaf" "$path"; then
            rm -- "$rb_leaf"
        fi
    )
}

rb_validate_staged_file() {
    # Some programs take the format of a file from its extension.
    rb_candidate=$rb_held/candidate
    if [ "$rb_held" != "$rb_holding" ]; then
        # The validator may close the descriptors that it inherits.
        read -r rb_pid _ </proc/self/stat
        rb_candidate=/proc/$rb_pid/fd/6/candidate
    fi
    case ${rb_path##*/} in ?*.*) rb_candidate=$rb_candidate.${rb_path##*.} ;; esac
    rb_rename "$rb_held/new" "$rb_candidate"
    rb_try_with_timeout "$rb_validator_seconds" sh -c "umask $rb_umask; exec $rb_validator" validate "$rb_candidate" \
        >"$rb_held/output" 2>&1
    case $rb_code in
        0)
            rm -- "$rb_held/output"
            rb_rename "$rb_candidate" "$rb_held/new"
            return 0
            ;;
        124 | 125 | 126 | 127 | 137) rb_check_exit_status "$rb_code" "$rb_validator_seconds" "${rb_validator%% *}" ;;
    esac
    rb_error="the new content of $rb_path failed validation: ${rb_validator%% *} exited with status $rb_code"
    # A validator often quotes the file, and the controller cannot mask the secrets in a file of the host.
    case $rb_is_concealed:$(stat -c %a -- "$rb_candidate") in yes:* | *[0-3])
        cat -- "$rb_held/output" >"$rb_record.validation"
        rb_fail "$rb_error. The file is private, so the output stays on the host, in $rb_record.validation"
        ;;
    esac
    cat -- "$rb_held/output" >&2
    rb_fail "$rb_error"
}

# Prints the file that the controller edits.
rb_read_editable_file() { # path maximum-bytes
    if [ ! -e "$1" ]; then
        rb_find_existing_ancestor "$1"
        [ ! -d "$rb_ancestor" ] || [ -x "$rb_ancestor" ] || rb_refuse "cannot enter directory $rb_ancestor: permission denied"
        rb_exit_not_found
    fi
    rb_open_source "$1"
    head -c "$2" -- "$rb_source"
}

# Replaces a file with its edited content, provided that the file is still the one that the controller has read.
rb_edit_file() { # record path mode uid gid public|secret old-sha256|missing base64 size sha256
    rb_begin_path_change "$1"
    rb_require_target "$2"
    rb_secrecy=$6 rb_edited_sum=$7
    [ -f "$rb_leaf" ] || rb_require_edited_version "$rb_leaf"
    rb_write_file "$1" "$rb_path" "$3" "$4" "$5" '' base64 "$8" "$9" "${10}"
}

# Edits a file without the controller. The content stays inside the shell and is never an argument of another process.
rb_replace_text() { # record path mode uid gid text replacement
    rb_begin_path_change "$1"
    rb_open_source "$2"
    rb_text=$(cat -- "$rb_source" && echo .)
    rb_text=${rb_text%.}
    case $rb_text in
        *"$6"*) rb_new_text=${rb_text%%"$6"*}$7${rb_text#*"$6"} ;;
        *"$7"*) rb_new_text=$rb_text ;;
        *) rb_refuse "$2 has changed since the plan was created" ;;
    esac
    rb_old_sum=$(printf '%s' "$rb_text" | sha256sum)
    rb_new_sum=$(printf '%s' "$rb_new_text" | sha256sum)
    rb_edit_file "$1" "$2" "$3" "$4" "$5" public "${rb_old_sum%% *}" "$(printf '%s' "$rb_new_text" | base64)" \
        "$(printf '%s' "$rb_new_text" | wc -c)" "${rb_new_sum%% *}"
}

# Undoes an edit and asks the controller to repeat it, if another program has changed the file.
rb_require_edited_version() { # file
    [ -n "$rb_edited_sum" ] || return 0
    rb_sum=missing
    if [ -f "$1" ]; then rb_compute_sha256 "$1"; fi
    [ "$rb_sum" != "$rb_edited_sum" ] || return 0
    rb_undo_recorded_change
    rb_print_mark outdated
    rb_refuse "another program changed $rb_path while this step was editing it"
}

rb_copy_host_path() { # record path mode|preserve uid gid name-in-directory source public|secret [sha256]
    rb_begin_path_change "$1"
    rb_locate_upload "$7"
    rb_secrecy=$8
    [ -e "$rb_upload" ] || rb_refuse "the source $7 does not exist"
    if [ -d "$rb_upload" ]; then
        [ -z "$rb_validator" ] || rb_refuse "\`validate\` requires a file as the source, but $7 is a directory"
        rb_copy_tree "$1" "$2${6:+/$6}" "${3#preserve}" "$4" "$5" "$rb_upload"
    else
        [ -n "$6" ] || rb_refuse "the source $7 is not a directory"
        rb_copy_host_file "$1" "$2" "$3" "$4" "$5" "$6" "$rb_upload" "${9:-}"
    fi
}

rb_copy_host_file() { # record path mode|preserve uid gid name-in-directory source [sha256]
    [ -f "$7" ] || rb_refuse "the source $7 is not a regular file"
    rb_open_source "$7"
    rb_require_user_can_read "$rb_source"
    rb_source_details=$(rb_stat_entry '%a %s' "$rb_source")
    rb_mode=$3
    [ "$3" != preserve ] || rb_mode=${rb_source_details% *}
    rb_compute_sha256 "$rb_source"
    [ "$rb_sum" = "${8:-$rb_sum}" ] || rb_refuse "the source $7 does not have the expected SHA-256 $8"
    rb_write_file "$1" "$2" "$rb_mode" "$4" "$5" "$6" file "$rb_source" "${rb_source_details#* }" "$rb_sum"
}
