# Creates, finds and deletes holding directories. A holding directory is private, is on the file system of the changed
# path, and holds the staged file and the retained original of one change (path-records.sh).
# docs/maintainers/hosts.md explains the "Reads" and "Sets" comments.
# Globals: rb_directory rb_exposed_access rb_held rb_holding rb_holding_identity rb_holding_record rb_identity rb_name rb_record
#   rb_slot rb_staging_prefix rb_text

# Sets rb_holding to the holding directory of rb_record, which need not exist. For a member of a group, rb_holding_record
# is the record that owns the directory, and rb_slot is the "/NAME" that follows "new" and "original".
# Reads: rb_record
# Sets: rb_holding, rb_holding_identity, rb_holding_record, rb_slot, rb_staging_prefix
rb_read_holding_record() {
    rb_holding_record=$rb_record rb_slot=
    if [ -e "$rb_record.member" ]; then
        IFS= read -r rb_text <"$rb_record.member" || rb_read_logged_record
        rb_text=${rb_text%%//*}
        rb_holding_record=${rb_record%/*}/${rb_text%/*} rb_slot=/${rb_text#*/}
    fi
    rb_holding=$rb_holding_record.files rb_holding_identity=
    rb_read_whole_file "$rb_holding_record.holding" || return 0
    case $rb_text in /*//*//*)
        rb_holding=${rb_text%%//*}
        rb_text=${rb_text#*//}
        rb_staging_prefix=${rb_text%%//*}
        rb_holding_identity=${rb_text#*//}
        ;;
    esac
}

# Also sets rb_held to a name of that directory that no other user can replace.
# Reads: rb_record
# Sets: rb_held, rb_holding, rb_holding_record, rb_slot, rb_staging_prefix
rb_find_holding() {
    rb_read_holding_record
    rb_held=$rb_holding
    [ "$rb_holding" != "$rb_holding_record.files" ] || return 0
    # The name of a closed descriptor does not exist, even if another user creates the directory later.
    exec 6<&-
    rb_held=/proc/self/fd/6
    if ! rb_exists "$rb_holding" || rb_open_holding; then return 0; fi
    if [ -n "$rb_holding_identity" ] || [ -e "$rb_record" ]; then
        rb_stop_undo "$rb_holding is not the directory that this run created. Move that directory back"
    fi
    # The action was interrupted before it could reject the directory.
    rb_discard_unused_holding
}

# Whatever is not an empty directory was put there by another user, and stays.
rb_discard_unused_holding() {
    exec 6<&-
    (rb_enter_recorded_parent "$rb_holding" && rmdir -- "$rb_leaf" 2>/dev/null) || :
}

# Other users may be able to write to the directory that contains the holding directory. The identity alone cannot decide,
# because some file systems number their inodes again at every mount. A directory without an identity was never used.
# Sets rb_identity, and returns 1 if the directory cannot be trusted.
rb_open_holding() {
    local access
    if [ -d "$rb_holding" ] && command exec 6<"$rb_holding/." && rb_is_open_at 6 "$rb_holding" &&
        access=$(stat -c '%i:%.9W %u %A' -- "$rb_held/."); then
        rb_identity=${access%% *}
        if rb_is_private_access "${access#* }"; then
            if [ -n "$rb_holding_identity" ]; then rb_matches_identity "$rb_holding_identity"; else rb_is_empty "$rb_held"; fi && return 0
        fi
        if ! rb_is_shared_directory "$rb_held/.." && ! rb_is_shared_directory "$rb_held"; then return 0; fi
    fi
    return 1
}

# Reads: nothing
# Sets: nothing
rb_is_empty() { # readable-directory
    local directory="$1"
    set +f
    set -- "$directory"/* "$directory"/.[!.]* "$directory"/..?*
    [ $# = 3 ] && ! rb_exists "$1" && ! rb_exists "$2" && ! rb_exists "$3"
}

# Creates a private holding directory that a rename can reach from the working directory. Only a rename keeps hard links
# and every attribute, works on a full disk, and takes no time for a large tree. If the run's directory is on another
# file system, the top of the path's own file system is used, which programs are least likely to read.
# Reads: rb_parent, rb_path, rb_record
# Sets: rb_exposed_access, rb_held, rb_holding, rb_staging_prefix
rb_create_holding() {
    rb_try_to_create_holding || return
    [ -z "$rb_exposed_access" ] || rb_fail_without_private_directory "$rb_exposed_access"
}

# If the new directory is not private, removes it again and describes it in rb_exposed_access. Another user could replace
# a staged file in such a directory with a link, and so redirect the writes of root.
# Reads: rb_parent, rb_record
# Sets: rb_exposed_access, rb_held, rb_holding, rb_staging_prefix
rb_try_to_create_holding() {
    local top devices run_device device item
    rb_exposed_access=
    rb_staging_prefix=${rb_parent%/}/.runbook-$rb_run_id.$$.new
    top=$rb_parent
    rb_directory=$rb_parent
    set -- "$rb_parent"
    while [ "$rb_directory" != / ]; do
        rb_find_parent "$rb_directory"
        set -- "$@" "$rb_directory"
    done
    # The subvolumes of Btrfs share a mount, but have different device numbers.
    devices=$(stat --printf '%d ' -- "$rb_run" "$@") || return
    run_device=${devices%% *}
    devices=${devices#* }
    device=${devices%% *}
    if [ "$device" = "$run_device" ] && rb_is_same_mount "$1" "$rb_run"; then
        rb_holding=$rb_record.files
    else
        for item; do
            if [ "${devices%% *}" != "$device" ] || ! rb_is_same_mount "$1" "$item"; then break; fi
            if [ -w "$item" ]; then top=$item; fi
            devices=${devices#* }
        done
        # Another user must not be able to take the name first.
        { read -r rb_name </proc/sys/kernel/random/uuid; } 2>/dev/null || rb_name=$$
        rb_holding=${top%/}/.runbook-$rb_run_id.${rb_name%%-*}.${rb_record##*/}
    fi
    printf '%s' "$rb_holding//$rb_staging_prefix//" >"$rb_record.holding" || return
    if [ "$rb_holding" = "$rb_record.files" ]; then
        rb_held=$rb_holding
        mkdir -m 700 -- "$rb_holding"
        return
    fi
    (rb_enter_physical_directory "$top" || rb_fail_because_replaced "$top"; mkdir -m 700 -- "./${rb_holding##*/}") || return
    rb_held=/proc/self/fd/6 rb_holding_identity=
    if rb_open_holding; then
        printf '%s' "$rb_identity" >>"$rb_record.holding"
        return
    fi
    rb_exposed_access=$(rb_describe_access "$rb_holding") || rb_fail_because_replaced "$rb_holding"
    rb_discard_unused_holding
    rm -- "$rb_record.holding"
}

# Deletes the holding directory of a group of writes, unless another member still needs it.
# Reads: nothing
# Sets: nothing
rb_release_shared_holding() { # shared-record leaving-member|-
    [ -e "$1.holding" ] && [ ! -e "$1.displaced-original" ] || return 0
    if [ -e "$1" ]; then
        while read -r rb_name _; do
            [ "$rb_name" = "$2" ] || [ ! -e "$rb_run/path-$rb_name.member" ] || return 0
        done <"$1"
    fi
    (rb_delete_shared_holding "$1")
}

rb_delete_shared_holding() {
    local shared_record="$1" directory
    rb_record=$shared_record rb_staging_prefix=
    # A directory that another user has put in its place is not the run's to delete.
    (rb_find_holding) 4>/dev/null || return 0
    rb_find_holding
    if [ -e "$shared_record" ] && [ -n "$rb_staging_prefix" ]; then
        while read -r _ directory; do
            [ -n "$directory" ] || continue
            rb_staging_prefix=$directory${rb_staging_prefix##*/}
            rb_delete_staged_paths
        done <"$shared_record"
    fi
    rb_delete_record
}

# The directory is emptied through its descriptor, so that no other directory can take its place.
# Reads: rb_held, rb_holding
# Sets: nothing
rb_delete_holding() {
    [ -d "$rb_held" ] || return 0
    set +f
    rm -rf --one-file-system -- "${rb_held:?}"/* && rmdir -- "$rb_holding" || return
    # The record is on another file system. If the directory came back after a power failure, nothing would refer to it.
    [ ! -r "${rb_holding%/*}/" ] || sync "${rb_holding%/*}/"
}
