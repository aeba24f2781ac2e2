# shellcheck shell=sh
# Prints a file in base64. The standard error says whether the file is private, so that its content stays out of plans.
set -eu
LC_ALL=C base64 -w 0 -- "$1"
case $(stat -L -c %a -- "$1") in *[4-7]) ;; *) printf private >&2 ;; esac
