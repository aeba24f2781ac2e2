hosts: etcd
steps:
  - verify: everything
