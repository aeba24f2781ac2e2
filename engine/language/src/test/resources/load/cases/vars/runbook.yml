name: Variables for {{ version }}
hosts: "{{ target }}"
inputs:
  port: {type: int, default: 2379}
vars:
  target: etcd
  version: "1.30"
  zone: overrides the inventory
  url: https://{{ ip }}:{{ inputs.port }}
  labels: {url: "{{ url }}", version: "{{ version }}"}
steps:
  - say: "{{ zone }}, {{ labels.url }}, {{ url is defined }}"
  - vars: {version: "{{ version }}.1"}
    say: "{{ version }}"
  - configure:
      mode: fast
      labels: "{{ labels }}"
      members: "{{ groups.etcd }}"
  - say: '{{ groups.etcd | reject("eq", inventory_hostname) | map("extract", hostvars, "ip") | join(",") }}'
