hosts: etcd
inputs: {a: {type: int, default: "3"}}
steps:
  - commit:
