hosts: etcd
steps:
  - comit:
