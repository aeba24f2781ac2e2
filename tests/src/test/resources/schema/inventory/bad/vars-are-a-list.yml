etcd: {hosts: {cp1: }, vars: [a]}
