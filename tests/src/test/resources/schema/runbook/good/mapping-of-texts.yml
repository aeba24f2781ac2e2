hosts: etcd
steps:
  - patch-manifest: {flags: {snapshot-count: 10000, initial-cluster-state: existing}}
