hosts: etcd
steps:
  - commit:
