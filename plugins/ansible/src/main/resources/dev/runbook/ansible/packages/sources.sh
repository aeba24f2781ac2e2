# shellcheck shell=sh
# Prints "enabled PATH" or "disabled PATH" for each line that has the source $1 in the lists of apt's directory $2.
# For an empty $1, prints "SERVER PATH" for each source.
set -eu
for list in "$2"/sources.list "$2"/sources.list.d/*.list; do
    [ -f "$list" ] || continue
    SOURCE=$1 awk '{
        state = sub(/^[ \t]*#/, "") ? "disabled" : "enabled"
        sub(/#.*|\r$/, "")
        $1 = $1
        if (ENVIRON["SOURCE"] != "") {
            if ($0 == ENVIRON["SOURCE"]) print state, FILENAME
        } else if (sub(/^deb.*:\/\/([^\/ ]*@)?/, "") && match($0, /^[^\/ ]+/)) {
            print substr($0, 1, RLENGTH), FILENAME
        }
    }' "$list"
done
