# Lists the archive of the runbook continuous-backup.

# Prints nothing if the host has no archive. The marks come before the files, because the archiver writes a mark only
# after the files that the mark describes.
rb_list_etcd_archive() { # directory
    [ -d "$1" ] || return 0
    (
        cd -- "$1" || exit
        echo "now $(date +%s)"
        [ ! -e /etc/systemd/system/runbook-etcd-archive.timer ] || echo installed
        [ ! -f status ] || sed 's/^/status /' status
        # Errors are ignored, because the archiver deletes files while they are listed.
        find . -mindepth 2 -maxdepth 2 -name marks -exec grep -H '' {} + 2>/dev/null | sed 's,^\./\([^/]*\)/marks:,mark \1 ,'
        find . -mindepth 2 -maxdepth 2 -type f -printf 'file %P %s %Ts\n' 2>/dev/null || :
    )
}
