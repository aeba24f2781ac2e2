# shellcheck shell=sh disable=SC2154 # the engine sets rb_run
# Saves and restores the files under `changes` of a command. A record is a directory, which is empty for a missing file.

system_save_command_file() { # path record
    [ ! -d "$rb_run/$2" ] || return 0
    if [ -L "$1" ] || { [ -e "$1" ] && [ ! -f "$1" ]; }; then
        rb_refuse "$1 is not a regular file. Under \`changes\`, list the files of a directory, or the target of a link"
    fi
    rm -rf -- "$rb_run/$2.part"
    mkdir -- "$rb_run/$2.part"
    if [ -e "$1" ]; then
        cp -a -T -- "$1" "$rb_run/$2.part/original"
        sync "$rb_run/$2.part/original" "$rb_run/$2.part"
    fi
    mv -T -- "$rb_run/$2.part" "$rb_run/$2"
    sync "$rb_run"
}

system_restore_command_file() { # path record
    [ -d "$rb_run/$2" ] || rb_exit_already_done
    [ ! -L "$1" ] || rm -- "$1"
    if [ -e "$rb_run/$2/original" ]; then
        # Writing in place also restores the content of the file's other hard links.
        cp -a -f -T -- "$rb_run/$2/original" "$1"
        sync "$1"
    else
        rm -f -- "$1"
    fi
    mv -T -- "$rb_run/$2" "$rb_run/$2.part"
    rm -r -- "$rb_run/$2.part"
}
