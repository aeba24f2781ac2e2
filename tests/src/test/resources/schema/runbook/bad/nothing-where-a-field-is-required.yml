hosts: etcd
steps:
  - restore:
