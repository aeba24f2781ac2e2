etcd: {hosts: {cp1: {ansible_user: [a]}}}
