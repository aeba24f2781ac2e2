#!/bin/sh
# Usage: await-protection.sh UNIT RUNTIME_DIRECTORY SECONDS
# Waits until the service of `runbook protect` ships the log after a backup. Fails if an obstacle lasts for SECONDS.
set -eu
unit=$1 directory=$2 limit=$3
failures=0
until [ -e "$directory/ready" ]; do
    if [ -s "$directory/obstacles" ]; then failures=$((failures + 1)); else failures=0; fi
    if [ "$failures" -ge "$limit" ]; then
        cat -- "$directory/obstacles" >&2
        exit 1
    fi
    if ! systemctl is-active --quiet "$unit.service"; then
        journalctl --quiet --no-pager --output=cat --lines=10 --unit="$unit.service" >&2
        exit 1
    fi
    sleep 1
done
