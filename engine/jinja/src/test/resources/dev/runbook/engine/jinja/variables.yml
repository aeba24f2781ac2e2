# The variables of the templates that JinjaDifferentialTest generates.
inventory_hostname: node1
ip: 10.0.0.1
group_names: [web]
groups: {all: [node2, node1], web: [node1, node2]}
hostvars: {node1: {url: "{{ url }}"}, node2: {url: "https://10.0.0.2:{{ port }}"}}
port: 2379
grouped: 1_000
exponent: 1e3
ratio: 1.10
enabled: yes
nothing:
title: "Hello, wörld-wide web"
lines: "one\n\n  two: 'x' \nthree\n"
prose: "The quick brown fox jumps over the lazy dog,  and it's still running after more than eighty columns of text"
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
