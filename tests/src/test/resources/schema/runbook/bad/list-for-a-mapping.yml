hosts: etcd
steps:
  - patch-manifest: {flags: [a]}
