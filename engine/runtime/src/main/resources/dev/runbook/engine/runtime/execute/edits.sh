# The queries of EditedFileGuard. All items of their output end with a NUL byte.
# Globals: edits_result edits_verdict

# Prints how the last changing action of a run stands: ended, running, or unknown if it was killed without a result.
# Then prints the paths that have changed since that action ended, or since it began if it has not ended. The paths are
# relative to the given path, which is itself printed as an empty name.
# shellcheck disable=SC2154 # rb_root belongs to the engine's library
edits_list_changes() { # run path file|tree|linked-tree [source]
    local run="$1" path="$2" scope="$3"
    edits_verdict=$rb_root/runs/$run/verdict
    read -r _ edits_result _ <"$edits_verdict"
    if [ "$edits_result" != begun ]; then
        printf 'ended\000'
    elif rb_find_leftover "$rb_root/runs/$run"; then
        printf 'running\000'
    else
        printf 'unknown\000'
    fi
    case $scope in
        file) find -H "$path" -maxdepth 0 -cnewer "$edits_verdict" -printf '\0' ;;
        tree) if [ -d "$path" ] || [ -L "$path" ]; then edits_search_tree -P "$path"; fi ;;
        *) if [ -e "$path" ]; then edits_search_tree -H "$path" && edits_search_linked_directories "$path" "${4:-}"; fi ;;
    esac
}

# A copy writes through a link that stands in place of a directory of its source. An archive does so only within the
# destination.
edits_search_linked_directories() {
    local path="$1" source="$2" top name
    top=$(realpath -- "$path")
    find -H "$path" -mindepth 1 -ignore_readdir_race -type d \( -path /proc -o -path /sys -o -path /dev -o ! -readable \
        -o ! -executable \) -prune -o -type l -xtype d -printf '%P\n' | while IFS= read -r name; do
        if [ ! -d "$source" ]; then
            case $(realpath -- "$path/$name") in "${top%/}"/*) ;; *) continue ;; esac
        elif [ ! -d "$source/$name" ]; then
            continue
        fi
        edits_search_tree -H "$path/$name" "$(printf '%s/' "$name" | sed 's/[%\\]/&&/g')"
    done
}

# Unlike the modification time, the change time also reveals a file that was moved into place or copied with its times.
# A directory counts only if it was moved or got other attributes, and not for its entries.
edits_search_tree() { # link-option path [prefix-as-format]
    local link_option="$1" path="$2"
    find "$link_option" "$path" -ignore_readdir_race \
        -type d \( -name '.runbook-*' -o -samefile "$rb_root" -o -path /proc -o -path /sys -o -path /dev \
        -o ! -readable -o ! -executable \) -prune -o \
        \( -type f -o -type l -o -type d ! -newer "$edits_verdict" ! -samefile "$path" \) \
        -cnewer "$edits_verdict" -printf "${3:-}%P\\0"
}

# Prints the paths in a directory or an archive. Fails if they cannot be listed completely.
edits_list_members() { # source
    local names
    if [ -d "$1" ]; then
        find -H "$1" -mindepth 1 -printf '%P\0'
        return
    fi
    [ -f "$1" ]
    unset TAR_OPTIONS UNZIP UNZIPOPT ZIPINFO ZIPINFOOPT
    case $(od -A n -N 4 -t x1 "$1") in
        *'50 4b 0'[357]' 0'[468]) names=$(LC_ALL=C.UTF-8 unzip -Z1 /dev/stdin <"$1") ;;
        *) names=$(tar -t -f "$1" --quoting-style=literal) ;;
    esac
    printf '%s\n' "$names" | tr '\n' '\000'
}
