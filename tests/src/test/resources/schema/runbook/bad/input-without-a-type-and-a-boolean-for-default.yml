hosts: etcd
inputs: {a: {default: true}}
steps:
  - commit:
