etcd: {hosts: [cp1, cp2]}
