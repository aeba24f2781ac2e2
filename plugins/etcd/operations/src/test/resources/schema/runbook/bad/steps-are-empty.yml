hosts: etcd
steps: []
