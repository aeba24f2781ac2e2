# Sets SELinux labels. As in Ansible, a replaced file keeps its label and a new path gets the label of the policy. A rename
# changes no label, so a path gets its label while it is staged. Without SELinux, these functions start no process.
#
# rb_label_request is "USER:ROLE:TYPE:LEVEL" if the step asks for a label (SelinuxLabel.java), and is otherwise empty. An
# empty part stays as it is, and the part "_default" comes from the policy.
# Globals: rb_enforcing rb_inherited_label rb_label rb_label_class rb_label_error rb_label_request rb_lists rb_new_label
#   rb_old_label rb_policy_label

rb_has_selinux() {
    [ -e /sys/fs/selinux/enforce ]
}

rb_with_label() { # request function argument...
    if rb_has_selinux; then rb_label_request=$1; fi
    shift
    "$@"
}

# Sets rb_label, which is empty if the path has no label.
rb_read_label() { # path
    rb_label=$(rb_stat_entry %C "$1" 2>/dev/null) || rb_label=
    case $rb_label in *:*:*) ;; *) rb_label= ;; esac
}

# Sets rb_label_class to the name by which the policy knows the type of a path.
rb_find_label_class() { # path
    if rb_is_link "$1"; then rb_label_class=lnk_file; elif [ -d "$1" ]; then rb_label_class=dir; else rb_label_class='file'; fi
}

# The packages of a policy depend on matchpathcon. A permissive host without it works with inherited labels too.
rb_can_read_policy() {
    # A privileged container may see the SELinux of its host, and have no policy. libselinux makes the same test.
    [ -e /etc/selinux/config ] || return 1
    if rb_has_command matchpathcon; then return 0; fi
    # The file has no line break.
    read -r rb_enforcing </sys/fs/selinux/enforce || :
    [ "$rb_enforcing" != 0 ] || return 1
    rb_fail "cannot find the SELinux label for $rb_path, because matchpathcon is not installed on this host." \
        "Install the package libselinux-utils, or selinux-utils on Debian"
}

# Sets rb_policy_label, which is empty where the policy assigns no label, as in /tmp.
rb_find_policy_label() { # physical-path class
    rb_policy_label=
    rb_can_read_policy || return 0
    rb_policy_label=$(matchpathcon -n -m "$2" "$1") || rb_fail "matchpathcon did not report the SELinux label for $rb_path"
    case $rb_policy_label in *:*:*) ;; *) rb_policy_label= ;; esac
}

# Sets rb_new_label to a label with the parts that the step requests.
rb_merge_label() { # label label-of-policy
    local label="$1" policy="${2:-$1}" request
    rb_new_label=$label
    [ -n "$rb_label_request" ] && [ -n "$label" ] || return 0
    label=$label: request=$rb_label_request: policy=$policy:
    rb_new_label=
    for _ in user role type; do
        rb_append_label_part "${label%%:*}" "${request%%:*}" "${policy%%:*}"
        label=${label#*:} request=${request#*:} policy=${policy#*:}
    done
    # A level may contain colons, and some policies have no levels.
    [ -z "$label" ] || rb_append_label_part "${label%:}" "${request%:}" "${policy%:}"
    rb_new_label=${rb_new_label#:}
}

rb_append_label_part() { # current requested of-policy
    case $2 in '') ;; _default) shift 2 ;; *) shift ;; esac
    rb_new_label=$rb_new_label:$1
}

# Sets rb_label to the label of an existing version of rb_path, and rb_new_label to what the step makes of it.
rb_plan_kept_label() { # path
    rb_policy_label=
    case :$rb_label_request: in *:_default:*)
        rb_find_label_class "$1"
        rb_find_policy_label "$rb_path" "$rb_label_class"
        ;;
    esac
    rb_read_label "$1"
    rb_merge_label "$rb_label" "$rb_policy_label"
}

# Sets rb_new_label for a new path. It is empty if the path keeps the label that it inherits.
rb_plan_new_label() { # physical-path class path-with-inherited-label
    rb_find_policy_label "$1" "$2"
    rb_label=$rb_policy_label
    [ -n "$rb_label" ] || [ -z "$rb_label_request" ] || rb_read_label "$3"
    rb_merge_label "$rb_label" "$rb_policy_label"
}

# Fails for the file systems on which Ansible sets no labels, and for any mount that has one label for all its files.
rb_supports_labels() {
    local path="$1" mount_details
    if rb_is_link "$path"; then path=${path%/*}/.; fi
    mount_details=$(findmnt -n -f -d backward -o FSTYPE,OPTIONS -T "$path") || return 0
    case $mount_details, in fuse* | nfs* | vboxsf* | ramfs* | 9p* | vfat*) return 1 ;; *[\ ,]seclabel,*) ;; *) return 1 ;; esac
}

rb_set_label() { # path label [option-of-chcon]
    local path="$1" label="$2" dereference
    [ -n "$label" ] || return 0
    rb_read_label "$path"
    [ "$rb_label" != "$label" ] || [ $# = 3 ] || return 0
    case $path in /proc/self/fd/[78]) dereference=--dereference ;; *) dereference=-h ;; esac
    rb_label_error=$(chcon "$dereference" ${3:+"$3"} -- "$label" "$path" 2>&1) || rb_reject_label "$path" "$label"
}

rb_reject_label() { # path label
    ! rb_supports_labels "$1" || rb_fail "cannot set the SELinux label $2 for $rb_path: ${rb_label_error#chcon: }"
}

# cp reports no error if it cannot copy a label.
rb_copy_label() { # from to [option-of-chcon]
    rb_has_selinux || return 0
    rb_read_label "$1"
    rb_set_label "$2" "$rb_label" ${3:+"$3"}
}

# Labels a path that is to become rb_path. The original need not exist, and counts only if it has the same type.
rb_label_staged_path() { # staged [original]
    local original_class
    rb_has_selinux || return 0
    original_class=
    if [ $# = 2 ] && rb_exists "$2"; then
        rb_find_label_class "$2"
        original_class=$rb_label_class
    fi
    rb_find_label_class "$1"
    if [ "$rb_label_class" = "$original_class" ]; then
        rb_plan_kept_label "$2"
    else
        rb_plan_new_label "$rb_path" "$rb_label_class" "$1"
    fi
    rb_set_label "$1" "$rb_new_label"
}

# Creates a directory in the working directory. The kernel gives it its name and its label together.
rb_make_directory() { # ./name [option-of-mkdir...]
    local new_directory="$1"
    rb_new_label=
    if rb_has_selinux && rb_supports_labels .; then rb_plan_new_label "${PWD%/}/${new_directory#./}" dir .; fi
    shift
    mkdir ${rb_new_label:+"--context=$rb_new_label"} "$@" -- "$new_directory"
}

# Labels a private directory that is to become rb_path, and everything in it. Paths with one label share their processes.
rb_label_staged_tree() { # directory
    local directory="$1" name_format label_class
    rb_has_selinux || return 0
    rb_read_label "$directory"
    rb_inherited_label=$rb_label rb_lists=$rb_run/labels
    name_format=$(printf '%s/' "$rb_path" | sed 's/[%\\]/&&/g')%P
    for label_class in dir file lnk_file; do
        find "$directory" -type "${label_class%"${label_class#?}"}" -fprint0 "$rb_lists.staged" -printf "$name_format\\0" >"$rb_lists.paths"
        if rb_can_read_policy; then set -- matchpathcon -n -m "$label_class"; else set -- printf '<<none>>\n%.0s'; fi
        xargs -0 -r "$@" <"$rb_lists.paths" >"$rb_lists.policy" ||
            rb_fail "matchpathcon did not report the SELinux labels for $rb_path"
        tr '\n' '\000' <"$rb_lists.policy" | paste -z - "$rb_lists.staged" >"$rb_lists.pairs"
        sort -u -o "$rb_lists.policy" "$rb_lists.policy"
        while IFS= read -r rb_policy_label; do rb_label_listed_paths "$directory"; done <"$rb_lists.policy"
    done
    rm -- "$rb_lists.staged" "$rb_lists.paths" "$rb_lists.policy" "$rb_lists.pairs"
}

# Labels the paths of the tree for which the policy has rb_policy_label.
rb_label_listed_paths() { # directory
    case $rb_policy_label in
        *:*:*) rb_merge_label "$rb_policy_label" "$rb_policy_label" ;;
        *) rb_merge_label "${rb_label_request:+$rb_inherited_label}" '' ;;
    esac
    [ -n "$rb_new_label" ] || return 0
    rb_label_error=$(sed -zn "s/^$rb_policy_label\\t//p" "$rb_lists.pairs" | xargs -0 chcon -h -- "$rb_new_label" 2>&1) ||
        rb_reject_label "$1" "$rb_new_label"
}

# Sets rb_old_label and rb_new_label if the step requests another label for the pinned entry, and otherwise clears them.
rb_compare_label() {
    rb_old_label='' rb_new_label=''
    [ -n "$rb_label_request" ] || return 0
    rb_plan_kept_label "$rb_pinned"
    if [ "$rb_new_label" = "$rb_label" ] || ! rb_supports_labels "$rb_path"; then rb_new_label=''; else rb_old_label=$rb_label; fi
    # The fields of a record are separated by spaces.
    case $rb_old_label$rb_new_label in *' '*)
        rb_refuse "cannot record the SELinux label \"$rb_old_label\" of $rb_path, because mcstransd translates it. Stop that service"
        ;;
    esac
}

# Gives the pinned entry its earlier label, unless somebody has given it another type since. The levels are not
# compared, because the kernel may spell a level differently than the step did.
rb_undo_label() { # old new
    rb_has_selinux || return 0
    rb_read_label "$rb_pinned"
    if [ "$rb_label" = "$1" ] || [ "${rb_label%"${rb_label#*:*:*:}"}" = "${2%"${2#*:*:*:}"}" ]; then
        rb_set_label "$rb_pinned" "$1"
    else
        rb_send_message note "$rb_path was given the SELinux label $rb_label after this run had changed it. The rollback has kept that label."
    fi
}

# Stores the label of the entry that the change in rb_record is about to retain. restorecon and a relabeling at boot give a
# retained path the label of its holding directory, with which a file such as authorized_keys would lock its user out.
rb_record_label() {
    rb_has_selinux || return 0
    rb_read_label "$rb_leaf"
    printf '%s\n' "$rb_label" >"$rb_record.label"
}

# Gives a retained path its recorded label. The policy labels the contents of a relabeled directory, and a path that was
# retained before the host had SELinux.
rb_restore_recorded_label() {
    local retained_path="$1" record="$2" recorded_label
    rb_has_selinux || return 0
    recorded_label=
    if [ -e "$record.label" ]; then
        # Only the name of the file is synced, so a power failure may have emptied it.
        read -r recorded_label <"$record.label" || return 0
        rb_read_label "$retained_path"
        [ "$rb_label" != "$recorded_label" ] || return 0
    fi
    rb_label_by_policy "$retained_path"
    # The policy may no longer have the type, which must not stop a rollback.
    [ -z "$recorded_label" ] || chcon -h -- "$recorded_label" "$retained_path" 2>/dev/null ||
        rb_send_message note "$rb_path could not get its earlier SELinux label $recorded_label back."
}

# For a copy in the run's directory that has no recorded label. A relabeling gives such copies the type of /var/lib.
rb_repair_relabeled_copy() { # copy
    rb_has_selinux || return 0
    rb_read_label "$1"
    case $rb_path//$rb_label: in /var/lib/*) ;; *//*:*:var_lib_t:*) rb_label_by_policy "$1" ;; esac
}

# Gives a path or tree that returns to rb_path the labels that a relabeling would have given it there.
rb_label_by_policy() { # path
    rb_has_command matchpathcon || return 0
    # The subshell protects the request of an action that undoes its earlier attempt.
    if [ -d "$1" ] && ! rb_is_link "$1"; then
        (rb_with_label '' rb_label_staged_tree "$1")
    else
        (rb_with_label '' rb_label_staged_path "$1")
    fi
}
