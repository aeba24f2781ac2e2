hosts: etcd
inputs: {a: {type: string, optional: true}}
steps:
  - commit:
