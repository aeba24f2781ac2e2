# shellcheck shell=sh disable=SC2034,SC2154
# The commands for a store in a local directory. The backups come from one member on loopback.
prerequisites="age age-keygen ssh-keygen zstd space=8*$size"
backups=$((50 * scale))

set_up() {
    database=$("$top/fleet/database" "$size")
    etcd=$("$top/fleet/etcd" trixie)
    cd "$work" || exit
    export RUNBOOK_CACHE="$work/cache" RUNBOOK_AGE_IDENTITY="$work/age.key"
    create_backup_keys
    mkdir copied
    store=$work/store/prod endpoint=http://127.0.0.1:24379 peer=http://127.0.0.1:24380
    member="--data-dir data --initial-advertise-peer-urls $peer --initial-cluster default=$peer"
    # shellcheck disable=SC2086 # word splitting is intended
    prepare "$etcd/etcdutl" snapshot restore "$database" $member
    start_member
    back_up "$store" prepare "$runbook"
}

start_member() {
    # shellcheck disable=SC2086 # word splitting is intended
    "$etcd/etcd" $member --listen-peer-urls "$peer" --listen-client-urls "$endpoint" --advertise-client-urls "$endpoint" \
        --quota-backend-bytes $((2 * base_bytes * scale + 100000000)) >etcd.log 2>&1 &
    servers=$!
    until grep -qs 'serving client traffic' etcd.log; do
        kill -0 "$servers" || { cat etcd.log; exit 1; }
        sleep 0.2
    done
}

ctl() {
    "$etcd/etcdctl" --endpoints "$endpoint" --command-timeout 10m "$@"
}

# back_up STORE COMMAND...: calls a command with the arguments of `backups create`.
back_up() {
    target=$1
    mkdir -p "${target%/*}"
    shift
    "$@" backups create "$target" --endpoint "$endpoint" --encrypt-to "$recipient"
}

measure_create() {
    back_up "$work/created/prod" measure
    compare 'etcdctl, zstd and age' sh -ec "'$etcd/etcdctl' --endpoints $endpoint snapshot save saved.db; zstd -qc saved.db | age -r $recipient -o saved.age"
}

measure_fetch() {
    measure backups fetch "$store/latest" -o fetched.db
    compare 'age and zstd' sh -ec "age -d -i age.key '$store'/*.db.zst.age | zstd -dq -o by-hand.db"
    cmp fetched.db by-hand.db
}

measure_history() {
    cp -al store history
    prepare ctl del /registry/configmaps/team000/ --prefix
    back_up "$work/history/prod" prepare "$runbook"
    measure history --from "$work/history/prod"
}

# Fills a store with one backup for each hour. All of them are links to one snapshot.
measure_many_backups() {
    mkdir -p many/prod
    original=$(basename "$store"/*.db.json .db.json)
    for hours in $(seq "$backups"); do
        taken=$(date -u -d "$hours hours ago" +%FT%TZ)
        copy=prod-$(echo "$taken" | tr -d :-)-${original#prod-*-}
        ln "$store"/*.db.zst.age "many/prod/$copy.db.zst.age"
        sed -E "s/$original/$copy/g; s/(\"taken\" *: *\")[^\"]*/\\1$taken/" "$store/$original.db.json" >"many/prod/$copy.db.json"
    done
    measure backups list "$work/many/prod"
    [ "$(grep -c ' complete' output)" = "$backups" ]
    measure backups status "$work/many/prod" --max-age 26h
    measure backups prune "$work/many/prod" --keep-last 10 -y
}

# The member starts again without its data, so the next backup lacks the earlier writes.
measure_accept() {
    kill -9 "$servers"
    while kill -0 "$servers" 2>/dev/null; do sleep 0.2; done
    rm -r data etcd.log
    start_member
    trap 'kill -9 "$servers"' EXIT
    back_up "$store" expect_status 3 "$runbook"
    measure backups accept "$store/$(basename "$(printf '%s\n' "$store"/*.db.json | tail -n 1)" .db.json)"
}

declare_rows() {
    row 'backups create' "$size" measure_create
    row 'backups fetch' "$size" measure_fetch
    row 'backups verify' "$size" measure backups verify "$store/latest" --no-record
    row 'backups copy' "$size" measure backups copy "$store/latest" "$work/copied/prod"
    row 'backups list; backups status; backups prune' "$backups backups" measure_many_backups
    row 'history --from' "$size" measure_history
    row 'backups accept' - measure_accept
}
