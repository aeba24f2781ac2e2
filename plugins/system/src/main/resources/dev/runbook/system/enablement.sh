# shellcheck shell=sh disable=SC2154 # the engine sets rb_run
# Enables and disables units. The opposite command is not an undo: `disable` also removes links that were made by hand,
# and both commands follow Also= to units that may have been in either state. The undo therefore restores the links.

# Writes one line "PATH<tab>TARGET" for each link, and one with an empty target for each directory.
system_list_links() { # file
    for system_directory in /etc/systemd/system /etc/rc0.d /etc/rc1.d /etc/rc2.d /etc/rc3.d /etc/rc4.d /etc/rc5.d /etc/rc6.d /etc/rcS.d; do
        [ ! -d "$system_directory" ] || find -H "$system_directory" -mindepth 1 \( -type l -o -type d \) -printf '%p\t%l\n'
    done >"$1.part"
    LC_ALL=C sort -o "$1.part" "$1.part"
    sync "$1.part"
    mv -T -- "$1.part" "$1"
    sync "$rb_run"
}

system_set_enabled() { # unit enable|disable step
    system_record=$rb_run/system-links-$3
    if [ ! -e "$system_record.before" ]; then
        [ -d /run/systemd/system ] || rb_refuse "this host does not run systemd"
        case $2/$(systemctl is-enabled -- "$1" 2>/dev/null || :) in
            */ | */not-found) rb_refuse "systemd has no unit $1" ;;
            enable/masked*) rb_refuse "$1 is masked" ;;
            */static | */generated | */transient | enable/enabled) rb_exit_already_done ;;
            disable/disabled | disable/masked* | disable/linked* | disable/enabled-runtime | disable/indirect) rb_exit_already_done ;;
        esac
        rm -f -- "$system_record.after"
        system_list_links "$system_record.before"
    fi
    umask 022
    rb_run_with_timeout 90 systemctl "$2" -- "$1"
    system_list_links "$system_record.after"
    if [ -z "$(LC_ALL=C comm -3 "$system_record.before" "$system_record.after")" ]; then
        rm -- "$system_record.before"
        rb_exit_already_done
    fi
}

system_restore_links() { # step
    system_record=$rb_run/system-links-$1
    [ -e "$system_record.before" ] || rb_exit_already_done
    [ -e "$system_record.after" ] || system_list_links "$system_record.after"
    system_tab=$(printf '\t')
    umask 022
    LC_ALL=C comm -13 "$system_record.before" "$system_record.after" | tac | while IFS=$system_tab read -r system_path system_target; do
        if [ -L "$system_path" ]; then
            rm -- "$system_path"
        elif [ -d "$system_path" ]; then
            rmdir --ignore-fail-on-non-empty -- "$system_path"
        fi
    done
    LC_ALL=C comm -23 "$system_record.before" "$system_record.after" | while IFS=$system_tab read -r system_path system_target; do
        if [ -z "$system_target" ]; then
            mkdir -p -- "$system_path"
        elif [ ! -L "$system_path" ]; then
            ln -s -T -- "$system_target" "$system_path"
        fi
    done
    rb_run_with_timeout 90 systemctl daemon-reload
    rm -- "$system_record.before"
}
