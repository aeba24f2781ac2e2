hosts: etcd
inputs: {a: {type: duration, default: 90}}
steps:
  - commit:
