hosts: etcd
inputs: {a-b: string}
steps:
  - commit:
