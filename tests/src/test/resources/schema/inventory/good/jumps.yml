all:
  vars: {ansible_ssh_common_args: "-o ProxyJump=me@192.0.2.9"}
etcd: {hosts: {cp1: }}
