hosts: etcd
steps:
  - verify: {etcd: 1}
