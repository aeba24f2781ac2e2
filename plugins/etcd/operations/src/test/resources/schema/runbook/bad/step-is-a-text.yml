hosts: etcd
steps:
  - commit
