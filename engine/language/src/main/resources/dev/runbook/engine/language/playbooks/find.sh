# shellcheck shell=sh
# Prints the paths that find selects with the given arguments, as the JSON list of Ansible's find module.
set -eu
quote() { sed -z 's/[\\"]/\\&/g; s/\n/\\n/g; s/\t/\\t/g; s/\r/\\r/g'; }
printf '['
# Like Ansible, skip the directories that do not exist.
{ find -H "$@" -print0 2>/dev/null || :; } | quote | sed -z 's/.*/{"path": "&", "_unavailable": ["*"]}/; $!s/$/, /' | tr -d '\000'
echo ']'
