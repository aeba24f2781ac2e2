# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Adds and removes the keys that apt trusts. Debian 13 has no apt-key, so these functions use gpg on a temporary keyring.
# Globals: rb_umask system_key system_keys system_scratch

system_gpg() { # argument...
    gpg --homedir "$system_scratch" --batch --quiet --no-options --no-autostart --trust-model always "$@"
}

system_key_list_keyrings() {
    if [ -n "${system_opt_keyring-}" ]; then
        printf '%s\n' "$system_opt_keyring"
        return 0
    fi
    # A new key goes into the first keyring. The versions of apt without apt-key do not read trusted.gpg.
    if rb_has_command apt-key; then echo /etc/apt/trusted.gpg; else echo /etc/apt/trusted.gpg.d/runbook.gpg; fi
    find /etc/apt/trusted.gpg.d -maxdepth 1 -name '*.gpg' -o -name '*.asc'
}

# Reads keys, and prints the fingerprint of each primary key that has the ID, or whose subkey has it.
system_key_select() { # id
    system_gpg --with-colons --show-keys | awk -F : -v id="$1" -v state="$system_opt_state" '
        $1 == "pub" { primary = ""; counts = $2 != "e" || state == "absent" }
        $1 == "fpr" && primary == "" { primary = $10 }
        $1 == "fpr" && counts && $10 ~ id "$" && !seen[primary]++ { print primary }'
}

# Prints "fingerprint keyring" for each installed key.
system_key_find() { # id
    local file item
    system_key_list_keyrings | awk '!seen[$0]++' | while IFS= read -r file; do
        if ! rb_enter_target "$file" || [ ! -s "$rb_leaf" ]; then continue; fi
        rb_print_entry >"$system_scratch/keyring" || exit 1
        for item in $(system_key_select "$1" <"$system_scratch/keyring"); do printf '%s\n' "$item $rb_path"; done
    done
}

system_key_obtain() {
    local text
    if [ -n "${system_opt_url-}" ]; then
        system_require_program curl curl
        # shellcheck disable=SC2086 # split into variables on purpose
        text=$(env $system_opt_proxies curl -q --silent --show-error --fail --globoff --location --proto-redir =http,https \
            --max-time 45 --max-filesize 10000000 ${system_opt_insecure:+--insecure} --output "$system_scratch/new" \
            --url "$system_opt_url" 2>&1) || rb_refuse "the download failed: ${text%%
*}. Check the URL and the proxy"
    elif [ -n "${system_opt_file-}" ]; then
        rb_open_source "$system_opt_file"
        cat -- "$rb_source" >"$system_scratch/new"
    else
        printf '%s\n' "${system_opt_data-}" >"$system_scratch/new"
    fi
    system_keys=$(system_key_select "$system_opt_id" <"$system_scratch/new")
    [ -n "$system_keys" ] ||
        rb_refuse "the source has no valid key${system_opt_id:+ with the ID $system_opt_id}. Check the source, and whether the key has expired"
}

# Prints "fingerprint keyring" for each key to add or to remove.
system_key_list_changes() {
    local found
    system_require_program gpg gpg
    if [ -n "$system_opt_id" ]; then
        found=$(system_key_find "$system_opt_id")
        [ "$system_opt_state" = present ] || printf '%s\n' "$found"
        [ "$system_opt_state/$found" = present/ ] || return 0
    fi
    system_key_obtain
    for system_key in $system_keys; do
        found=$(system_key_find "$system_key")
        if [ "$system_opt_state" = absent ]; then
            printf '%s\n' "$found"
        elif [ -z "$found" ]; then
            rb_require_target "$(system_key_list_keyrings | sed -n 1p)"
            printf '%s\n' "$system_key $rb_path"
        fi
    done
}

system_key_plan() {
    local replacement
    system_scratch=$(mktemp -d)
    trap 'rm -rf -- "$system_scratch"' EXIT
    system_key_list_changes >"$system_scratch/changes"
    if [ "$system_opt_state" = present ]; then replacement='add \1 to'; else replacement='remove \1 from'; fi
    sed -n "s/^\([^ ]*\) /$replacement /p" "$system_scratch/changes"
}

# Reads a keyring, and prints it as the step leaves it.
system_key_filter() { # fingerprint keyring
    rm -f -- "$system_scratch/pubring.kbx"
    cat >"$system_scratch/keyring"
    [ ! -s "$system_scratch/keyring" ] || system_gpg --import "$system_scratch/keyring"
    if [ "$system_opt_state" = present ]; then
        system_gpg --no-default-keyring --keyring source.kbx --import "$system_scratch/new"
        system_gpg --no-default-keyring --keyring source.kbx --export "$1" | system_gpg --import
    else
        system_gpg --yes --expert --delete-keys "$1"
    fi
    case $2 in *.asc) system_gpg --armor --export ;; *) system_gpg --export ;; esac
}

system_key_apply() {
    local differences file
    system_scratch=$system_record/gpg
    rm -rf -- "$system_scratch"
    mkdir -m 700 -- "$system_scratch"
    system_key_list_changes >"$system_scratch/changes"
    differences=$(sed '/^$/d' "$system_scratch/changes")
    system_exit_if_unchanged "$differences"
    [ -n "$differences" ] || return 0
    printf '%s\n' "$differences" | cut -d ' ' -f 2- >>"$system_record/own"
    system_begin_snapshot "$(sed 's/^/content 0 /' "$system_record/own")"
    printf '%s\n' "$differences" | while read -r system_key file; do
        # apt reads a keyring as the user _apt, so a new keyring must be readable whatever the host's umask is.
        # shellcheck disable=SC2034 # system_edit_file reads the variable
        rb_umask=0022
        system_edit_file "$file" system_key_filter "$system_key" "$file"
        [ -s "$rb_leaf" ] || rm -- "$rb_leaf"
    done
}

system_key_undo() {
    system_revert_snapshots
}
