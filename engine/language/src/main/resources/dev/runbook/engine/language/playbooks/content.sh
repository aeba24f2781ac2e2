# shellcheck shell=sh
# Replaces a file with the text in RUNBOOK_CONTENT. The arguments are the path and the mode, which may be empty.
set -eu
path=$1 mode=$2 content=${RUNBOOK_CONTENT-}
unset RUNBOOK_CONTENT
# Nobody else can open or replace the file in this directory before it has its mode.
staging=$(mktemp -d -- "$path.XXXXXX")
trap 'rm -rf -- "$staging"' EXIT
printf %s "$content" >"$staging/file"
if [ -f "$path" ] && [ ! -L "$path" ]; then cp --attributes-only --preserve=mode,ownership -- "$path" "$staging/file"; fi
[ -z "$mode" ] || chmod -- "$mode" "$staging/file"
mv -fT -- "$staging/file" "$path"
