#!/usr/bin/env bash
# Ansible passes a copy of a template's own mapping to a macro, so a counter that the macro increments never advances.
# Kubespray numbers the names of its etcd certificates in this way (roles/etcd/templates/openssl.conf.j2 at 46dbdd399).
#
# Versions: ansible-core 2.20.3, compared with 2.17.6 (conda-forge). 2.19.11 behaves like 2.20.3.
# Observed, without an error:
#   2.17.6    DNS.1=a DNS.2=b DNS.3=c
#   2.20.3    DNS.1=a DNS.1=b DNS.1=c
# Impact: OpenSSL keeps the last value of a repeated key, so such a certificate is valid for only one of the names.
set -euo pipefail
[ -n "${BOUNDED:-}" ] || BOUNDED=1 exec timeout 600 bash "$0"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >names.j2 <<'END'
{% set state = {'next': 1} %}
{% macro advance(counter) %}{% set _ = counter.update(next=counter.next + 1) %}{% endmacro %}
{% for name in ['a', 'b', 'c'] %}
DNS.{{ state.next }}={{ name }}{{ advance(state) }}
{% endfor %}
END

# render VERSION: prints the result on one line.
render() {
	micromamba create -q -y --no-pyc -p "$work/$1" -c conda-forge "ansible-core=$1" >/dev/null
	LC_ALL=C.UTF-8 ANSIBLE_HOME=$work/home ANSIBLE_REMOTE_TMP=$work/tmp "$work/$1/bin/ansible" localhost \
		-m template -a "src=names.j2 dest=$work/$1.out" </dev/null >"$1.log" 2>&1 || { cat "$1.log" >&2; return 1; }
	paste -sd ' ' "$1.out"
}

old=$(render 2.17.6)
new=$(render 2.20.3)
printf '2.17.6: %s\n2.20.3: %s\n' "$old" "$new"
[ "$old" = 'DNS.1=a DNS.2=b DNS.3=c' ]
[ "$new" = 'DNS.1=a DNS.1=b DNS.1=c' ]
echo "Reproduced."
