hosts: etcd
steps:
  - commit:
    tags: {a: b}
