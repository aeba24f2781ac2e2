hosts: etcd
steps:
  - restore: {snapshot: }
