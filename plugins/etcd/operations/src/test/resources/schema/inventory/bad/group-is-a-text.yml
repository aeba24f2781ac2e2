etcd: cp1
