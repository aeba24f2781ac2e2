hosts: etcd
inputs: [a]
steps:
  - commit:
