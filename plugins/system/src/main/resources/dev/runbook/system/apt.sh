# shellcheck shell=sh disable=SC2154,SC2086,SC2046,SC2016,SC2013 # variables are shared; names contain no spaces; dpkg has ${fields}
# The operations of packages.sh for apt and dpkg.
# Globals: system_entry system_file system_item system_lists system_local system_name system_output system_package system_path
#   system_status system_target

# Calls apt-get through a function or program such as system_run. Without Pattern-Only, apt would take an unknown name
# with a dot for a regular expression.
system_apt_get() { # runner argument...
    local runner="$1"
    shift
    "$runner" apt-get -q -y -o APT::Cmd::Pattern-Only=true -o APT::Get::AutomaticRemove=false \
        -o "DPkg::Lock::Timeout=$((system_opt_timeout / 2))" -o Dpkg::Use-Pty=0 \
        -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold \
        ${system_lists:+-o "Dir::State::lists=$system_lists/lists" -o "Dir::Cache::pkgcache=$system_lists/cache" -o Dir::Cache::srcpkgcache=} "$@"
}

system_apt_request() { # runner option...
    case ${system_opt_global_command-$system_opt_state} in
        upgrade) set -- "$@" upgrade --with-new-pkgs ;;
        dist-upgrade | autoremove) set -- "$@" "$system_opt_global_command" ;;
        absent) set -- "$@" remove ;;
        *) set -- "$@" install ${system_opt_only_upgrade+--only-upgrade} ;;
    esac
    set -- "$@" ${system_opt_purge+--purge} ${system_opt_autoremove+--auto-remove} ${system_opt_fail_on_autoremove+--no-remove} \
        ${system_opt_default_release+-t "$system_opt_default_release"} ${system_opt_allow_unauthenticated+--allow-unauthenticated}
    system_apt_get "$@" ${system_opt_install_recommends+-o "APT::Install-Recommends=$system_opt_install_recommends"} \
        ${system_opt_allow_downgrade+--allow-downgrades} ${system_opt_allow_change_held_packages+--allow-change-held-packages} \
        -- $system_pending
}

# Prints "package version status selection" for the packages that dpkg knows, with the names that apt uses.
system_apt_list() {
    dpkg-query -W -f '${Package}:${Architecture} ${Version} ${db:Status-Status} ${db:Status-Want}\n' |
        sed -E "s/:(all|$(dpkg --print-architecture)) / /"
}

system_apt_is_installed() { # package[=version] or package>=version
    local package="$1" version='*'
    case $system_opt_state/$package in
        */*'>='*)
            system_entry=$(dpkg-query -W -f '${db:Status-Status}=${Version}\n' -- "${package%%>=*}" 2>/dev/null | sed -n 's/^installed=//p;q')
            dpkg --compare-versions "$system_entry" ge "${package#*>=}"
            return
            ;;
        # A pattern asks for the newest version that matches, which only apt knows.
        present/*=*'*'*) return 1 ;;
    esac
    case $package in /*) return 1 ;; *=*) version=${package#*=} package=${package%%=*} ;; esac
    for system_entry in $(dpkg-query -W -f '${db:Status-Status}=${Version}\n' -- "$package" 2>/dev/null); do
        # shellcheck disable=SC2254 # the version may have wildcards
        case $system_opt_state${system_opt_purge+-purge}/$system_entry in
            */not-installed=* | absent/config-files=*) ;;
            */installed=$version | absent*=$version) return 0 ;;
        esac
    done
    # A virtual package is present if any package provides it.
    [ "$system_opt_state/$version" = 'present/*' ] &&
        dpkg-query -W -f '${db:Status-Status} ${Provides} \n' | grep '^installed ' | tr , ' ' | grep -qF " $package " &&
        [ -z "$(apt-cache ${system_lists:+-o "Dir::State::lists=$system_lists/lists" -o "Dir::Cache::pkgcache=$system_lists/cache" -o Dir::Cache::srcpkgcache=} madison "$package")" ]
}

# A plan downloads the package lists to a temporary directory. A new host often has no lists at all.
system_apt_refresh() {
    local error_mode
    eval "$(apt-config shell system_directory Dir::State::lists/d)"
    system_needs_new_lists || [ -z "$(find "$system_directory" -maxdepth 1 -name '*_Packages*' 2>/dev/null)" ] || return 0
    # A package file may need no repository, so a host that reaches no mirror can still install it.
    case ${system_opt_update_cache-}:$system_opt_name in :/*) error_mode=persistent ;; *) error_mode=any ;; esac
    if [ -n "$system_record" ]; then
        system_apt_get system_run -o "APT::Update::Error-Mode=$error_mode" update
        return
    fi
    system_lists=$(mktemp -d)
    trap 'rm -rf -- "$system_lists"' EXIT
    chmod 755 "$system_lists"
    mkdir -m 755 "$system_lists/lists"
    [ ! -d "$system_directory" ] || find "$system_directory" -maxdepth 1 -type f ! -name lock -exec cp -p -t "$system_lists/lists" {} +
    printf '#clear APT::Update::%s;\n' Pre-Invoke Post-Invoke Post-Invoke-Success >"$system_lists/no-hooks"
    system_output=$(umask 022 && system_apt_get command -c "$system_lists/no-hooks" -o "APT::Update::Error-Mode=$error_mode" update 2>&1) ||
        system_apt_refuse
}

# As in Ansible, the stamp of the last successful update counts if there is one.
system_apt_print_update_time() ( # format
    eval "$(apt-config shell system_directory Dir::State::lists/d)"
    stat -c "$1" -- /var/lib/apt/periodic/update-success-stamp 2>/dev/null || stat -c "$1" -- "$system_directory" 2>/dev/null || echo 0
)

system_apt_has_old_lists() {
    [ "$system_opt_max_list_age" = 0 ] || [ $(($(system_apt_print_update_time %Y) + system_opt_max_list_age)) -lt "$(date +%s)" ]
}

# apt-get does not wait for the lock of the lists, which the daily update holds.
system_apt_update_lists() {
    local deadline timestamp
    deadline=$(($(date +%s) + system_opt_timeout / 2)) timestamp=$(system_apt_print_update_time %.9Y)
    while system_apt_get system_try -o APT::Update::Error-Mode=any update && [ "$system_status" != 0 ] &&
        grep -q '^E: Could not get lock' "$system_record/output" && [ "$(date +%s)" -lt "$deadline" ]; do
        sleep 2
    done
    system_require_success apt-get
    [ "$(system_apt_print_update_time %.9Y)" != "$timestamp" ] || rb_exit_already_done
}

# Ansible marks every named package as manually installed. A step that installs nothing has no record for that change.
system_apt_warn_of_marks() {
    [ "$system_opt_state" != absent ] && [ -r /var/lib/apt/extended_states ] || return 0
    system_item=$(awk -v named=" $system_opt_name " -v marked="${system_transaction:+$system_pending} " '$1 == "Package:" { name = $2 }
        $0 == "Auto-Installed: 1" && index(named, " " name " ") && !index(marked, " " name " ") { print name }' /var/lib/apt/extended_states | paste -s -d ' ')
    [ -z "$system_item" ] ||
        system_warn "unlike in Ansible, these packages stay marked as automatically installed, so \`autoremove\` may remove them: $system_item. run \`apt-mark manual\` for them"
}

# The other calls of systemctl pass through the wrapper.
system_apt_print_scripts() { # package...
    for system_package; do dpkg-query --control-show -- "$system_package" postinst 2>/dev/null | grep /bin/systemctl || :; done
}

system_apt_refuse() {
    local advice
    case $system_output in
        *--allow-downgrades*) advice='Set `allow_downgrade: true`' ;;
        *--allow-change-held-packages*) advice='Set `allow_change_held_packages: true`, which keeps the hold' ;;
        *'Unable to locate'* | *'was not found'* | *'no installation candidate'*)
            advice='Check the name and the version, or set `update_cache: true`'
            ;;
        *) advice='Check the packages and repositories of the host' ;;
    esac
    rb_refuse "apt: $(printf '%s\n' "$system_output" | sed -nE 's/\.$//; s/^E: (.*)/\1./p; s/^ +(.* : .*)/\1./p' | head -n 5 | paste -s -d ' ') $advice"
}

# apt-get gets only the name of such a package, so check the version that its simulation has selected.
system_apt_require_minimum_versions() {
    for system_name in $system_opt_name; do
        case $system_name in *'>='*) ;; *) continue ;; esac
        if system_apt_is_installed "$system_name"; then continue; fi
        # With only_upgrade, apt skips a package that is not installed.
        [ -n "$system_entry" ] || [ -z "${system_opt_only_upgrade-}" ] || continue
        system_entry=$(printf '%s\n' "$system_output" |
            awk -v name="${system_name%%>=*}" '$1 == "Inst" && $2 == name { print substr($3 ~ /^\[/ ? $4 : $3, 2) }')
        dpkg --compare-versions "$system_entry" ge "${system_name#*>=}" ||
            rb_refuse "apt has no candidate for $system_name. Check the version and the repositories, or set \`update_cache: true\`"
    done
}

system_apt_resolve() {
    system_output=$(system_apt_request command --simulate -o Dir::Log::Planner= 2>&1) || system_apt_refuse
    system_apt_require_minimum_versions
    # If the packages of a task need no installation, Ansible does not call apt-get, so `autoremove` removes nothing.
    case ${system_opt_task-}/${system_opt_global_command-$system_opt_state} in yes/present | yes/latest)
        printf '%s\n' "$system_output" | grep -q '^Inst ' || system_output=$(printf '%s\n' "$system_output" | sed -E '/^(Remv|Purg) /d')
        ;;
    esac
    # After a failed installation, apt would only configure the package. That must not look like "nothing to do".
    if ! printf '%s\n' "$system_output" | grep -qE '^(Inst|Remv|Purg) '; then
        for system_name in $system_pending; do
            if printf '%s\n' "$system_output" | grep -qF "Conf ${system_name%%=*} "; then system_apt_check; fi
        done
    fi
    printf '%s\n' "$system_output" | awk '
        $1 != "Inst" && $1 != "Remv" && $1 != "Purg" { next }
        { old = $3 ~ /^\[.+\]$/ ? substr($3, 2, length($3) - 2) : "-" }
        !($2 in from) { from[$2] = old }
        $1 == "Inst" { to[$2] = substr(old == "-" ? $3 : $4, 2); next }
        { to[$2] = "-"; if (old == "-") from[$2] = "configuration" }
        END { for (name in to) if (from[name] != to[name]) print name, from[name], to[name] }' | sort
}

# apt would finish the interrupted work of someone else, which a rollback could not undo.
system_apt_check() {
    system_entry=$(system_apt_list | awk '$3 ~ /^(half-|unpacked)/ && !found++ { print $1 " is " $3 }')
    [ -z "$system_entry" ] ||
        rb_refuse "the package $system_entry. Wait for the running installation, or run \`dpkg --configure -a\` on the host"
}

system_apt_find_cached() { # package=version
    local architecture
    for system_file in $system_opt_name; do
        case $system_file in /*) [ "$(dpkg-deb -W --showformat '${Package}=${Version}' "$system_file" 2>/dev/null)" != "$1" ] || return 0 ;; esac
    done
    eval "$(apt-config shell system_directory Dir::Cache::archives/d)"
    system_name=${1%=*}
    case $system_name in *:*) architecture=${system_name#*:} ;; *) architecture=$(dpkg --print-architecture) ;; esac
    for architecture in "$architecture" all; do
        system_file=$system_directory${system_name%:*}_$(printf '%s' "${1#*=}" | sed 's/:/%3a/g')_$architecture.deb
        [ ! -f "$system_file" ] || return 0
    done
    return 1
}

system_apt_is_obtainable() { # package=version
    system_apt_find_cached "$1" || system_apt_get command download --print-uris -- "$1" >/dev/null 2>&1
}

system_apt_obtain() { # package=version directory
    if system_apt_find_cached "$1" && dpkg-deb --fsys-tarfile "$system_file" >/dev/null; then
        cp -- "$system_file" "$2"
    else
        (system_target=$2 && system_apt_get system_apt_try_in_target download -- "$1" && [ "$system_status" = 0 ])
    fi
}

# `apt-get download` writes to its working directory, and system_try starts every program in the root directory.
system_apt_try_in_target() { # program argument...
    system_try sh -c 'cd -- "$0" && exec "$@"' "$system_target" "$@"
}

# A package is missing if its installation failed early.
system_apt_list_files() { # package=version...
    for system_package; do dpkg-query -L -- "${system_package%=*}" 2>/dev/null || :; done
}

system_apt_list_versions() {
    system_apt_list | awk '$3 != "not-installed" && $3 != "config-files" { print $1, $2 }'
}

system_apt_verify() { # package=version...
    for system_package; do dpkg --verify -- "${system_package%=*}" 2>/dev/null || :; done
}

# Downloads the new packages and prints their paths. Records the marks.
system_apt_prepare() {
    system_apt_request system_run --download-only
    mkdir -p -- "$system_record/new"
    system_local=
    for system_file in $system_pending; do
        case $system_file in /*)
            system_local="$system_local $(dpkg-deb -f "$system_file" Package)"
            system_apt_list_archive "$system_file"
            ;;
        esac
    done
    for system_package in $(system_select unpacked); do
        case "$system_local " in *" ${system_package%%[:=]*} "*) continue ;; esac
        if system_apt_find_cached "$system_package"; then
            system_apt_list_archive "$system_file"
        else
            # apt does not cache the packages of a file: repository.
            system_apt_obtain "$system_package" "$system_record/new" || rb_refuse "cannot download $system_package"
        fi
    done
    find "$system_record/new" -type f | while IFS= read -r system_file; do system_apt_list_archive "$system_file"; done
    rm -r -- "$system_record/new"
    system_apt_record_states
}

system_apt_record_states() {
    local id file
    # apt also marks a requested package as manually installed if the package needs no change.
    printf '%s\n' $system_pending $system_local $(system_select replaced) $(system_select added) | cut -d = -f 1 >"$system_record/names"
    system_apt_list | system_apt_filter_recorded >"$system_record/states"
    awk '$4 == "hold"' "$system_record/states" >"$system_record/holds"
    apt-mark showauto | system_apt_filter_recorded >"$system_record/automatic"
    # dpkg remembers the configuration files of a removed package, and compares them at the next installation.
    mkdir -p -- "$system_record/info"
    for system_name in $(awk '$3 == "config-files" { print $1 }' "$system_record/states"); do
        id=$(system_apt_print_id "$system_name")
        dpkg-query --status -- "$id"
        echo
        for file in "/var/lib/dpkg/info/$id.list" "/var/lib/dpkg/info/$id.postrm"; do
            [ ! -e "$file" ] || cp -a -t "$system_record/info" -- "$file"
        done
    done >"$system_record/residual"
}

# dpkg needs the architecture of a library, which may also be installed for other architectures.
system_apt_print_id() { # package
    dpkg-query -W -f '${binary:Package}\n' -- "$1" 2>/dev/null | grep -xF -e "$1" -e "$1:$(dpkg --print-architecture)"
}

system_apt_filter_recorded() {
    awk 'FILENAME == ARGV[1] { names[$1]; next } $1 in names' "$system_record/names" -
}

system_apt_list_archive() { # file
    dpkg-deb --fsys-tarfile "$1" | tar -t --quoting-style=literal | sed 's,^\.,,; s,/$,,; /^$/d'
}

# With SYSTEMD_OFFLINE, systemd 257 refuses `enable --now`, where it ignores `start`. So the scripts of packages get a
# systemctl that drops --now, records the call, and answers `show`. The step itself starts and stops their units.
system_apt_wrap_systemctl() {
    [ -x /bin/systemctl ] || return 0
    if [ ! -x "$system_record/bin/systemctl" ]; then
        mkdir -p -- "$system_record/bin"
        printf '%s\n' '#!/bin/sh' 'for word; do shift; [ "$word" = --now ] || set -- "$@" "$word"; done' \
            'printf "%s\n" "$*" >>"${0%/bin/*}/calls"' '[ "${1-}" != show ] || export SYSTEMD_OFFLINE=0' \
            'exec /bin/systemctl "$@"' >"$system_record/bin/systemctl.part"
        chmod 700 "$system_record/bin/systemctl.part"
        system_commit_file "$system_record/bin/systemctl"
    fi
    PATH=$system_record/bin:$PATH
}

system_apt_commit() {
    system_apt_wrap_systemctl
    # apt gives dpkg a PATH of its own.
    system_path=$PATH
    eval "$(apt-config shell system_path DPkg::Path)"
    system_apt_request system_run -o "DPkg::Path=$system_record/bin:$system_path"
}

system_apt_mark() { # mark package...
    [ $# = 1 ] || system_run apt-mark "$@"
}

system_apt_keep_holds() {
    system_apt_mark hold $(system_apt_list |
        awk 'FILENAME == ARGV[1] { held[$1]; next } ($1 in held) && $3 == "installed" { print $1 }' "$system_record/holds" -)
}

# If this fails, the installation that follows reports why.
system_apt_repair() {
    system_apt_wrap_systemctl
    system_try dpkg --force-confdef --force-confold --configure -a
}

# Unlike apt, dpkg does not wait for its lock. The check itself fails if the transaction was interrupted.
system_apt_await_lock() {
    system_apt_get system_try check
}

# Prints the violated dependencies and conflicts once the given records are undone. A simulated installation would not
# do, because apt would repair them with further changes, which the undo does not make.
system_apt_list_unmet() ( # scratch-directory record...
    local database format item entries
    database=$1/database format='${Package}:${Architecture} \tStatus: install ok installed'
    shift
    for item in Package Architecture Multi-Arch Version Pre-Depends Depends Provides Conflicts Breaks; do
        format="$format\\t$item: \${$item}"
    done
    # Each package is one line that starts with its name.
    entries=$(dpkg-query -W -f "\${db:Status-Status} $format\\n")
    entries=$(printf '%s\n' "$entries" | sed -E '/^(not-installed|config-files) /d; s/^[^ ]* //')
    for item; do
        entries=$(
            printf '%s\n' "$entries" | sed -E "s/^([^ ]*):(all|$(dpkg --print-architecture)) /\\1 /" |
                awk 'FILENAME == ARGV[1] { changed[$1]; next } !($1 in changed)' "$item/transaction" -
            find "$item/packages" -name '*.deb' -print0 | xargs -0 -r -n 1 dpkg-deb -W --showformat "$format\\n"
        )
    done
    printf '%s\n' "$entries" |
        awk -F '\t' '{ for (field = 2; field <= NF; field++) if ($field !~ /: $/) print $field; print "" }' >"$database"
    if ! system_output=$(apt-get -o quiet=1 -o "Dir::State::status=$database" -o Debug::NoLocking=true -o APT::Get::Fix-Broken=false \
        -o Dir::Etc::sourcelist=/dev/null -o Dir::Etc::sourceparts=/dev/null -o APT::Default-Release= \
        -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= check 2>&1); then
        # A line is "PACKAGE : RELATION but REASON". Further relations and alternatives follow without the package.
        printf '%s\n' "$system_output" | awk '
            $2 == ":" { name = $1; sub(/^ *[^ ]+ :/, "") }
            name == "" || !/^ / { next }
            { continues = sub(/ or$/, ""); sub(/ but .*/, ""); sub(/^ +/, ""); relation = relation $0 }
            continues { relation = relation " | "; next }
            { print name, relation; relation = "" }
            END { exit name == "" }' || system_apt_refuse
    fi
    rm -- "$database"
)

# After a downgrade, dpkg lists the configuration files of the newer version as obsolete. Once the snapshot has removed
# them, the next upgrade would take them for files that the administrator deleted. dpkg forgets an obsolete file that
# is missing during an installation.
system_apt_forget_new_conffiles() { # install-command...
    local package
    for package in $(system_select replaced); do dpkg-query -W -f '${Conffiles}\n' -- "${package%=*}" 2>/dev/null || :; done |
        sed -nE 's/^ (.*) [^ ]+ obsolete$/\1/p' | grep -vxF -f "$system_record/old-files" >"$system_record/obsolete" || return 0
    while IFS= read -r system_path; do
        # The snapshot of the undo has a copy of the file.
        if rb_enter_parent "$system_path" && rb_exists "$system_snapshot/all$rb_path"; then rm -f -- "$rb_leaf"; fi
    done <"$system_record/obsolete"
    system_run "$@"
}

# No command sets the entry of a removed package. dpkg merges the entries in its journal when it next takes its lock.
system_apt_restore_residual_entries() {
    [ -s "$system_record/residual" ] || return 0
    system_apt_await_lock
    find "$system_record/info" -type f -exec cp -a -t /var/lib/dpkg/info -- {} +
    cp --no-preserve=mode -T -- "$system_record/residual" /var/lib/dpkg/updates/tmp.runbook
    ln -T /var/lib/dpkg/updates/tmp.runbook /var/lib/dpkg/updates/0000
    rm /var/lib/dpkg/updates/tmp.runbook
    system_run dpkg --set-selections
}

system_apt_revert() { # old-package-file...
    local added unknown id force
    system_apt_wrap_systemctl
    added='' unknown=''
    # dpkg also drops a hold that somebody has set since the step.
    system_apt_list | system_apt_filter_recorded | awk '$4 == "hold"' >>"$system_record/holds"
    for system_package in $(system_select added); do
        system_name=${system_package%=*}
        id=$(system_apt_print_id "$system_name") || continue
        added="$added $id"
        cut -d ' ' -f 1 "$system_record/states" | grep -qxF -e "$system_name" || unknown="$unknown $id"
    done
    [ $# = 0 ] || set -- dpkg --force-confdef,confold,depends,conflicts,breaks --install "$@"
    # The old versions come first, because the new ones need the added packages. They are installed again afterwards,
    # because an added package may have taken over their files.
    if [ -n "$added" ]; then
        # apt would keep the marks of packages that dpkg removes.
        system_try apt-mark manual $added
        system_status=0
        [ $# = 0 ] || system_try "$@"
        [ "$system_status" = 0 ] && force='' || force=,depends
        system_run dpkg "--force-remove-reinstreq,hold$force" --remove $added
    fi
    if [ -n "$unknown" ]; then
        # A purge script deletes data and accounts even if they are older than the package. The snapshot does its work.
        for id in $unknown; do rm -f -- "/var/lib/dpkg/info/$id.postrm"; done
        system_run dpkg --purge $unknown
    fi
    if [ $# != 0 ]; then
        system_run "$@"
        system_apt_forget_new_conffiles "$@"
    fi
    system_apt_restore_residual_entries
    system_apt_mark auto $(cat "$system_record/automatic")
    system_apt_mark manual $(awk '$3 == "installed" { print $1 }' "$system_record/states" | grep -vxF -f "$system_record/automatic")
    system_apt_keep_holds
}
