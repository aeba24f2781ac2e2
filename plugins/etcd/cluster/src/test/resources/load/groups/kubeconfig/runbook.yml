name: x
hosts: etcd
steps:
  - say: hello
