# The queries of PathComparison.java. If one fails, the step stays in the plan.
# Globals: rb_label_request rb_path rb_pinned

compare_print_encoded_file() { # path maximum-bytes
    [ -f "$1" ] && [ "$(stat -L -c %s -- "$1")" -le "$2" ] && base64 <"$1"
}

# A write replaces a symbolic link, so a link is never up to date.
compare_print_destination_hash() { # path name-in-directory
    local path="$1" name="$2"
    [ ! -d "$path" ] || path=$path/$name
    [ -f "$path" ] && [ ! -L "$path" ] && timeout 30 sha256sum <"$path"
}

# Prints the distinct lines that a command prints for the paths in a directory. Like rb_walk_tree, it skips retained
# files and does not follow links.
compare_summarize_tree() { # directory command...
    cd -P -- "$1" || return 1
    shift
    { timeout 30 find . -mindepth 1 -name '.runbook-*' -prune -o -exec "$@" {} + </dev/null || echo failed; } | sort -u
}

compare_print_tree_attributes() { # directory
    compare_summarize_tree "$1" stat -c '%f %u %g'
}

# Prints the attributes of the copied paths, provided that rb_copy_entry would write none of them.
compare_print_copy_attributes() { # source target keep|replace
    local source="$1" target="$2"
    [ -d "$target" ] || return 1
    # shellcheck disable=SC2016 # expanded by the inner shell
    compare_summarize_tree "$source" sh -c '
        target=$1 if_exists=$2
        shift 2
        for path; do
            copy=$target/$path
            if [ "$if_exists" = keep ] && { [ -e "$copy" ] || [ -L "$copy" ]; }; then continue; fi
            if [ -L "$path" ]; then
                text=$(readlink -n "$path" && echo .) && [ "$text" = "$(readlink -n "$copy" && echo .)" ]
            elif [ -d "$path" ]; then
                [ -d "$copy" ] && [ ! -L "$copy" ]
            else
                [ -f "$path" ] && [ -f "$copy" ] && [ ! -L "$copy" ] &&
                    sum=$(sha256sum <"$path") && [ "$sum" = "$(sha256sum <"$copy")" ]
            fi && stat -c "%f %u %g" "$copy" || exit 1
        done' compare "$target" "$3"
}

# Prints "same" if a path has the requested SELinux label, and "disabled" if the host has no SELinux.
compare_label() { # request path link|target|tree
    local request="$1" path="$2" scope="$3" line
    if ! rb_has_selinux; then
        printf disabled
        return 0
    fi
    # shellcheck disable=SC2034 # read by labels.sh
    rb_label_request=$request rb_pinned=$path
    [ "$scope" = link ] || rb_pinned=$(realpath -e -- "$path")
    rb_path=$rb_pinned
    rb_exists "$rb_path" || return 1
    rb_compare_label
    [ -z "$rb_new_label" ] || return 1
    if [ "$scope" = tree ] && [ -d "$rb_path" ]; then
        # The policy may have another label for each path.
        case :$request: in *:_default:*) return 1 ;; esac
        compare_summarize_tree "$rb_path" stat -c %C | while IFS= read -r line; do
            rb_merge_label "$line" ''
            [ "$rb_new_label" = "$line" ] || exit 1
        done
    fi
    printf same
}

compare_times() { # path accessed modified
    rb_has_time "$1" %.9X "$2" && rb_has_time "$1" %.9Y "$3" && printf same
}

compare_link_owner() { # path owner group
    [ -L "$1" ] || return 1
    case $2 in '' | "$(stat -c %u -- "$1")" | "$(stat -c %U -- "$1")") ;; *) return 1 ;; esac
    case $3 in '' | "$(stat -c %g -- "$1")" | "$(stat -c %G -- "$1")") printf same ;; esac
}
