hosts: etcd
steps:
  - restore: "  "
