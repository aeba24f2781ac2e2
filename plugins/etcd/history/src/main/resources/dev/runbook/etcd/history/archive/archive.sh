# Lists the archive of the runbook continuous-backup.

# Prints nothing if the host has no archive. The marks come before the files, because the archiver writes a mark only
# after the files that the mark describes.
rb_list_etcd_archive() {
    local directory="$1" timer_file="$2" seconds_for_checks="$3"
    [ -d "$directory" ] || return 0
    (
        cd -- "$directory" || exit
        echo "now $(date +%s)"
        [ ! -e "$timer_file" ] || echo installed
        [ ! -f status ] || echo "status $(head -n 1 status)"
        [ ! -f losses ] || awk '{ print "loss", $0 }' losses
        # Errors are ignored, because the archiver deletes files while they are listed.
        find . -mindepth 2 -maxdepth 2 -name marks -exec grep -H '' {} + 2>/dev/null | sed 's,^\./\([^/]*\)/marks:,mark \1 ,'
        find . -mindepth 2 -maxdepth 2 -type f -printf 'file %P %s %Ts\n' 2>/dev/null || :
        rb_check_etcd_archive $(($(date +%s) + seconds_for_checks))
    )
}

# Tests the checksums of the files that have changed since the archiver tested them, newest first. Prints "damaged PATH",
# or "unchecked PATH" if time runs out or the host lacks the program.
rb_check_etcd_archive() { # deadline
    local deadline="$1" seconds=1 file tester verdict
    {
        sed 's/^/known /' checked 2>/dev/null || :
        find . -mindepth 2 -maxdepth 2 -type f \( -name '*.zst' -o -name '*.gz' \) ! -name 'damaged-*' \
            -printf '%Ts %P %s %C@\n' 2>/dev/null | sort -rn
    } | awk '{ file = $2 " " $3 " " $4 } $1 == "known" { known[file] = 1; next } !(file in known) { print $2 }' |
        while read -r file; do
            case $file in *.zst) tester=zstd ;; *) tester=gzip ;; esac
            verdict=124
            [ "$seconds" -le 0 ] || seconds=$((deadline - $(date +%s)))
            if [ "$seconds" -gt 0 ]; then
                verdict=0
                timeout "$seconds" nice "$tester" -q -t 2>/dev/null <"$file" || verdict=$?
            fi
            if [ "$verdict" = 1 ] && [ -r "$file" ]; then
                echo "damaged $file"
            elif [ "$verdict" != 0 ]; then
                echo "unchecked $file"
            fi
        done
}
