# shellcheck shell=sh
# Prints the fact of Ansible's getent module as JSON. The arguments are the database, the key or "", the separator, and
# whether a missing key is an error.
set -eu
case $1 in *shadow) printf private >&2 ;; esac
if ! entries=$(getent "$1" ${2:+"$2"}); then
    [ -n "$2" ] && [ "$4" = false ] || exit 2
    printf '%s\n' "$2" | sed 's/[\\"]/\\&/g; s/.*/{"&": null}/'
    exit
fi
printf '%s\n' "$entries" | sed 's/[\\"]/\\&/g' | awk -F "$3" '
    BEGIN { printf "{" }
    NF { printf "%s\"%s\": [", (count++ ? ", " : ""), $1; for (i = 2; i <= NF; i++) printf "%s\"%s\"", (i > 2 ? ", " : ""), $i; printf "]" }
    END { print "}" }'
