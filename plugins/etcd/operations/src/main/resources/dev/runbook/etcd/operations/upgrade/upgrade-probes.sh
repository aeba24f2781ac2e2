# Probes of etcd binaries and member data.
# A probe returns 0 if its condition is met, and otherwise prints the actual state.
# Status 2 means that the condition will not be met without intervention.

# Checks the version of a binary. A failure returns status 2, because waiting does not change the binary.
rb_has_version() { # binary version
    local output
    output=$(timeout 20 "$1" --version </dev/null 3<&- 4>&- 9>&- 2>&1) || {
        printf '%s' "the binary cannot run on this host: $output"
        return 2
    }
    output=${output%%"
"*}
    [ "${output##* }" = "$2" ] || {
        printf '%s' "the binary reports: $output"
        return 2
    }
}

# A raft snapshot contains the cluster version. If the latest snapshot has no version, the WAL shows whether etcd 3.5
# has ever written to the WAL.
rb_is_raft_snapshot_saved() { # snapshots log
    local latest_snapshot output
    latest_snapshot=$(find "$1/" -name '*.snap' | sort | tail -n 1)
    output=$(LC_ALL=C grep -ao '"/0/version"[^}]*"Value":"3\.[0-9]*' "${latest_snapshot:-/dev/null}") || :
    case $output in
        *3.6) return 0 ;;
        '') [ -n "$(LC_ALL=C find "$2/" -name '*.wal' -exec grep -la '/0/members/[0-9a-f]*/attributes' {} +)" ] || return 0 ;;
    esac
    printf '%s' "the member has saved no raft snapshot since the cluster version became 3.6"
    return 1
}

# A raft snapshot holds the v2 store as JSON: keys are below /1, users and roles below /2/users and /2/roles. etcd
# ignores hidden keys, whose names start with "_" (etcd: IsMetaStoreOnly, which `etcdutl check v2store` also calls).
rb_has_no_v2_keys() { # snapshots
    local latest_snapshot
    latest_snapshot=$(find "$1/" -name '*.snap' | sort | tail -n 1)
    LC_ALL=C grep -aqE '"Path":"/(1|2/[a-z]+)/[^_"]' "${latest_snapshot:-/dev/null}" || return 0
    printf '%s' "the raft snapshot $latest_snapshot contains v2 API data, and etcd 3.6 does not start with such data." \
        " To remove it, enable the v2 API on etcd 3.5, migrate the keys that you need, delete all v2 keys, users and roles" \
        " (ETCDCTL_API=2 etcdctl rm --recursive KEY), and disable the v2 API again." \
        " See https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/#v2-store"
    return 2
}

# Searches the WAL for two kinds of records, and checks which kind comes last. Each zero byte becomes a line break.
# - A v2 request of a client: a method (field 2) and a path (field 3). Members store their own attributes with PUT below /0.
# - A snapshot marker: a record of type 5, directly after the zero bytes of its length.
rb_has_no_v2_requests() { # log
    local request marker output
    request=$(printf '\022(\003PUT\032.{1,2}/[12]|\004(POST|QGET|SYNC)\032|\006DELETE\032)')
    marker=$(printf '^.?\010\005\020.{1,5}\032.\010')
    output=$({ cat -- "$1"/*.wal || printf '\000UNREADABLE\000'; } |
        LC_ALL=C tr -s '\n\000' '.\n' | LC_ALL=C grep -aoE "$request|$marker|^UNREADABLE\$" | tail -n 1)
    case $output in
        UNREADABLE)
            printf '%s' "cannot read the write-ahead log in $1"
            return 1
            ;;
        *PUT* | *POST* | *QGET* | *SYNC* | *DELETE*)
            printf '%s' "the member has saved no raft snapshot since the last v2 API request"
            return 1
            ;;
    esac
}
