- hosts: etcd
  tasks: []
