# shellcheck shell=sh disable=SC2154 # variables are shared with the engine and the other files of this script
# Enables, disables and masks units. The opposite command is not an undo: `disable` also removes links that were made by hand,
# and both commands follow Also= to units that may have been in either state. The undo therefore restores the links.

system_enablement_apply() {
    if ! system_has_begun; then
        [ -d /run/systemd/system ] || rb_refuse "this host does not run systemd"
        case $system_opt_verb/$(systemctl is-enabled -- "$system_opt_name" 2>/dev/null || :) in
            mask/masked) rb_exit_already_done ;;
            mask/* | unmask/masked) ;;
            unmask/masked-runtime) rb_refuse "$system_opt_name is masked in /run, which a rollback does not restore" ;;
            unmask/*) rb_exit_already_done ;;
            */ | */not-found) rb_refuse "systemd has no unit $system_opt_name" ;;
            enable/masked*) rb_refuse "$system_opt_name is masked" ;;
            */static | */generated | */transient | enable/enabled) rb_exit_already_done ;;
            disable/disabled | disable/masked* | disable/linked* | disable/enabled-runtime | disable/indirect) rb_exit_already_done ;;
        esac
    fi
    printf '%s\n' "$system_opt_name" "$system_opt_name.service" >"$system_record/own"
    system_begin_snapshot "$(readlink -m /etc/systemd/system /etc/rc0.d /etc/rc1.d /etc/rc2.d /etc/rc3.d /etc/rc4.d /etc/rc5.d \
        /etc/rc6.d /etc/rcS.d | sed 's/^/content 100 /')"
    (umask 022 && rb_run_with_timeout "$system_opt_timeout" systemctl "$system_opt_verb" -- "$system_opt_name")
    system_end_snapshot
    if [ ! -s "$system_record/1/changes" ] && [ ! -e "$system_record/2" ]; then
        rm -r -- "$system_record"
        rb_exit_already_done
    fi
}

system_enablement_undo() {
    system_revert_snapshots
    rb_run_with_timeout "$system_opt_timeout" systemctl daemon-reload
}
