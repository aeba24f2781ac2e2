etcd: {hosts: {cp1: }, comment: ours}
