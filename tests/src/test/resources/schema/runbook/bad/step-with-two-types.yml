hosts: etcd
steps:
  - commit:
    stop-etcd:
