etcd: {hosts: {cp1: {ansible_port: ssh}}}
