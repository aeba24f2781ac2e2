# Checks the prerequisites that components need in order to restart. Each function sets rb_problem to the problem, or to
# an empty string if the prerequisite is met. These functions change nothing on the node.
# Globals: rb_credentials rb_credentials_account rb_line rb_need_answered rb_need_binary rb_need_capabilities rb_need_dynamic_user
#   rb_need_extra_groups rb_need_files rb_need_fragment rb_need_group rb_need_key rb_need_pid rb_need_reload rb_need_state
#   rb_need_user rb_output rb_problem

rb_check_prerequisite() {
    local kind="$1" name="$2" user="$3"
    rb_problem=
    case $kind in
    image) rb_check_image "$name" "$user" ;;
    unit) rb_check_unit "$name" "$user" ;;
    loaded-unit) rb_check_unit_is_loaded "$name" ;;
    *) if [ -e "$name" ]; then rb_check_existing_path "$kind" "$name" "$user"; else rb_check_missing_path "$kind" "$name"; fi ;;
    esac
}

rb_check_existing_path() {
    local kind="$1" path="$2" user="$3"
    case $kind in
    file)
        if [ -d "$path" ]; then
            rb_problem="the path is a directory"
        elif [ -f "$path" ] && [ ! -s "$path" ]; then
            rb_problem="the file is empty"
        fi
        ;;
    regular-file | optional-file) [ -f "$path" ] || rb_problem="the path is not a regular file" ;;
    directory | optional-directory) [ -d "$path" ] || rb_problem="the path is not a directory" ;;
    socket) [ -S "$path" ] || rb_problem="the path is not a socket" ;;
    character-device) [ -c "$path" ] || rb_problem="the path is not a character device" ;;
    block-device) [ -b "$path" ] || rb_problem="the path is not a block device" ;;
    executable) { [ -f "$path" ] && [ -x "$path" ]; } || rb_problem="the file is not executable" ;;
    esac
    if [ -z "$rb_problem" ] && [ -n "$user" ]; then
        rb_can_read "$user" "$path" || rb_problem="user ${user%%:*} cannot read it"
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

# Succeeds if a service can read the path. The kernel performs the check, so that groups, ACLs and all parent directories
# are taken into account.
rb_can_read() { # user:unit path [operator of test]
    local account="$1" path="$2" operator="${3:--r}" uid gid groups
    [ "$rb_uid" = 0 ] || return 0
    case ${account%%:*} in root | 0)
        [ -r "$path" ]
        return
        ;;
    esac
    rb_read_credentials "$account"
    [ -n "$rb_credentials" ] || return 0
    if [ "$rb_need_dynamic_user" = yes ]; then
        # systemd gives these directories to the user at each start, and only the unit can enter their parents.
        case $(readlink -f -- "$path") in /var/lib/private/* | /var/cache/private/* | /var/log/private/*) return 0 ;; esac
    fi
    [ "$rb_credentials" != missing ] || return 1
    uid=${rb_credentials%%:*} groups=${rb_credentials#*:}
    gid=${groups%%,*}
    if rb_has_command setpriv; then
        setpriv --reuid "$uid" --regid "$gid" --groups "$groups" -- test "$operator" "$path" </dev/null 2>/dev/null
    elif rb_has_command chroot; then
        chroot --userspec "+$uid:+$gid" --groups "$groups" / test "$operator" "$path" </dev/null 2>/dev/null
    fi
}

# Sets rb_credentials to the output of rb_print_credentials, to "missing" if that function fails, or to an empty string
# if the unit's access cannot or need not be checked. The answer is kept as long as that of rb_read_unit_needs.
rb_read_credentials() { # user:unit
    local account="$1"
    if ! rb_read_unit_needs "${account#*:}"; then
        rb_credentials=
        return 0
    fi
    [ "$account" != "$rb_credentials_account" ] || return 0
    rb_credentials='' rb_credentials_account=$account
    case $rb_need_capabilities in *cap_dac_*) return 0 ;; esac
    rb_credentials=$(rb_print_credentials "${account%%:*}") || rb_credentials=missing
}

# Prints "UID:GID,GID..." with the groups that systemd would give the unit that was read last (systemd.exec(5)). The first
# group is the primary one. Prints nothing if the groups are unknown, and fails if the user or a group does not exist.
rb_print_credentials() {
    local user="$1" group="$rb_need_group" uid gid groups list
    if uid=$(id -u -- "$user" 2>/dev/null) && gid=$(id -g -- "$user"); then
        groups=$(id -G -- "$user") || return 0
    elif [ "$rb_need_dynamic_user" = yes ]; then
        # A dynamic user exists only while its unit runs. It owns no files and is in no group, like nobody.
        uid=65534 gid=65534 groups=''
        [ "$group" != "$user" ] || group=''
    else
        return 1
    fi
    if [ -n "$group" ]; then
        # Group= replaces the primary group, which remains only if it lists the user as a member.
        case ,$(getent group "$gid" | cut -d : -f 4), in
        *,"$user",*) ;;
        *) groups=$(printf '%s\n' "$groups" | tr ' ' '\n' | grep -vx "$gid" | xargs) ;;
        esac
        gid=$(rb_print_group_id "$group") || return 1
    fi
    list=$gid
    for group in $groups $rb_need_extra_groups; do
        list=$list,$(rb_print_group_id "$group") || return 1
    done
    printf '%s' "$uid:$list"
}

# Fails if the group does not exist, in which case systemd does not start the unit. A number needs no entry.
rb_print_group_id() { # name-or-number
    case $1 in
    *[!0-9]*) getent group -- "$1" | cut -d : -f 3 | grep . ;;
    *) echo "$1" ;;
    esac
}

# Sets the rb_need_ variables to the properties of a unit. Fails if systemd does not answer. The queries of one request
# share the answer. An action must clear rb_need_key first, because it may follow a change.
rb_read_unit_needs() { # unit
    local output value
    if [ "${rb_need_key:-}" = "$rb_request $1" ]; then
        [ "$rb_need_answered" = yes ]
        return
    fi
    rb_need_key="$rb_request $1" rb_need_answered=no rb_credentials_account=''
    output=$(timeout 10 systemctl show \
        -p LoadState,NeedDaemonReload,FragmentPath,DropInPaths,EnvironmentFiles,ExecStart,MainPID,User \
        -p Group,SupplementaryGroups,DynamicUser,AmbientCapabilities -- "$1" 2>/dev/null) || return 1
    rb_need_answered=yes
    rb_need_state=loaded rb_need_reload=no rb_need_fragment='' rb_need_files='' rb_need_binary='' rb_need_pid=0
    rb_need_user='' rb_need_group='' rb_need_extra_groups='' rb_need_dynamic_user=no rb_need_capabilities=''
    while IFS= read -r rb_line; do
        value=${rb_line#*=}
        case $rb_line in
        LoadState=*) rb_need_state=$value ;;
        NeedDaemonReload=*) rb_need_reload=$value ;;
        FragmentPath=*) rb_need_fragment=$value ;;
        DropInPaths=) ;;
        DropInPaths=* | EnvironmentFiles=*) rb_need_files="$rb_need_files ${value% (ignore_errors=*}" ;;
        'ExecStart={ path='*) value=${value#*path=} && rb_need_binary=${value%% ;*} ;;
        MainPID=*) rb_need_pid=$value ;;
        User=*) rb_need_user=$value ;;
        Group=*) rb_need_group=$value ;;
        SupplementaryGroups=*) rb_need_extra_groups=$value ;;
        DynamicUser=*) rb_need_dynamic_user=$value ;;
        AmbientCapabilities=*) rb_need_capabilities=$value ;;
        esac
    done <<EOF
$output
EOF
}

rb_check_unit() {
    local unit="$1" flags="$2"
    rb_read_unit_needs "$unit" || return 0
    if [ "$rb_need_state" != loaded ]; then
        rb_problem="its LoadState is $rb_need_state${rb_need_fragment:+ ($rb_need_fragment)}"
        return 0
    fi
    # A missing binary is a prerequisite of its own.
    [ -x "$rb_need_binary" ] || return 0
    if [ -n "$rb_need_user" ] && ! rb_can_read "$rb_need_user:$unit" "$rb_need_binary" -x; then
        rb_problem="user $rb_need_user or one of the unit's groups does not exist, or the user cannot execute $rb_need_binary"
        return 0
    fi
    case $rb_need_pid:${rb_need_binary##*/} in
    0:*) ;;
    *:etcd) rb_check_binary 'etcd Version' '' ;;
    *:kubelet | *:kube-apiserver | *:kube-controller-manager | *:kube-scheduler) rb_check_binary Kubernetes "$flags" ;;
    esac
}

# Runs the binary of a unit with --version, unless the file is a wrapper or the running process has already proved the
# file and the flags. A Kubernetes binary parses all its flags before it prints the version and exits.
rb_check_binary() { # start-of-version flags
    local start_of_version="$1" need_flags="$2" list=''
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if [ "$rb_need_binary" -ef "/proc/$rb_need_pid/exe" ]; then
        [ -z "$need_flags" ] || list=$(tr '\0' ' ' <"/proc/$rb_need_pid/cmdline") || return 0
    elif head -c 2 -- "$rb_need_binary" | grep -q '#!'; then
        return 0
    elif ! rb_prints_version "$start_of_version"; then
        rb_problem="$rb_need_binary was replaced by a file that does not report its version"
        return 0
    fi
    set -- "$1"
    while IFS= read -r rb_line; do
        case " $list " in *" $rb_line "*) ;; *) [ -z "$rb_line" ] || set -- "$@" "$rb_line" ;; esac
    done <<EOF
$need_flags
EOF
    if [ $# -gt 1 ] && ! rb_prints_version "$@"; then
        # The last line has the reason. Its time and process ID would make a plan look stale.
        rb_line=$(printf '%s\n' "$rb_output" | sed -n '$ { s/^E[0-9].* err="\(.*\)"$/\1/; s/^Error: //; p; }')
        rb_problem="$rb_need_binary rejects a flag in one of $rb_need_fragment$rb_need_files: $rb_line"
    fi
}

# Sets rb_output to the output of the unit's binary. A timeout says nothing about the binary, and counts as success.
rb_prints_version() { # start-of-version flag...
    local need_version="$1" need_status=0
    shift
    # --version comes last, because a later --version=v1.2.3 would start the service.
    rb_output=$(timeout 20 "$rb_need_binary" "$@" --version </dev/null 2>&1) || need_status=$?
    case $need_status:$rb_output in 0:*"$need_version"* | 124:*) ;; *) return 1 ;; esac
}

# NeedDaemonReload misses a new file that overrides the unit of a package. It is also true for all units once any unit
# was enabled without a reload (systemd 257), which the root slice reveals.
rb_check_unit_is_loaded() {
    local unit="$1" file
    rb_read_unit_needs "$unit" || return 0
    file=/etc/systemd/system/$unit
    # shellcheck disable=SC3013 # -ef is in dash, bash and busybox
    if [ -e "$file" ] && ! [ "$file" -ef "$rb_need_fragment" ]; then
        rb_problem="systemd has not loaded $file"
    elif [ "$rb_need_reload" = yes ] &&
        [ "$(timeout 10 systemctl show -p NeedDaemonReload -- -.slice 2>/dev/null)" = NeedDaemonReload=no ]; then
        rb_problem="one of these files has changed without a daemon-reload: $rb_need_fragment"
        for file in "/etc/systemd/system/$unit.d"/*.conf; do
            [ ! -e "$file" ] || rb_problem="$rb_problem, $file"
        done
    fi
}

# Checks whether the container runtime has an image. An unresponsive runtime is a separate problem. Its images are
# unknown, so the image is not reported as missing.
rb_check_image() { # name name-in-containerd
    local name="$1" stored="$2" output
    rb_detect_runtime || return 0
    if [ "$rb_client" = crictl ]; then
        # Use inspecti instead of listing the images by name, because containerd ignores the name and lists all images.
        if output=$(rb_run_crictl inspecti "$name" 2>&1); then return 0; fi
        case $output in
        *"no such image"*)
            rb_problem="the image is not present in the container runtime"
            return 0
            ;;
        esac
        rb_can_use_ctr || return 0
    fi
    output=$(rb_print_image_presence ctr "$stored" 2>/dev/null) || return 0
    [ "$output" != no ] || rb_problem="the image is not present in the container runtime"
}

rb_print_prerequisite_problem() { # kind name user
    rb_check_prerequisite "$1" "$2" "$3"
    printf '%s' "$rb_problem"
}

rb_print_unit_account() { # user:unit
    rb_read_credentials "$1"
    printf '%s' "$rb_credentials"
}

rb_has_prerequisites() { # (kind name user)...
    rb_need_key=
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
