etcd: {hosts: {cp1: {ansible_port: 65536}}}
