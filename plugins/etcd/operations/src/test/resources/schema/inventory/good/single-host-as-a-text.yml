etcd: {hosts: cp1}
