hosts: etcd
inputs: {in: string}
steps:
  - commit:
