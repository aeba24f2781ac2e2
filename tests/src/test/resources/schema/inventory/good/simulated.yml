etcd: {hosts: {cp1: {ansible_connection: simulated}}}
