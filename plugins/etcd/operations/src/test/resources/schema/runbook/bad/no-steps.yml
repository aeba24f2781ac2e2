hosts: etcd
