# shellcheck shell=sh
# Prints the time of the host, and then a line for each path that find selects with the given arguments. FileSearch parses them.
set -eu
date +%s.%N
# Like Ansible, skip the directories that do not exist.
{ find "$@" -printf '%y:%m:%u:%g:%U:%G:%s:%i:%D:%n:%A@:%T@:%C@:"%p\0' 2>/dev/null || :; } |
    sed -z 's/\\/\\\\/g; s/"/\\"/2g; s/\n/\\n/g; s/\t/\\t/g; s/\r/\\r/g; s/$/"/' | tr '\000' '\n'
