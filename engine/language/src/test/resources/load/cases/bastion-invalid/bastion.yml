bastion: {hosts: {b: {ansible_port: none}}}
etcd: {hosts: {n1: }}
