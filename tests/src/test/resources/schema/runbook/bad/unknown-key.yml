hosts: etcd
step:
  - commit:
steps:
  - commit:
