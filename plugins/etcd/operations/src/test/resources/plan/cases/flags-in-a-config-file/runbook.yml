name: Flags in a config file
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - patch-manifest: {flags: {initial-cluster: "a=https://a:2380", initial-cluster-state: existing}}
