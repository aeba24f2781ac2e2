hosts: etcd
steps:
  - commit:
    when: [true]
