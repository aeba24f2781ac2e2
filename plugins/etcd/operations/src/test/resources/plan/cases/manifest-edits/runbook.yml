name: Consecutive edits of a manifest
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - patch-manifest: {flags: {initial-cluster-state: existing}, host_paths: {etcd-data: /mnt/etcd}}
  - patch-manifest: {data_dir: /var/lib/etcd-new}
  - patch-manifest: {part: kube-apiserver, flags: {advertise-address: 10.0.0.1}}
  - name: Repeat an edit that is already applied
    patch-manifest: {flags: {initial-cluster-state: existing}}
