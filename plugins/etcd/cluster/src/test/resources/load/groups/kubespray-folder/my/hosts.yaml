etcd: {hosts: {n2: {ansible_host: 192.0.2.2}}}
