name: 2026
hosts: etcd
steps:
  - commit:
