hosts: etcd
steps:
  - commit:
    timeout: 90
