# A step type that writes a file, with one optional defect.

note_write() { # path defect
    if [ "$2" = OVERWRITES_RECORD ] || [ ! -e "$rb_run/note" ]; then
        cp -- "$1" "$rb_run/note"
    elif [ "$2" = FAILS_WHEN_REPEATED ]; then
        rb_fail "already written"
    fi
    if [ "$(cat -- "$1")" = new ] && [ "$2" != ALWAYS_REPORTS_CHANGE ]; then rb_exit_already_done; fi
    if [ "$2" = UNDO_MISLEADS_NEXT_RUN ] && [ "$(stat -c %Y -- "$1")" = 0 ]; then rb_exit_already_done; fi
    [ "$2" != LEAVES_BACKUP ] || cp -- "$1" "$1.bak"
    [ "$2" = DOES_NOTHING ] || printf new >"$1"
}

note_restore() { # path defect
    [ -e "$rb_run/note" ] || [ "$2" = UNDO_NEEDS_RECORD ] || rb_exit_already_done
    case $2:$(cat -- "$1") in
        *:old | *:new | UNDO_DROPS_DATA:*) ;;
        UNDO_HIDES_DATA:*) rb_retain_path "$1" >/dev/null ;;
        *) rb_note "$1 is now in $(rb_retain_path "$1")" ;;
    esac
    cp -- "$rb_run/note" "$1"
    [ "$2" != UNDO_MISLEADS_NEXT_RUN ] || touch -d @0 -- "$1"
    [ "$2" != UNDO_LOCKS_DATA ] || find "${1%/*}" -type f ! -name note -exec chmod 400 {} +
    [ "$2" != UNDO_CHANGES_MODE ] || chmod 700 -- "$1"
}
