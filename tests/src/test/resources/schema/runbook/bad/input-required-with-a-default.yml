hosts: etcd
inputs: {a: {required: true, default: x}}
steps:
  - commit:
