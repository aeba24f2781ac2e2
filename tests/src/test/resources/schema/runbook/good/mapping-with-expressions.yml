hosts: etcd
steps:
  - patch-manifest: {flags: {name: "{{ inventory_hostname }}-x"}}
