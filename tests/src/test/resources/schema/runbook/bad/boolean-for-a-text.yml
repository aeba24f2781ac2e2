hosts: etcd
steps:
  - restore: {snapshot: a.db, bump: true}
