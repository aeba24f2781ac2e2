etcd: [cp1]
