hosts: etcd
steps:
  - snapshot: {to: , if_possible: true}
