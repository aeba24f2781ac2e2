hosts: etcd
steps:
  - commit:
    id: a-b
