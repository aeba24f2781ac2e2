hosts: etcd
steps:
  - verify: {etc: true}
