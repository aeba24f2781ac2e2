etcd: {hosts: {cp1: 192.0.2.1}}
