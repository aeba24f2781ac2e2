hosts: etcd
steps:
  - verify: {}
