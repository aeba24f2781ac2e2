hosts: etcd
steps:
  - verify: {present: /a}
