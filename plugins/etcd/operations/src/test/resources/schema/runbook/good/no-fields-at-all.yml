hosts: etcd
steps:
  - verify:
