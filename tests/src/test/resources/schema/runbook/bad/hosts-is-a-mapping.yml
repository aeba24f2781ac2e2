hosts: {etcd: }
steps:
  - commit:
