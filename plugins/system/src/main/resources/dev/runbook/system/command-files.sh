# shellcheck shell=sh disable=SC2154 # the engine sets rb_run
# Saves and restores the files under `changes` of a command. A record is a directory, which is empty for a missing file.
# A command may replace a symbolic link or write through it, so the record of a link has both the link and its target.

system_save_command_file() { # path record
    [ ! -d "$rb_run/$2" ] || return 0
    system_file=$1
    [ ! -L "$1" ] || system_file=$(readlink -m -- "$1")
    if [ -L "$system_file" ] || { [ -e "$1" ] && [ ! -f "$1" ]; }; then
        rb_refuse "$1 is not a regular file. Under \`changes\`, list the files of a directory"
    fi
    rm -rf -- "$rb_run/$2.part"
    mkdir -- "$rb_run/$2.part"
    if [ -L "$1" ]; then
        cp -a -T -- "$1" "$rb_run/$2.part/link"
        ln -s -T -- "$system_file" "$rb_run/$2.part/target"
        sync "$rb_run/$2.part"
    fi
    if [ -e "$1" ]; then
        cp -a -T -- "$system_file" "$rb_run/$2.part/original"
        sync "$rb_run/$2.part/original" "$rb_run/$2.part"
    fi
    mv -T -- "$rb_run/$2.part" "$rb_run/$2"
    sync "$rb_run"
}

system_restore_command_file() { # path record
    [ -d "$rb_run/$2" ] || rb_exit_already_done
    if [ -L "$rb_run/$2/link" ]; then
        rm -f -- "$1"
        cp -a -T -- "$rb_run/$2/link" "$1"
        system_file=$(readlink -- "$rb_run/$2/target")
        set -- "$system_file" "$2"
    fi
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
