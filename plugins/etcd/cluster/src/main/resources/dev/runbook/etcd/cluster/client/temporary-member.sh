# Queries a member of a temporary cluster.
# Globals: rb_code

# Runs the etcdctl that was recorded when the members started.
rb_query_temporary_member() { # directory argument...
    local container_id
    cd -- "$1"
    container_id=${1##*/}-etcdctl
    shift
    rb_reset_etcdctl_environment
    rb_code=0
    timeout -k 5 90 sh ./etcdctl "$@" </dev/null 3<&- 4>&- 9>&- || rb_code=$?
    [ "$rb_code" -lt 124 ] || rb_remove_container "$container_id"
    return "$rb_code"
}

rb_save_answer_of_temporary_member() { # directory argument...
    rb_query_temporary_member "$@" >"$1/answer"
}
