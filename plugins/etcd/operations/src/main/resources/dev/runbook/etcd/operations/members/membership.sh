# Changes the member list of a cluster with etcdctl.
# Every function takes the etcdctl command and its flags as the last arguments.
# Globals: rb_learner rb_member rb_tried

# Finds a member by its ID or by one of its peer URLs. Sets rb_learner, and sets rb_member, which is empty if no member
# matches. Returns 1 if etcd does not respond.
# Each line of the member list has the format: ID, status, name, peer URLs, client URLs, is learner.
rb_find_member() { # id|url command...
    local wanted="$1" saved_ifs line urls
    shift
    rb_member=
    rb_learner=
    rb_run_etcdctl "$@" member list
    [ "$rb_code" = 0 ] || return 1
    saved_ifs=$IFS
    IFS='
'
    for line in $rb_out; do
        urls=${line#*, *, *, }
        case ",${line%%, *},${urls%%, *}," in
            *",$wanted,"*)
                rb_member=${line%%, *}
                rb_learner=${line##*, }
                ;;
        esac
    done
    IFS=$saved_ifs
}

rb_add_learner() { # container seconds name peer-urls command...
    local container_id="$1" seconds="$2" name="$3" peers="$4"
    rb_begin_change "$container_id" "$seconds"
    shift 4
    while :; do
        if rb_find_member "${peers%%,*}" "$@"; then
            [ -z "$rb_member" ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member add "$name" --learner --peer-urls="$peers"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}

rb_promote_learner() { # container seconds peer-urls command...
    local container_id="$1" seconds="$2" peers="$3"
    rb_begin_change "$container_id" "$seconds"
    shift 3
    while :; do
        if rb_find_member "${peers%%,*}" "$@"; then
            [ -n "$rb_member" ] || rb_fail "the member with peer URL ${peers%%,*} no longer exists"
            [ "$rb_learner" = true ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member promote "$rb_member"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}

rb_remove_member() { # container seconds id|url command...
    local container_id="$1" seconds="$2" id_or_url="$3"
    rb_begin_change "$container_id" "$seconds"
    shift 3
    while :; do
        if rb_find_member "$id_or_url" "$@"; then
            [ -n "$rb_member" ] || rb_end_change
            rb_tried=yes
            rb_run_etcdctl "$@" member remove "$rb_member"
            [ "$rb_code" != 0 ] || rb_end_change
        fi
        rb_retry_change
    done
}
