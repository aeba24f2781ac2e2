hosts: etcd
steps:
