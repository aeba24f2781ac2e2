#!/bin/sh
# Waits until the service of `runbook protect` ships the log after a backup. Fails if a problem lasts for 30 seconds.
set -eu
unit=$1
failures=0
until [ -e "/run/$unit/ready" ]; do
    # A drill can never be removed from a host that is gone, which must not prevent the protection of its successor.
    if grep -qsv '^the removal of a drill ' "/run/$unit/problems"; then failures=$((failures + 1)); else failures=0; fi
    if [ "$failures" -ge 30 ]; then
        cat -- "/run/$unit/problems" >&2
        exit 1
    fi
    if ! systemctl is-active --quiet "$unit.service"; then
        journalctl --quiet --no-pager --output=cat --lines=10 --unit="$unit.service" >&2
        exit 1
    fi
    sleep 1
done
