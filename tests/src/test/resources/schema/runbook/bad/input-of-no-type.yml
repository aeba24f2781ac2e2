hosts: etcd
inputs: {a: text}
steps:
  - commit:
