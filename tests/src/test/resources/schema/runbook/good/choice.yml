hosts: etcd
steps:
  - switch-data: {strategy: repoint}
