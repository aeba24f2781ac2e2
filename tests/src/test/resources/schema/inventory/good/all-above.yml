all:
  vars: {ansible_user: sre}
  children:
    etcd: {hosts: {cp1: {ansible_host: 192.0.2.1}}}
