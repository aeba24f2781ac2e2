name: true
hosts: etcd
steps:
  - commit:
