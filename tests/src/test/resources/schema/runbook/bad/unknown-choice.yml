hosts: etcd
steps:
  - switch-data: {strategy: Rename}
