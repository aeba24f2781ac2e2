hosts: etcd
steps:
  - restore: {bump: none}
