hosts: etcd
steps:
  - restore: s3://bucket/a.db
