name: Flags in ExecStart
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - patch-manifest: {flags: {initial-cluster: "a=https://a:2380", initial-cluster-state: existing}}
  - name: Edit the same drop-in again
    patch-manifest: {flags: {heartbeat-interval: "200", initial-cluster-state: existing}}
