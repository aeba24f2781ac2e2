# A throw-away cluster in a folder of this run's own, which the run deletes. Its processes are known by the
# folder in their arguments, so they are found whoever started them, and whatever was written down of them.

# Only a folder with this run's id in its name.
rb_require_scratch() { # folder
    [ "${1##*/}" = "runbook-scratch-$rb_run_id" ] || rb_refuse "$1 is no scratch folder of run $rb_run_id"
    [ -n "$rb_run" ] || rb_refuse "the lock of this node is not held by run $rb_run_id"
}

# And only one that this run made.
rb_is_our_scratch() { # folder
    rb_made=
    if [ -f "$rb_run/scratch" ]; then read -r rb_made <"$rb_run/scratch"; fi
    [ "$rb_made" = "$1" ] && [ -d "$1" ] && [ ! -L "$1" ]
}

rb_make_scratch() { # folder disk-bytes memory-bytes port...
    rb_require_scratch "$1"
    rb_scratch=$1
    rb_disk=$(($2 / 1048576))
    rb_memory=$(($3 / 1048576))
    shift 3
    # Never "already": what this run made is this run's to delete.
    if rb_is_our_scratch "$rb_scratch"; then return 0; fi
    if rb_there "$rb_scratch"; then rb_refuse "$rb_scratch is there already, and was not made by run $rb_run_id"; fi
    rb_parent "$rb_scratch"
    [ -d "$rb_folder" ] || rb_refuse "the folder $rb_folder is not there"
    rb_free=$(($(stat -f -c '%a * %S / 1048576' -- "$rb_folder")))
    [ "$rb_free" -ge "$rb_disk" ] ||
        rb_refuse "$rb_folder has $rb_free MiB free, and $rb_disk MiB are needed: free space there, or name a folder on" \
            "another file system; a rehearsal needs less with fewer members"
    while read -r rb_key rb_free _; do [ "$rb_key" != MemAvailable: ] || break; done </proc/meminfo
    rb_free=$((rb_free / 1024))
    [ "$rb_free" -ge "$rb_memory" ] ||
        rb_refuse "$rb_free MiB of memory are available, and $rb_memory MiB are needed: use another host, or free" \
            "memory on this one; a rehearsal needs less with fewer members"
    for rb_port; do
        ! rb_is_listening "$rb_port" ||
            rb_refuse "port $rb_port is in use here: apply again, because every run has other ports"
    done
    printf '%s\n' "$rb_scratch" >"$rb_run/scratch"
    sync "$rb_run/scratch"
    mkdir -m 0700 -- "$rb_scratch"
    sync "$rb_folder"
}

rb_is_listening() { # port
    grep -qsi "^ *[0-9]*: [0-9A-F]*:$(printf '%04X' "$1") [0-9A-F]*:0000 0A " /proc/net/tcp /proc/net/tcp6
}

# Sets rb_pids to the processes whose data folder begins like this. The pattern comes over standard input, because grep
# would find its own arguments.
rb_find_scratch() { # data-folder
    # shellcheck disable=SC2062 # these are files
    rb_pids=$(printf '%s\n' "--data-dir=$1" | grep -slF -f - /proc/[0-9]*/cmdline | tr -dc '0-9\n' | tr '\n' ' ') || :
    rb_pids=${rb_pids% }
}

# The database of a member, as long as it is the one that the plan read: before and after the copy, since etcd may run.
rb_copy_checked() { # member-folder target meta-bytes sha256 seconds
    rb_bounded "$5" cp -- "$1/member/snap/db" "$2"
    for rb_path in "$1/member/snap/db" "$2"; do
        rb_sum=$(head -c "$3" -- "$rb_path" | sha256sum)
        [ "${rb_sum%% *}" = "$4" ] ||
            rb_fail "the data in $1 changed since the plan was made, so a member writes to it: plan again"
    done
}

# The copy's log ends where the plan read its end; there it says that all of its entries are committed.
rb_copy_member() { # folder name member-folder meta-bytes sha256 seconds wal-folder segment end record
    rb_require_scratch "$1"
    rb_is_our_scratch "$1" || rb_refuse "$1 is not there, or this run did not make it"
    if rb_there "$1/$2"; then rb_already; fi
    rb_copy=$1/$2.part/member
    mkdir -p -- "$rb_copy/snap" "$rb_copy/wal"
    rb_copy_checked "$3" "$rb_copy/snap/db" "$4" "$5" "$6"
    for rb_file in "$3"/member/snap/*.snap "$3"/member/snap/*.snap.db "$7"/*.wal; do
        case $rb_file in
            *.wal) rb_target=$rb_copy/wal ;;
            *) rb_target=$rb_copy/snap ;;
        esac
        [ ! -e "$rb_file" ] || rb_bounded "$6" cp -- "$rb_file" "$rb_target/"
        [ "${rb_file##*/}" != "$8" ] || break
    done
    [ -e "$rb_copy/wal/$8" ] || rb_fail "$7/$8 is gone since the plan was made: plan again"
    truncate -s "$9" -- "$rb_copy/wal/$8"
    printf %b "${10}" >>"$rb_copy/wal/$8"
    mv -- "$1/$2.part" "$1/$2"
}

# What a snapshot is: the database, and its SHA-256 in 32 bytes.
rb_copy_database() { # folder path member-folder meta-bytes sha256 seconds
    rb_require_scratch "$1"
    rb_is_our_scratch "$1" || rb_refuse "$1 is not there, or this run did not make it"
    if rb_there "$2"; then rb_already; fi
    rb_copy_checked "$3" "$2.part" "$4" "$5" "$6"
    rb_sum=$(sha256sum <"$2.part")
    rb_left=${rb_sum%% *}
    while [ -n "$rb_left" ]; do
        rb_rest=${rb_left#??}
        # shellcheck disable=SC2059 # the format is the byte
        printf "\\$(printf %03o "0x${rb_left%"$rb_rest"}")" >>"$2.part"
        rb_left=$rb_rest
    done
    mv -- "$2.part" "$2"
}

rb_start_scratch_member() { # folder name memory-bytes seconds program...
    rb_require_scratch "$1"
    rb_is_our_scratch "$1" || rb_refuse "$1 is not there, or this run did not make it"
    rb_scratch=$1
    rb_name=$2
    rb_memory=$3
    rb_limit=$4
    shift 4
    [ -d "$rb_scratch/$rb_name" ] || rb_refuse "$rb_scratch/$rb_name is not there"
    rb_find_scratch "$rb_scratch/$rb_name"
    if [ -n "$rb_pids" ]; then rb_already; fi
    # Where no container is started the runtime is not asked for any: one that is installed and does not run takes its time.
    [ "$1" != ctr ] || : >"$rb_scratch/containers"
    # A unit has limits of its own, and is gone once its process is. Where systemd is missing, or too old for a property,
    # the program's own niceness is all.
    # shellcheck disable=SC2016 # the inner shell expands its own parameters
    if [ ! -d /run/systemd/system ] || ! rb_has systemd-run ||
        ! timeout 20 systemd-run --quiet --collect --unit="${rb_scratch##*/}-$rb_name" -p CPUWeight=5 -p IOWeight=1 \
            -p "MemoryMax=$rb_memory" -p "RuntimeMaxSec=$rb_limit" \
            sh -c 'log=$1; shift; exec "$@" >>"$log" 2>&1' sh "$rb_scratch/$rb_name.log" "$@" </dev/null 3<&- 4>&- 9>&-; then
        (
            trap '' HUP PIPE
            cd /
            setsid timeout -k 5 "$rb_limit" "$@" </dev/null >>"$rb_scratch/$rb_name.log" 2>&1 3<&- 4>&- 9>&- &
        )
    fi
}

# What a member's log says that shows why it ended: of a panic the first line, not the last of its trace. Mere warnings have a field "error" too.
rb_scratch_words() { # name
    rb_words=$(grep -s -m 1 -E '"level":"(panic|fatal)"|^(panic|fatal)| C [|] ' "$rb_scratch/$1.log" || tail -n 1 "$rb_scratch/$1.log") ||
        rb_words=
    rb_words=$(printf '%.600s' "${rb_words:-it has no log}")
}

rb_await_scratch() { # folder seconds name...
    rb_scratch=$1
    rb_now
    rb_until=$((rb_uptime + $2 + 1))
    shift 2
    rb_begin_pauses
    rb_dead=
    while :; do
        rb_left=
        rb_gone=
        for rb_name; do
            if grep -qs -e 'ready to serve client requests' -e 'serving client traffic' "$rb_scratch/$rb_name.log"; then continue; fi
            rb_left="$rb_left $rb_name"
            rb_find_scratch "$rb_scratch/$rb_name"
            [ -n "$rb_pids" ] || rb_gone=$rb_name
        done
        [ -n "$rb_left" ] || return 0
        # Seen twice, since a process that begins has not got its arguments yet.
        if [ -n "$rb_gone" ] && [ "$rb_gone" = "$rb_dead" ]; then
            rb_scratch_words "$rb_gone"
            rb_fail "$rb_gone ended: etcd does not start on its data. Its log: $rb_words"
        fi
        rb_dead=$rb_gone
        if rb_must_stop; then rb_fail "$rb_why; not serving yet:$rb_left"; fi
        rb_now
        # The proof asks them themselves, and says what is wrong.
        [ "$rb_uptime" -lt "$rb_until" ] || return 0
        rb_tell "not serving yet:$rb_left"
        rb_pause
    done
}

rb_remove_scratch() { # folder
    rb_require_scratch "$1"
    rb_there "$1" || rb_already
    rb_is_our_scratch "$1" || rb_refuse "$1 was not made by run $rb_run_id, so it is not deleted"
    rb_now
    rb_until=$((rb_uptime + 30))
    rb_begin_pauses
    # Killed at once: its data goes with it.
    rb_find_scratch "$1/"
    while [ -n "$rb_pids" ]; do
        # shellcheck disable=SC2086 # one word a process
        kill -KILL $rb_pids 2>/dev/null || :
        rb_pause
        rb_find_scratch "$1/"
        rb_now
        [ -z "$rb_pids" ] || [ "$rb_uptime" -lt "$rb_until" ] || rb_fail "process $rb_pids of $1 does not end"
    done
    if [ -e "$1/containers" ]; then
        for rb_id in $(timeout 15 ctr -n k8s.io containers ls -q 2>/dev/null); do
            case $rb_id in "${1##*/}"-*) rb_clear_container "$rb_id" ;; esac
        done
    fi
    rm -rf --one-file-system -- "$1"
    rb_parent "$1"
    sync "$rb_folder"
}
