hosts: etcd
steps:
  - command: {argv: [echo, "{{ inventory_hostname }}", 1, 2.5], read_only: true}
