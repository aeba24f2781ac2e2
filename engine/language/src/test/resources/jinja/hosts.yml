# The variables of the templates in inventory-templates.txt.
all:
  hosts:
    node2: {ip: 10.0.0.2}
    node1: {ip: 10.0.0.1}
  children:
    web: {hosts: {node1: , node2: }}
  vars:
    port: 2379
    grouped: 1_000
    exponent: 1e3
    ratio: 1.10
    enabled: yes
    nothing:
    url: "https://{{ ip }}:{{ port }}"
    next_port: "{{ port + 1 }}"
    folded: >
      {{ port }}
    commented: "a{# b #}c"
    backslashes: "{{ 'a.b' | regex_replace('(\\w)\\.', '\\1-') }}{% set x = 'a\\tb' %}{{ x }}"
    literal: !unsafe "{{ port }}"
    broken: "{{ missing }}/x"
    emptied: "{% if false %}x{% endif %}"
    names: [beta, Alpha, "{{ inventory_hostname }}", alpha, "", "no", "1.5"]
    numbers: [3, 1, 2, 1]
    users:
      - {name: bob, id: 2, tags: [a, b]}
      - {name: Carol, id: 1, admin: true}
      - {name: alice, id: 2, admin: false}
    base: &base {z: 1, a: {b: [1, {c: null}], d: {}}}
    merged: {k: "{{ merged.z }}", <<: *base}
    aliased: {p: *base, q: *base}
    by_number: {2: two, 1: one}
