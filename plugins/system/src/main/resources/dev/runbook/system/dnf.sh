# shellcheck shell=sh disable=SC2154,SC2034,SC2086,SC2046 # variables are shared; package names contain no spaces
# The operations of packages.sh for dnf and rpm. A transaction names a package as NAME.ARCHITECTURE.
# Globals: system_entry system_file system_name system_output system_transaction

# Converts NAME.ARCHITECTURE=VERSION to the form that dnf and rpm accept.
system_dnf_name() { # package=version...
    printf '%s\n' "$@" | sed -E 's/^(.*)\.([^.]*)=([0-9]+:)?(.*)$/\1-\4.\2/'
}

system_dnf_request() { # runner option...
    local runner="$1"
    shift
    case $system_opt_state in
        absent) set -- "$@" remove ;;
        present) set -- "$@" install ;;
        latest) if rpm -q --quiet -- $system_pending; then set -- "$@" upgrade; else set -- "$@" --best install; fi ;;
    esac
    "$runner" dnf --setopt=clean_requirements_on_remove=false \
        ${system_opt_install_recommends+"--setopt=install_weak_deps=$system_opt_install_recommends"} \
        "$@" $(printf '%s\n' $system_pending | sed '/^\//!s/=/-/')
}

system_dnf_is_installed() { # package[=version]
    local package="$1"
    case $package in /*) return 1 ;; *=*) package=${package%%=*}-${package#*=} ;; esac
    case $package in *'*'*)
        for system_entry in $(rpm -qa); do
            # shellcheck disable=SC2254 # the version has wildcards
            case $system_entry in $package) return 0 ;; esac
        done
        ;;
    esac
    rpm -q --quiet -- "$package" || rpm -q --quiet --whatprovides -- "$package"
}

system_dnf_refresh() {
    if system_needs_new_lists; then system_dnf_update_lists; fi
}

system_dnf_has_old_lists() { :; }

system_dnf_update_lists() {
    system_output=$(dnf -q --refresh makecache 2>&1) || system_dnf_refuse
}

system_dnf_print_scripts() { # package...
    [ $# = 0 ] || rpm -q --scripts -- "$@" || :
}

system_dnf_refuse() {
    rb_refuse "dnf: $(printf '%s\n' "$system_output" | sed -E '/^(Last metadata|$)/d; s/^Error: *//' | tail -n 4 | paste -s -d ' ')"
}

# dnf has no machine-readable form of a transaction. Its table wraps a row after a long name, and a size may have no
# unit. A rollback would miss a row that is not understood, so the number of rows must match the summary.
system_dnf_resolve() {
    local rows
    if system_output=$(system_dnf_request command --assumeno 2>&1); then return 0; fi
    case $system_output in *'Transaction Summary'*) ;; *) system_dnf_refuse ;; esac
    case ${system_opt_allow_downgrade-no}/$system_output in no/*Downgrading:*)
        rb_refuse "dnf would downgrade a package. Set \`allow_downgrade: true\`"
        ;;
    esac
    rows=$({
        rpm -qa --qf 'installed %{NAME}.%{ARCH} %{EVR}\n'
        printf '%s\n' "$system_output"
    } | awk '
        function plain(version) { sub(/^0:/, "", version); return version }
        /^installed / { installed[$2] = plain($3); next }
        /^Transaction Summary/ { ended = 1 }
        ended && $1 ~ /^(Install|Upgrad|Downgrad|Remov)/ && $3 ~ /^[Pp]ackage/ { total += $2 }
        /^[^ ]/ { section = $1; next }
        ended || section !~ /^(Installing|Upgrading|Downgrading|Removing)/ { next }
        $1 == "replacing" { if (NF == 3) replaced[$2] = plain($3); else replaced[$2 "." $3] = plain($4); next }
        { $0 = wrapped " " $0; wrapped = "" }
        NF < 5 { wrapped = $0; next }
        { name = $1 "." $2; listed[name]; rows++ }
        section ~ /^Removing/ { print name, plain($3), "-"; next }
        { print name, (section ~ /^Installing/ || !(name in installed) ? "-" : installed[name]), plain($3) }
        END {
            for (name in replaced) if (!(name in listed)) print name, replaced[name], "-"
            exit (!rows || rows != total)
        }') || rb_refuse "cannot read the transaction that this version of dnf prints"
    printf '%s\n' "$rows" | sort
}

# rpm has no half-configured packages, waits for its own lock, and keeps version locks in a configuration file.
system_dnf_check() { :; }
system_dnf_repair() { :; }
system_dnf_await_lock() { :; }
system_dnf_keep_holds() { :; }

system_dnf_find_cached() { # package=version
    system_file=$(find /var/cache/dnf /var/cache/libdnf5 -name "$(system_dnf_name "$1").rpm" 2>/dev/null | head -n 1)
    [ -n "$system_file" ] && rpm -K --quiet --nosignature "$system_file"
}

system_dnf_is_obtainable() { # package=version
    system_dnf_find_cached "$1" || [ -n "$(dnf -q repoquery "$(system_dnf_name "$1")")" ]
}

system_dnf_obtain() { # package=version directory
    if system_dnf_find_cached "$1"; then
        cp -- "$system_file" "$2"
        return
    fi
    system_name=$(system_dnf_name "$1")
    # In dnf 4, `download` needs a plugin.
    system_try dnf -y reinstall --downloadonly "--destdir=$2" "$system_name"
    [ -f "$2/$system_name.rpm" ] || system_try dnf -y download "--destdir=$2" "$system_name"
    [ -f "$2/$system_name.rpm" ]
}

# A package is missing if its installation failed early.
system_dnf_list_files() { # package=version...
    [ $# = 0 ] || rpm -ql -- $(system_dnf_name "$@") || :
}

# A package that is installed in several versions, such as the kernel, is left out. The undo touches only its own version.
system_dnf_list_versions() {
    rpm -qa --qf '%{NAME}.%{ARCH} %{EVR}\n' | sed 's/ 0:/ /' |
        awk '{ count[$1]++; line[$1] = $0 } END { for (name in count) if (count[name] == 1 && name !~ /^kernel/) print line[name] }'
}

system_dnf_verify() { # package=version...
    [ $# = 0 ] || rpm --verify --nodeps --noscripts -- $(system_dnf_name "$@") || :
}

# Prints the paths of the new packages. Records which removed packages were only dependencies.
system_dnf_prepare() {
    local file
    for file in $system_pending; do
        case $file in /*) rpm -qlp -- "$file" ;; esac
    done
    set -- $(system_select unpacked)
    [ $# = 0 ] || dnf -q repoquery -l $(system_dnf_name "$@")
    system_dnf_record_states
}

system_dnf_record_states() {
    set -- $(system_select removed)
    { [ $# = 0 ] || dnf -q repoquery --installed --qf '%{name}.%{arch} %{reason}\n' $(system_dnf_name "$@"); } >"$system_record/reasons"
}

system_dnf_commit() {
    system_dnf_request system_run -y
}

# Prints the violated dependencies and conflicts once the given records are undone. `rpm --test` cannot combine
# installations and removals, so they are made in a copy of the database.
system_dnf_list_unmet() ( # scratch-directory record...
    local database copy flags item name
    database=$(rpm --eval '%{_dbpath}') copy=$1/database
    shift
    rm -rf -- "$copy"
    if [ $# != 0 ]; then
        cp -R -T -- "$database/" "$copy"
        database=$copy
    fi
    flags='--justdb --nodeps --noscripts --notriggers --noplugins'
    for item; do
        system_transaction=$(cat "$item/transaction")
        for name in $(system_dnf_name $(system_select unpacked)); do
            rpm --dbpath "$copy" -q --quiet -- "$name" || continue
            rpm --dbpath "$copy" --erase $flags -- "$name" >&2
        done
        find "$item/packages" -name '*.rpm' -exec rpm --dbpath "$copy" --install --force --ignoresize $flags -- {} + >&2
    done
    if ! system_output=$(rpm --dbpath "$database" --verify --all --nofiles --noscripts --nodigest --nosignature 2>&1); then
        printf '%s\n' "$system_output" | sed -n "s/(installed) //; s/^$system_tab//p" | grep . || system_dnf_refuse
    fi
    rm -rf -- "$copy"
)

# `dnf history undo` would need the old versions in a repository.
system_dnf_revert() { # old-package-file...
    local removed file
    # An upgrade would remove the other versions of a package that is installed several times, such as the kernel.
    removed=" $(system_dnf_name $(system_select removed) | paste -s -d ' ') "
    for file; do
        shift
        case $removed in
            *" $(basename -- "$file" .rpm) "*) system_run rpm --install --force --nodeps -- "$file" ;;
            *) set -- "$@" "$file" ;;
        esac
    done
    [ $# = 0 ] || system_run rpm --upgrade --force --nodeps -- "$@"
    set --
    for system_name in $(system_dnf_name $(system_select added)); do
        if rpm -q --quiet -- "$system_name"; then set -- "$@" "$system_name"; fi
    done
    # %postun may delete data and accounts that are older than the package. The snapshot does its work.
    [ $# = 0 ] || system_run rpm --erase --nopostun -- "$@"
    set -- $(awk '/[Dd]ependency/ { print $1 }' "$system_record/reasons")
    [ $# != 0 ] || return 0
    if command -v dnf5 >/dev/null; then system_run dnf5 -y mark dependency "$@"; else system_run dnf -y mark remove "$@"; fi
}
