# Checks the prerequisites that components need in order to restart. Each function sets rb_problem to the problem, or to
# an empty string if the prerequisite is met. These functions change nothing on the node.

rb_check_prerequisite() { # kind name user
    rb_problem=
    case $1 in
    image) rb_check_image "$2" ;;
    *) if [ -e "$2" ]; then rb_check_existing_path "$1" "$2" "$3"; else rb_check_missing_path "$1" "$2"; fi ;;
    esac
}

rb_check_existing_path() { # kind path user
    case $1 in
    file)
        if [ -d "$2" ]; then
            rb_problem="the path is a directory"
        elif [ -f "$2" ] && [ ! -s "$2" ]; then
            rb_problem="the file is empty"
        fi
        ;;
    regular-file | optional-file) [ -f "$2" ] || rb_problem="the path is not a regular file" ;;
    directory | optional-directory) [ -d "$2" ] || rb_problem="the path is not a directory" ;;
    socket) [ -S "$2" ] || rb_problem="the path is not a socket" ;;
    character-device) [ -c "$2" ] || rb_problem="the path is not a character device" ;;
    block-device) [ -b "$2" ] || rb_problem="the path is not a block device" ;;
    executable) { [ -f "$2" ] && [ -x "$2" ]; } || rb_problem="the file is not executable" ;;
    esac
    if [ -z "$rb_problem" ] && [ -n "$3" ]; then
        rb_can_read "$3" "$2" || rb_problem="user $3 cannot read it"
    fi
}

# Checks a missing path. A path that the kubelet creates itself may be missing, but nothing can be created below a
# dangling symbolic link.
rb_check_missing_path() { # kind path
    if [ -L "$2" ]; then
        rb_problem="the path is a dangling symbolic link"
        return 0
    fi
    case $1 in
    optional-directory) ;;
    optional-file)
        rb_find_parent "$2"
        [ -d "$rb_directory" ] || rb_problem="neither the file nor its directory exists"
        ;;
    *) rb_problem="the path does not exist" ;;
    esac
}

# Succeeds if the user can read the path. The kernel performs the check, so that groups, ACLs and all parent directories
# are taken into account.
rb_can_read() { # user path
    [ "$rb_uid" = 0 ] || return 0
    case $1 in root | 0)
        [ -r "$2" ]
        return
        ;;
    esac
    if rb_has_command setpriv; then
        rb_group=$(id -g -- "$1" 2>/dev/null) || return 1
        setpriv --reuid "$1" --regid "$rb_group" --init-groups -- test -r "$2" </dev/null 2>/dev/null
    elif rb_has_command runuser; then
        runuser -u "$1" -- test -r "$2" </dev/null 2>/dev/null
    fi
}

# Checks whether the container runtime has an image. An unresponsive runtime is a separate problem. Its images are
# unknown, so the image is not reported as missing.
rb_check_image() { # name
    rb_detect_runtime || return 0
    if [ "$rb_client" = crictl ]; then
        # Use inspecti instead of listing the images by name, because containerd ignores the name and lists all images.
        if rb_output=$(rb_run_crictl inspecti "$1" 2>&1); then return 0; fi
        case $rb_output in
        *"no such image"*)
            rb_problem="the image is not present in the container runtime"
            return 0
            ;;
        esac
        rb_has_command ctr || return 0
    fi
    rb_list=$(timeout 15 ctr -n k8s.io images ls -q 2>/dev/null) || return 0
    # An image name that has both a tag and a digest is stored under the digest only.
    rb_wanted=${1%@*}
    case $1 in
    *@*)
        case ${rb_wanted##*/} in *:*) rb_wanted=${rb_wanted%:*} ;; esac
        rb_wanted=$rb_wanted@${1#*@}
        ;;
    esac
    for rb_image in $rb_list; do
        case $rb_image in
        "$1" | "$rb_wanted" | "docker.io/$1" | "docker.io/library/$1") return 0 ;;
        esac
    done
    rb_problem="the image is not present in the container runtime"
}

rb_print_prerequisite_problem() { # kind name user
    rb_check_prerequisite "$1" "$2" "$3"
    printf '%s' "$rb_problem"
}

rb_has_prerequisites() { # (kind name user)...
    while [ $# -gt 0 ]; do
        if [ "$1" = image ] && rb_is_known_image "$2"; then
            shift 3
            continue
        fi
        rb_check_prerequisite "$1" "$2" "$3"
        [ -z "$rb_problem" ] || {
            printf '%s: %s' "$2" "$rb_problem"
            return 1
        }
        shift 3
    done
}
