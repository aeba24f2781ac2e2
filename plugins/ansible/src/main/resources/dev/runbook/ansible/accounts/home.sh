# shellcheck shell=sh
# Prints the paths that `userdel --remove` would remove for the user $1. Prints "shared" for a home directory that is a
# link, belongs to another user, or contains the home directory of another user.
set -eu
entry=$(getent passwd -- "$1") || exit 0
uid=$(printf %s "$entry" | cut -d : -f 3)
home=$(printf %s "$entry" | cut -d : -f 6 | sed 's,/*$,,')
[ ! -f "/var/mail/$1" ] || printf '/var/mail/%s\n' "$1"
[ -e "$home/" ] || exit 0
if [ -L "$home" ] || [ "$(stat -c %u -- "$home/")" != "$uid" ] ||
    getent passwd | HOME=$home/ awk -F : -v name="$1" '$1 != name && index($6 "/", ENVIRON["HOME"]) == 1' | grep -q .; then
    echo shared
else
    printf '%s\n' "$home"
fi
