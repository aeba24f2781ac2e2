name: [a]
hosts: etcd
steps:
  - commit:
