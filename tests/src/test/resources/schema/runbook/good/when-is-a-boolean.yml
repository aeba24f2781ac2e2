hosts: etcd
steps:
  - commit:
    when: false
