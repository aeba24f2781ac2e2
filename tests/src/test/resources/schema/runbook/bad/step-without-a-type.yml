hosts: etcd
steps:
  - name: nothing
