# Changes the member list of a cluster with etcdctl.
# Every function takes the etcdctl command and its flags as the last arguments.

# Finds a member by its ID or by one of its peer URLs. Sets rb_learner, and sets rb_member, which is empty if no member
# matches. Returns 1 if etcd does not respond.
# Each line of the member list has the format: ID, status, name, peer URLs, client URLs, is learner.
rb_find_member() { # id|url command...
    rb_wanted=$1
    shift
    rb_member=
    rb_learner=
    rb_run_etcdctl "$@" member list
    [ "$rb_code" = 0 ] || return 1
    rb_saved_ifs=$IFS
    IFS='
'
    for rb_line in $rb_out; do
        rb_urls=${rb_line#*, *, *, }
        case ",${rb_line%%, *},${rb_urls%%, *}," in
            *",$rb_wanted,"*)
                rb_member=${rb_line%%, *}
                rb_learner=${rb_line##*, }
                ;;
        esac
    done
    IFS=$rb_saved_ifs
}

rb_add_learner() { # container seconds name peer-urls command...
    rb_begin_change "$1" "$2"
    rb_name=$3
    rb_peers=$4
    shift 4
    while :; do
        if rb_find_member "${rb_peers%%,*}" "$@"; then
            [ -z "$rb_member" ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member add "$rb_name" --learner --peer-urls="$rb_peers"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}

rb_promote_learner() { # container seconds peer-urls command...
    rb_begin_change "$1" "$2"
    rb_peers=$3
    shift 3
    while :; do
        if rb_find_member "${rb_peers%%,*}" "$@"; then
            [ -n "$rb_member" ] || rb_fail "the member with peer URL ${rb_peers%%,*} no longer exists"
            [ "$rb_learner" = true ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member promote "$rb_member"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}

rb_remove_member() { # container seconds id|url command...
    rb_begin_change "$1" "$2"
    rb_id_or_url=$3
    shift 3
    while :; do
        if rb_find_member "$rb_id_or_url" "$@"; then
            [ -n "$rb_member" ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member remove "$rb_member"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}
