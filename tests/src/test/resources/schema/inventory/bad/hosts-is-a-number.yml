etcd: {hosts: 1}
