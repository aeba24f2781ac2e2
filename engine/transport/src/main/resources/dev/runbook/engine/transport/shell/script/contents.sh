# The options of the actions in path-actions.sh, and the actions that take their content from a file on the host.
# Globals: rb_edited_sum rb_expected_sum rb_if_exists rb_is_concealed rb_mode rb_name rb_pid rb_secrecy rb_sum rb_validator
#   rb_validator_seconds rb_work_path

# Prints the ID of a user or group, or nothing if the name is unknown. Only getent knows the accounts of a directory
# service such as LDAP, but it is not on every host.
rb_print_account_id() { # passwd|group name
    local text item
    if rb_has_command getent; then
        text=$(getent -- "$1" "$2") || [ $? = 2 ] || return 1
        text=${text#*:*:}
        printf '%s' "${text%%:*}"
        return 0
    fi
    while IFS=: read -r rb_name _ item _; do
        [ "$rb_name" = "$2" ] || continue
        printf '%s' "$item"
        return 0
    done <"/etc/$1"
}

# Calls the function of a path action with IDs in place of the names of the owner and group.
rb_with_account_ids() { # function number path mode owner group argument...
    local path_function="$1" change_number="$2" wanted="$3" owner_id="$5" owner="$5" group_id="$6" group="$6"
    case $owner in *[!0-9]*)
        owner_id=$(rb_print_account_id passwd "$owner")
        [ -n "$owner_id" ] || rb_fail "user $owner does not exist"
        ;;
    esac
    case $group in *[!0-9]*)
        group_id=$(rb_print_account_id group "$group")
        [ -n "$group_id" ] || rb_fail "group $group does not exist"
        ;;
    esac
    rb_mode=$4
    shift 6
    "$path_function" "$change_number" "$wanted" "$rb_mode" "$owner_id" "$group_id" "$@"
}

# Sets rb_mode to the octal result of clauses such as "u=rw,g+X". Each clause is an octal mode, or has one class and one
# operator (FileMode.java). chmod cannot do this work, because it treats the setgid bit of a directory unlike Ansible.
rb_evaluate_mode() { # clauses current-mode path
    local current_mode="$2" path="$3" clauses clause class bits
    rb_mode=$((0$current_mode))
    clauses=$1,
    while [ -n "$clauses" ]; do
        clause=${clauses%%,*}
        clauses=${clauses#*,}
        case $clause in
            u*) class=04700 ;;
            g*) class=02070 ;;
            o*) class=01007 ;;
            *)
                rb_mode=$((0$clause))
                continue
                ;;
        esac
        bits=0
        case $clause in *r*) bits=$((bits | 0444)) ;; esac
        case $clause in *w*) bits=$((bits | 0222)) ;; esac
        case $clause in *x*) bits=$((bits | 0111)) ;; esac
        case $clause in *X*) if [ -d "$path" ] || [ $((rb_mode & 0111)) != 0 ]; then bits=$((bits | 0111)); fi ;; esac
        case $clause in *s*) bits=$((bits | 06000)) ;; esac
        case $clause in *t*) bits=$((bits | 01000)) ;; esac
        case $clause in ?*u*) bits=$((bits | (rb_mode >> 6 & 7) * 0111)) ;; esac
        case $clause in ?*g*) bits=$((bits | (rb_mode >> 3 & 7) * 0111)) ;; esac
        case $clause in ?*o*) bits=$((bits | (rb_mode & 7) * 0111)) ;; esac
        case $clause in
            ?+*) rb_mode=$((rb_mode | bits & class)) ;;
            ?-*) rb_mode=$((rb_mode & ~(bits & class))) ;;
            *) rb_mode=$((rb_mode & ~class | bits & class)) ;;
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
    local candidate error
    # Some programs take the format of a file from its extension.
    candidate=$rb_held/candidate
    if [ "$rb_held" != "$rb_holding" ]; then
        # The validator may close the descriptors that it inherits.
        read -r rb_pid _ </proc/self/stat
        candidate=/proc/$rb_pid/fd/6/candidate
    fi
    case ${rb_path##*/} in ?*.*) candidate=$candidate.${rb_path##*.} ;; esac
    rb_rename "$rb_held/new" "$candidate"
    rb_try_with_timeout "$rb_validator_seconds" sh -c "umask $rb_umask; exec $rb_validator" validate "$candidate" \
        >"$rb_held/output" 2>&1
    case $rb_code in
        0)
            rm -- "$rb_held/output"
            rb_rename "$candidate" "$rb_held/new"
            return 0
            ;;
        124 | 125 | 126 | 127 | 137) rb_check_exit_status "$rb_code" "$rb_validator_seconds" "${rb_validator%% *}" ;;
    esac
    error="the new content of $rb_path failed validation: ${rb_validator%% *} exited with status $rb_code"
    # A validator often quotes the file, and the controller cannot mask the secrets in a file of the host.
    case $rb_is_concealed:$(stat -c %a -- "$candidate") in yes:* | *[0-3])
        cat -- "$rb_held/output" >"$rb_record.validation"
        rb_fail "$error. The file is private, so the output stays on the host, in $rb_record.validation"
        ;;
    esac
    cat -- "$rb_held/output" >&2
    rb_fail "$error"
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
    local record="$1" path="$2" mode="$3" uid="$4" gid="$5" base64="$8" size="$9" sha256="${10}"
    rb_begin_path_change "$record"
    rb_require_target "$path"
    rb_secrecy=$6 rb_edited_sum=$7
    [ -f "$rb_leaf" ] || rb_require_edited_version "$rb_leaf"
    rb_write_file "$record" "$rb_path" "$mode" "$uid" "$gid" '' base64 "$base64" "$size" "$sha256"
}

# Edits a file without the controller. The content stays inside the shell and is never an argument of another process.
rb_replace_text() { # record path mode uid gid text replacement
    local record="$1" path="$2" mode="$3" uid="$4" gid="$5" current="$6" replacement="$7" text new_text old_sum new_sum
    rb_begin_path_change "$record"
    rb_open_source "$path"
    text=$(cat -- "$rb_source" && echo .)
    text=${text%.}
    case $text in
        *"$current"*) new_text=${text%%"$current"*}$replacement${text#*"$current"} ;;
        *"$replacement"*) new_text=$text ;;
        *) rb_refuse "$path has changed since the plan was created" ;;
    esac
    old_sum=$(printf '%s' "$text" | sha256sum)
    new_sum=$(printf '%s' "$new_text" | sha256sum)
    rb_edit_file "$record" "$path" "$mode" "$uid" "$gid" public "${old_sum%% *}" "$(printf '%s' "$new_text" | base64)" \
        "$(printf '%s' "$new_text" | wc -c)" "${new_sum%% *}"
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
    local record="$1" path="$2" mode="$3" uid="$4" gid="$5" name="$6" source="$7"
    rb_begin_path_change "$record"
    rb_locate_upload "$source"
    rb_secrecy=$8
    [ -e "$rb_upload" ] || rb_refuse "the source $source does not exist"
    if [ -d "$rb_upload" ]; then
        [ -z "$rb_validator" ] || rb_refuse "\`validate\` requires a file as the source, but $source is a directory"
        rb_copy_tree "$record" "$path${name:+/$name}" "${mode#preserve}" "$uid" "$gid" "$rb_upload"
    else
        [ -n "$name" ] || rb_refuse "the source $source is not a directory"
        rb_copy_host_file "$record" "$path" "$mode" "$uid" "$gid" "$name" "$rb_upload" "${9:-}"
    fi
}

rb_copy_host_file() { # record path mode|preserve uid gid name-in-directory source [sha256]
    local record="$1" path="$2" mode="$3" uid="$4" gid="$5" name="$6" source="$7" source_details
    [ -f "$source" ] || rb_refuse "the source $source is not a regular file"
    rb_open_source "$source"
    rb_require_user_can_read "$rb_source"
    source_details=$(rb_stat_entry '%a %s' "$rb_source")
    rb_mode=$mode
    [ "$mode" != preserve ] || rb_mode=${source_details% *}
    rb_compute_sha256 "$rb_source"
    [ "$rb_sum" = "${8:-$rb_sum}" ] || rb_refuse "the source $source does not have the expected SHA-256 $8"
    rb_write_file "$record" "$path" "$rb_mode" "$uid" "$gid" "$name" file "$rb_source" "${source_details#* }" "$rb_sum"
}
