#!/usr/bin/env bash
# With any_errors_fatal, a failure on one host sends all hosts to the rescue section, and all of them finish the play.
# Later plays then run only on the host that failed, and leave out the healthy hosts.
#
# Version: ansible-core 2.20.3 (conda-forge).
# Observed: the recap has failed=0 for every host, and no message names the missing hosts. The exit status is 2.
# Impact: if one play stops a service on all members and a later play starts it, the healthy members stay stopped.
set -euo pipefail
[ -n "${BOUNDED:-}" ] || BOUNDED=1 exec timeout 600 bash "$0"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >play.yml <<'END'
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - block:
        - assert: {that: inventory_hostname == 'healthy'}
      rescue:
        - debug: {msg: "rescue on {{ inventory_hostname }}"}
    - debug: {msg: "first play on {{ inventory_hostname }}"}
- hosts: all
  gather_facts: false
  tasks:
    - debug: {msg: "second play on {{ inventory_hostname }}"}
END

micromamba create -q -y -p "$work/ansible" -c conda-forge ansible-core=2.20.3 >/dev/null
status=0
LC_ALL=C.UTF-8 ANSIBLE_HOME=$work/home "$work/ansible/bin/ansible-playbook" -i healthy,broken -c local play.yml \
	</dev/null >log 2>&1 || status=$?
grep -E '(rescue|play) on [a-z]|failed=' log
echo "exit status: $status"
[ "$(grep -c 'first play on [a-z]' log)" = 2 ]
[ "$(grep -o 'second play on [a-z]*' log)" = 'second play on broken' ]
[ "$(grep -c failed=0 log)" = 2 ]
[ "$status" = 2 ]
echo "Reproduced."
