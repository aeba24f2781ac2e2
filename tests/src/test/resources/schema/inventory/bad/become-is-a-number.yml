etcd: {hosts: {cp1: {ansible_become: 2}}}
