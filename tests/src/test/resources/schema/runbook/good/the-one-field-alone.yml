hosts: etcd
steps:
  - restore: ./a.db
