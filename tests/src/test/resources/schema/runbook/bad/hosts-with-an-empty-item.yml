hosts: [etcd, ]
steps:
  - {commit: , hosts: [etcd, null]}
